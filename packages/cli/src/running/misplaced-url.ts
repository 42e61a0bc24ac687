import { type Action, type ErrorRecord, preflight } from '@restate-preflight/core'
import {
  actionText,
  commandText,
  errorCodes,
  toAction,
  withoutCredentials,
} from '@restate-preflight/core/host'

/** If a URL among the arguments has caused the error, the error with the command that was probably meant. */
export const withUrlAdvice = (
  record: ErrorRecord,
  argv: readonly string[],
  hasStrayWords: boolean,
): ErrorRecord => {
  const own = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv
  const url = own.find((word, index) => isAddress(word) && !urlFlags.includes(argv[index - 1] ?? ''))
  if (url === undefined) return record
  const shown = withoutCredentials(url)
  const [command = ''] = argv
  if (command === 'can-i') return aboutDeployment(record, argv, url)
  const isCause = hasStrayWords || (record.code === errorCodes.noSuchCheck && record.target === url)
  if (!isCause || !(command === url || clusterCommands.includes(command))) return record
  return {
    ...record,
    message: `Unexpected address: ${shown}`,
    actions: stepsFor(command === url ? ['check', ...own] : own, url),
  }
}

const isAddress = (word: string): boolean => /^(?:https?:\/\/\S+|[\w.-]+:\d{4,5})$/i.test(word)

const urlFlags = [
  '-s',
  '--address',
  '--admin-url',
  '--replay-on',
  '--manifest',
  '--proxy',
  '--listen',
  '--metrics-listen',
]

/** The commands that take both an Admin API and nodes. */
const clusterCommands = ['check', 'status', 'gate', 'wait', 'capture', 'serve']

/** After these steps of `can-i`, an unknown word was taken for a node. Otherwise, it was taken for the step. */
const nodeSteps = ['stop', 'restart', 'remove', 'upgrade']

const aboutDeployment = (record: ErrorRecord, argv: readonly string[], url: string): ErrorRecord => {
  const isUnknownWord = record.code === errorCodes.invalidUsage && record.target === url
  const isTakenForNode = record.code === errorCodes.noFabricAddress || isUnknownWord
  const shown = withoutCredentials(url)
  const withStep = (step: Action): ErrorRecord => ({
    ...record,
    message: record.message.replace(url, shown),
    actions: [step],
  })
  if (isUnknownWord && !argv.some((word) => nodeSteps.includes(word))) return withStep(registration(shown))
  if (!argv.includes('remove') || !isTakenForNode || portOf(url) === '5122') return record
  return withStep(
    toAction({
      text: 'If it is a service deployment:',
      command: preflight('can-i', 'remove', 'deployment', withScheme(shown)),
    }),
  )
}

/** A default port shows what the address is. For another port, each possibility gets a step. */
const stepsFor = (typed: readonly string[], url: string): readonly Action[] => {
  const shown = withoutCredentials(url)
  const withFlag = (text: string, flag: string): Action => {
    const words = typed.flatMap((word, at) => (word === url ? [flag, shown] : repeated(word, typed[at - 1])))
    const command = commandText(preflight(...words, ...requiredAfter(typed)))
    // The step is only text, because a command would get the flags of the user a second time.
    return toAction(actionText({ text: `${text}:`, command }))
  }
  const steps = new Map([
    ['9070', withFlag('If it is the Admin API', '--admin-url')],
    ['5122', withFlag('If it is a node', '--address')],
    ['9080', registration(shown)],
  ])
  const known = steps.get(portOf(url))
  return known === undefined ? [...steps.values()] : [known]
}

/** An argument as it may be printed. URLs can contain passwords, and shell commands any secret. */
const repeated = (word: string, previous?: string): string =>
  previous === '--on-fail'
    ? 'COMMAND'
    : word
        .replace(/(?<=^--on-fail=).*/s, 'COMMAND')
        .replace(/\w+:\/\/.*|password\s*=.*/is, withoutCredentials)

/** The arguments without which the corrected command would fail again. */
const requiredAfter = ([command, ...args]: readonly string[]): readonly string[] => {
  if (command === 'gate') return ['--', 'COMMAND']
  return command === 'wait' && !args.some((word) => word.startsWith('--for')) ? ['--for', 'serving'] : []
}

const registration = (url: string): Action =>
  toAction({
    text: 'If it is a service deployment:',
    command: preflight('can-i', 'register', withScheme(url)),
  })

const portOf = (url: string): string => /:(\d+)(?:\/|$)/.exec(url)?.[1] ?? ''

const withScheme = (url: string): string => (url.includes('://') ? url : `http://${url}`)
