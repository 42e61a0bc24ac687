import type { Hook } from '@oclif/core'
import { CLIError } from '@oclif/core/errors'
import { nearestWord } from '@restate-preflight/config'

/** Words that are neither a command nor its arguments. */
export class StrayWordsError extends CLIError {}

/** The hook `command_not_found`. */
export const refuseUnknownCommand: Hook<'command_not_found'> = ({ id, config }) => {
  const ids = config.commands.filter(({ hidden }) => !hidden).map((command) => command.id)
  throw explainUnknownCommand(id, ids)
}

/** The error for an ID that oclif has not found. oclif takes all words before the first flag for the ID, unless the command has arguments. */
export const explainUnknownCommand = (id: string, commandIds: readonly string[]): StrayWordsError => {
  const words = id.split(/:(?!\/\/)/)
  const names = commandIds.map(toName)
  const typed = words.slice(0, 2).join(' ')
  const nearest = names.find((name) => hasWords(name, typed)) ?? nearestWord(typed, names)
  const command = findCommandName(words, commandIds)
  if (command !== undefined && nearest?.startsWith(`${command} `) !== true)
    return new StrayWordsError(`Unexpected argument: ${id.slice(command.length + 1)}`)
  const meant = commandsOfTasks.get(words[0] ?? '') ?? nearest
  const shown = id.includes('://') ? id : typed
  return new StrayWordsError(
    `Unknown command "${shown}".${meant === null ? '' : ` Did you mean "${meant}"?`}`,
  )
}

/** The longest name of a command with which the words begin. */
export const findCommandName = (
  words: readonly string[],
  commandIds: readonly string[],
): string | undefined =>
  commandIds
    .map(toName)
    .filter((name) => `${words.join(' ')} `.startsWith(`${name} `))
    .sort((a, b) => b.length - a.length)[0]

const toName = (id: string): string => id.replaceAll(':', ' ')

/** Tasks that have no command of their own. */
const commandsOfTasks: ReadonlyMap<string, string> = new Map([
  ['audit', 'check audit'],
  ['rollback', 'verify -o sh=rollback.sh'],
])

/** Whether every typed word is the beginning of a word in the name: `plan restart` means `plan rolling-restart`. */
const hasWords = (name: string, typed: string): boolean =>
  typed.split(/[ -]/).every((word) => name.split(/[ -]/).some((part) => part.startsWith(word)))
