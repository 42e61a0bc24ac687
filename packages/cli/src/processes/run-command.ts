import { existsSync } from 'node:fs'
import { isatty } from 'node:tty'
import { convertProcessSignalToExitCode } from 'node:util'
import { isProgramMissing } from '@restate-preflight/core/host'
import { findProgram } from './find-program.ts'
import { forwardSignals } from './forward-signals.ts'
import { cancellingSignals, deliverSignals, handleSignals } from './signals.ts'

/** The reason why a command could not start, with the exit code that a shell would return. */
export interface NotStarted {
  readonly exitCode: number
  readonly reason: string
  /** Set if a signal has arrived before the start. */
  readonly isCancelled?: true
}

/** Options for running a command. */
export interface RunOptions {
  readonly shell?: boolean
  /** Added to the environment variables of this process. */
  readonly env?: NodeJS.ProcessEnv
  /** The signal of the run. If it has fired, the command does not start. */
  readonly unless?: AbortSignal
  /**
   * Runs the command as a part of a longer run: it gets no input from a terminal, and prints to stderr, so that stdout has only the report. When this
   * signal fires, it is ended with the processes that it has started. Signals are not forwarded as well.
   */
  readonly until?: AbortSignal
  /** With `until`: the input of this process, if it has already been read. */
  readonly input?: Uint8Array | undefined
}

const notFound = 127
const notExecutable = 126

let running = false

/** Whether the command after `--` is running. The process must then not exit before it. */
export const isCommandRunning = (): boolean => running

/**
 * Runs a command with the standard streams of this process, forwards signals to it, and returns its exit code, or 128 plus the number
 * of the signal that ended it. It only uses a shell if requested, because a shell has already parsed the words after `--`.
 * After a signal, it starts nothing.
 */
export const runCommand = async (
  [file = '', ...args]: readonly string[],
  { shell = false, env = {}, unless, until, input }: RunOptions = {},
): Promise<number | NotStarted> => {
  const received: NodeJS.Signals[] = []
  using _receiving = handleSignals(cancellingSignals, (signal) => received.push(signal))
  const { execa } = await import('execa')
  const line = shell ? replaceShell(file) : file
  // Nothing may be awaited between this and the start.
  await deliverSignals()
  if (received[0] !== undefined)
    return {
      exitCode: convertProcessSignalToExitCode(received[0]),
      reason: `received ${received[0]}`,
      isCancelled: true,
    }
  if (unless?.aborted === true)
    return {
      exitCode: convertProcessSignalToExitCode('SIGTERM'),
      reason: 'was interrupted',
      isCancelled: true,
    }
  const child = execa(line, args, {
    stdio: 'inherit',
    reject: false,
    shell,
    env,
    cleanup: false,
    // A command may need more than 5 s to clean up after SIGTERM.
    forceKillAfterDelay: false,
    ...(until !== undefined && {
      stdio: [input ?? (isatty(0) ? 'ignore' : 'inherit'), 2, 2],
      cancelSignal: until,
      killDescendants: true,
      cleanup: true,
      forceKillAfterDelay: true,
    }),
  })
  if (until === undefined) {
    // A signal that has arrived during the start must end the command before it does anything.
    using _starting = handleSignals(cancellingSignals, (signal) => child.kill(signal))
    await deliverSignals()
  }
  await using _forwarding = until === undefined ? forwardSignals(child) : undefined
  running = true
  const { exitCode, signal, code } = await child
  running = false
  if (exitCode !== undefined) return exitCode
  if (signal !== undefined) return convertProcessSignalToExitCode(signal)
  return isProgramMissing(code, file, env['PATH'] ?? process.env['PATH'], existsSync)
    ? { exitCode: notFound, reason: 'command not found' }
    : { exitCode: notExecutable, reason: code === 'EACCES' ? 'permission denied' : (code ?? 'unknown error') }
}

/** Lets a single program take the place of its shell, as bash does. dash would die of a signal, and leave the program running. */
const replaceShell = (line: string): string => {
  const program = /^ *([\w./-]+)(?: [^;&|()`\\\n]*)?$/.exec(line)?.[1]
  if (process.platform === 'win32' || program === undefined || program === '.') return line
  return findProgram(program) === undefined ? line : `exec ${line}`
}
