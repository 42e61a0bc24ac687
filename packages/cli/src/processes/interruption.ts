import type { AbortCause } from '@restate-preflight/core/host'
import { signalExitCode } from '@restate-preflight/engine'
import { isCommandRunning } from './run-command.ts'
import { handleSignals, repeatedSignalMs } from './signals.ts'

export interface Interruption extends Disposable {
  readonly signal: AbortSignal
  /** Until the result is disposed, SIGHUP counts as SIGTERM. */
  includeHangUp(): Disposable
}

/**
 * A signal that fires on Ctrl-C, SIGTERM or the timeout of the run, with the cause as its reason. The run then ends with a partial
 * result. A second Ctrl-C ends the process immediately, unless it runs a command. Without a timeout, it runs until then.
 */
export const interruptible = (timeoutMs?: number): Interruption => {
  const controller = new AbortController()
  let abortedMs = 0
  const abort = (cause: AbortCause): void => {
    if (!controller.signal.aborted) {
      abortedMs = performance.now()
      return controller.abort(cause)
    }
    const isRepeated = cause === controller.signal.reason && performance.now() - abortedMs < repeatedSignalMs
    if (isRepeated || isCommandRunning()) return
    const exitCode = signalExitCode(cause)
    if (exitCode !== null) process.exit(exitCode)
  }
  const onSignal = (signal: NodeJS.Signals): void => abort(signal === 'SIGINT' ? 'SIGINT' : 'SIGTERM')
  const handling = handleSignals(['SIGINT', 'SIGTERM'], onSignal)
  let timer: NodeJS.Timeout | undefined
  const endsAtMs = runTimeMs() + (timeoutMs ?? Infinity)
  const watchTime = (): void => {
    const leftMs = endsAtMs - runTimeMs()
    if (leftMs <= 0) abort('deadline')
    else timer = setTimeout(watchTime, leftMs)
  }
  if (timeoutMs !== undefined) timer = setTimeout(watchTime, timeoutMs)
  return {
    signal: controller.signal,
    includeHangUp: () => handleSignals(['SIGHUP'], onSignal),
    [Symbol.dispose]: () => {
      clearTimeout(timer)
      handling[Symbol.dispose]()
    },
  }
}

/** Waits for the user. That time does not count against the timeout of the run. */
export const withoutTimeout = async (task: () => Promise<void>): Promise<void> => {
  if (pause.tasks++ === 0) pause.sinceMs = performance.now()
  try {
    await task()
  } finally {
    if (--pause.tasks === 0) pause.totalMs += performance.now() - pause.sinceMs
  }
}

const pause = { tasks: 0, sinceMs: 0, totalMs: 0 }

const runTimeMs = (): number => (pause.tasks > 0 ? pause.sinceMs : performance.now()) - pause.totalMs
