import type { AbortCause } from '@restate-preflight/core/host'
import { signalExitCode } from '@restate-preflight/engine'
import { repeatedSignalMs } from './forward-signals.ts'
import { isCommandRunning } from './run-command.ts'

export interface Interruption extends Disposable {
  readonly signal: AbortSignal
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
  const onInterrupt = () => abort('SIGINT')
  const onTerminate = () => abort('SIGTERM')
  process.on('SIGINT', onInterrupt)
  process.on('SIGTERM', onTerminate)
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
    [Symbol.dispose]: () => {
      clearTimeout(timer)
      process.off('SIGINT', onInterrupt)
      process.off('SIGTERM', onTerminate)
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
