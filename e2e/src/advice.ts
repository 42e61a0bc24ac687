import { mkdtempSync } from 'node:fs'
import { dirname } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { stripVTControlCharacters } from 'node:util'
import { restateBinary, restatectlBinary } from '@restate-preflight/local-cluster'
import { execa } from 'execa'
import { binary, fixture, type Report } from './preflight.ts'

/** How an operator follows the steps. */
export interface Habits {
  /** Whether the operator chooses the step that kills calls. */
  readonly kills?: boolean
  /** What the text asks a person to do between the commands. */
  readonly beforeCommand?: (command: string) => Promise<unknown>
}

/**
 * Runs the commands of Restate that a finding suggests in a shell, as an operator would, from top to bottom. For placeholders such as
 * `<NODES>`, an operator has to decide something: commands without such a choice are alternatives that are left out. So are
 * those that kill calls, unless `kills` is set. Returns the
 * commands that can change something.
 */
export const followAdvice = async (
  finding: Pick<Report['findings'][number], 'actions'>,
  choices: Readonly<Record<string, string>> = {},
  { kills = false, beforeCommand }: Habits = {},
): Promise<readonly string[]> => {
  const commands = finding.actions
    .map(({ command = '' }) => command.replaceAll(/<([A-Z]+)>/g, (all, name: string) => choices[name] ?? all))
    .filter(
      (command) =>
        /^(RESTATE_\w+=("[^"]*"|\S*) )*restate(ctl)? |^sh -ec |^restate-preflight .*(--ids|-o restatectl)| xargs /.test(
          command,
        ) && !/<[A-Z]+>/.test(command),
    )
    .filter((command) => kills || !command.includes(' invocations kill'))
  for (const command of commands) {
    const step = finding.actions.find((action) => action.command === command)
    await beforeCommand?.(command)
    await run(command, step?.text.includes('Ignore errors about') === true)
  }
  return commands.filter(
    (command) =>
      command.includes(' xargs ') ||
      !/ (calls|describe|get|list|list-servers|replay|show|sql) /.test(`${command} `),
  )
}

/** Where the steps of this test file save the IDs of calls. */
let folder: string | undefined

/** Tries again, as an operator would, while nodes start, elect leaders or move partitions. Invalid commands fail immediately. */
const run = async (command: string, ignoresErrors: boolean, attempts = 30): Promise<void> => {
  const { exitCode, ...printed } = await execa('sh', ['-c', command], {
    cwd: (folder ??= mkdtempSync(fixture('advice-'))),
    env: {
      PATH: `${dirname(restatectlBinary())}:${dirname(restateBinary())}:${dirname(binary())}:${process.env['PATH']}`,
      // They then do not ask for confirmation.
      CI: 'true',
    },
    reject: false,
    timeout: 120_000,
  })
  // Restate's CLI also colors its errors in a pipe.
  const stdout = stripVTControlCharacters(printed.stdout)
  const stderr = stripVTControlCharacters(printed.stderr)
  // It also returns 0 after some failures.
  if (exitCode === 0 && !/^\s*(\[ERR\]|❌)|\bERROR\b/m.test(`${stdout}\n${stderr}`)) return
  if (ignoresErrors && stderr.includes('trim loglet operation failed')) return
  const errors = stderr.match(/^Error: .*/gm) ?? ['']
  if (
    ignoresErrors &&
    errors.every((error) => /No invocations found|Failed to (pause|resume) 1 /.test(error))
  )
    return
  if (attempts === 1 || /^error: /m.test(stderr)) throw new Error(`${command}\n${stdout}\n${stderr}`)
  await delay(1_000)
  return run(command, ignoresErrors, attempts - 1)
}

/** The IDs that the first part of a printed command selects. The rest of the command does not run. */
export const listSelected = async (command = ''): Promise<readonly string[]> => {
  const [listing = ''] = command.split(' | ')
  if (!listing.includes('--ids')) return (command.match(/inv_\w+/g) ?? []).toSorted()
  const env = { PATH: `${dirname(binary())}:${process.env['PATH']}` }
  const { stdout } = await execa('sh', ['-c', listing], { env, timeout: 120_000 })
  return (stdout.match(/\S+/g) ?? []).toSorted()
}
