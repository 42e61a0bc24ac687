import { existsSync } from 'node:fs'
import { basename } from 'node:path'
import { addAbortSignal } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { isatty } from 'node:tty'
import { PreflightError } from '@restate-preflight/core'
import type { VerifyInput } from '@restate-preflight/deployments'
import type { CommandRun } from '../../running/command-run.ts'
import { findProgram, isPath } from '../../processes/find-program.ts'

/** The deployment that the command line names, and the words after `--`. */
export interface Operands {
  readonly name: string | undefined
  readonly command: readonly string[]
  /** What to print at once about a word with two readings. */
  readonly note?: string
}

/**
 * `verify -- Cart` names a deployment. So a single word is only a command if it is a path, or a program that names no deployment.
 * `waits`: whether the deployment may be registered later.
 * @throws PreflightError RP1018 or RP1052 if the word is neither.
 */
export const resolveOperands = async (
  given: Operands,
  isRegistered: (word: string) => Promise<boolean>,
  waits: boolean,
): Promise<Operands> => {
  const [word, ...args] = given.command
  if (word !== undefined && /\s/.test(word) && !isProgram(word))
    throw notStarted(
      programOf(word),
      'the command and its arguments are one word',
      'Remove the quotes around the command.',
    )
  if (given.name !== undefined || word === undefined || args.length > 0 || isPath(word)) return given
  const named = { name: word, command: [] }
  if (word.includes(':') || (await isRegistered(word))) return named
  if (isProgram(word)) return given
  if (waits && !existsSync(word))
    return {
      ...named,
      note: `Waiting for a service named "${word}". If that is your smoke test, install it, or give its path.`,
    }
  throw new PreflightError(
    'RP1052',
    `"${word}" is neither a program on the PATH nor a registered deployment or service.`,
    {
      target: word,
      fix: `For a smoke test, install the program, or give its path: -- ./${word}. Put a deployment or service before the --.`,
    },
  )
}

/** The command as a smoke test, which throws RP1018 if it cannot start. */
export const smokeTestOf = (command: readonly string[], run: CommandRun): VerifyInput['smokeTest'] => {
  const [program] = command
  if (program === undefined) return undefined
  return {
    program,
    run: async (until) => {
      run.progress.done()
      // On Windows, cmd.exe would report a missing program with the exit code of a failed test.
      if (!isProgram(program)) throw notStarted(program, 'command not found')
      const input = readsScript(command) ? await readInput(until) : undefined
      // A shell without a script succeeds.
      if (input?.toString().trim() === '')
        throw notStarted(program, 'it has no script', 'Name a script, or pipe it into verify.')
      const ended = await run.runStep(command, { until, input })
      if (typeof ended === 'number') return ended
      if (ended.isCancelled === true) return ended.exitCode
      throw notStarted(program, ended.reason)
    },
  }
}

/** Whether the command is a shell that has neither `-c` nor a file. */
export const readsScript = ([program = '', ...args]: readonly string[]): boolean => {
  if (!/^(?:a|ba|da|k|z)?sh$/.test(basename(program))) return false
  const operand = args.findIndex(
    (word, index) => !/^[-+]/.test(word) && !/^[-+]\w*o$/i.test(args[index - 1] ?? ''),
  )
  const letters = (operand < 0 ? args : args.slice(0, operand)).filter((word) => /^-\w/.test(word)).join('')
  return !letters.includes('c') && (operand < 0 || letters.includes('s'))
}

/** A terminal is not passed on. Returns nothing if the run ends first, which also stops the command. */
const readInput = async (until: AbortSignal): Promise<Buffer | undefined> =>
  isatty(0)
    ? Buffer.of()
    : buffer(addAbortSignal(until, process.stdin)).catch(() => (until.aborted ? undefined : Buffer.of()))

const notStarted = (
  program: string,
  reason: string,
  advice = 'Check its name, path and permissions.',
): PreflightError =>
  new PreflightError('RP1018', `${program} could not be started: ${reason}`, {
    target: program,
    fix: `${advice} It does not run in a shell: for pipes or variables, use -- sh -c '…'.`,
  })

/** Arguments and the values of variables can be secrets. */
const programOf = (line: string): string => line.trim().replace(/[\s=].*/s, '')

const isProgram = (word: string): boolean => findProgram(word) !== undefined
