import { closeSync, openSync } from 'node:fs'
import { constants } from 'node:os'
import { isatty } from 'node:tty'

/** The reason why a command could not start, with the exit code that a shell would return. */
export interface NotStarted {
  readonly exitCode: number
  readonly reason: string
}

/** Options for running a command. */
export interface RunOptions {
  readonly shell?: boolean
  /** Added to the environment variables of this process. */
  readonly env?: NodeJS.ProcessEnv
  /**
   * Runs the command as a part of a longer run: it gets no input from a terminal, and prints to stderr, so that stdout has only the report. When this
   * signal fires, it is ended with the processes that it has started.
   */
  readonly until?: AbortSignal
  /** With `until`: the input of this process, if it has already been read. */
  readonly input?: Uint8Array | undefined
}

interface Killable {
  kill(signal: NodeJS.Signals): unknown
}

const notFound = 127
const notExecutable = 126

let running = false

/** Whether the command after `--` is running. The process must then not exit before it. */
export const isCommandRunning = (): boolean => running

/**
 * Runs a command with the standard streams of this process, forwards signals to it, and returns its exit code, or 128 plus the number
 * of the signal that ended it. It only uses a shell if requested, because a shell has already parsed the words after `--`.
 */
export const runCommand = async (
  [file = '', ...args]: readonly string[],
  { shell = false, env = {}, until, input }: RunOptions = {},
): Promise<number | NotStarted> => {
  const { execa } = await import('execa')
  // A signal can arrive before the command has started. From here on, signals do not end this process, so that the command is not
  // left behind.
  using forwarding = forwardSignals()
  const child = execa(file, args, {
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
  forwarding.to(child)
  running = true
  const { exitCode, signal, code } = await child
  running = false
  if (exitCode !== undefined) return exitCode
  if (signal !== undefined) return 128 + constants.signals[signal]
  return code === 'ENOENT'
    ? { exitCode: notFound, reason: 'command not found' }
    : { exitCode: notExecutable, reason: code === 'EACCES' ? 'permission denied' : (code ?? 'unknown error') }
}

/**
 * Forwards signals to the command. Ctrl-C in a terminal is not forwarded, because the terminal sends it to the whole process group,
 * and many programs react differently to a second one.
 */
const forwardSignals = (): Disposable & { to(child: Killable): void } => {
  const terminalSendsInterrupts = hasTerminal()
  let child: Killable | undefined
  const onInterrupt = () => terminalSendsInterrupts || child?.kill('SIGINT')
  const onTerminate = () => child?.kill('SIGTERM')
  const onHangUp = () => child?.kill('SIGHUP')
  process.on('SIGINT', onInterrupt).on('SIGTERM', onTerminate).on('SIGHUP', onHangUp)
  return {
    to: (started) => {
      child = started
    },
    [Symbol.dispose]: () => {
      process.off('SIGINT', onInterrupt).off('SIGTERM', onTerminate).off('SIGHUP', onHangUp)
    },
  }
}

/** Whether the process has a controlling terminal, even if its streams are redirected. */
const hasTerminal = (): boolean => {
  try {
    closeSync(openSync('/dev/tty', 'r'))
    return true
  } catch {
    return false
  }
}
