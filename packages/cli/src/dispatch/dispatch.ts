import type { Interfaces } from '@oclif/core'
import { Config } from '@oclif/core/config'
import { run } from '@oclif/core/run'

/** Runs the command in some words, or shows the help that they ask for. */
export const dispatch = async (words: readonly string[], root: Interfaces.LoadOptions): Promise<void> => {
  if (words.length > 0 && !asksForHelp(words)) {
    await run(withSubcommand(words), root)
    return
  }
  const { TaskHelp } = await import('../help/task-help.ts')
  const help = new TaskHelp(await Config.load(root))
  if (words.length === 0) help.showWelcome()
  else await help.showHelp([...words])
}

/** The words after `--` belong to another program. */
const asksForHelp = (words: readonly string[]): boolean =>
  (words.find((word) => ['--', '--help', '-h'].includes(word)) ?? '--') !== '--'

/** `checks` has only one command, so its name may be left out. */
const withSubcommand = ([first = '', ...rest]: readonly string[]): string[] =>
  first === 'checks' && (rest[0]?.startsWith('-') ?? true) ? [first, 'list', ...rest] : [first, ...rest]
