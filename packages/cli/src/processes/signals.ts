/**
 * Node.js queues a signal that has a listener, and delivers it in a later turn of its event loop. If the last listener is removed before that,
 * the signal is lost. So one listener stays until the process ends.
 * @packageDocumentation
 */

import { setImmediate } from 'node:timers/promises'
import { convertProcessSignalToExitCode } from 'node:util'

/** The signals that cancel a job. */
export const cancellingSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

/** Equal signals within this time count as one, because wrappers such as npx and `timeout` repeat what the group has received. */
export const repeatedSignalMs = 250

/** The signals of each active handler. */
const handled = new Set<{ readonly signals: readonly NodeJS.Signals[] }>()

/** Until it is disposed, these signals go to the listener, and do not end this process. */
export const handleSignals = (
  signals: readonly NodeJS.Signals[],
  listener: (signal: NodeJS.Signals) => void,
): Disposable => {
  const entry = { signals }
  handled.add(entry)
  for (const signal of signals) process.on(signal, listener)
  return {
    [Symbol.dispose]: () => {
      handled.delete(entry)
      for (const signal of signals) process.off(signal, listener)
    },
  }
}

/**
 * From now on, each of these signals ends the process unless `handleSignals` takes it. As long as it has no listener, that is left to the
 * operating system, which also ends code that never returns. The first listener can be that of a plugin, or of the launcher in process 1.
 */
export const exitOnUnhandledSignals = (signals: readonly NodeJS.Signals[]): void => {
  const unwatched = new Set(signals)
  const watch = (signal: NodeJS.Signals): void => {
    if (unwatched.delete(signal)) process.on(signal, exitUnlessHandled)
  }
  for (const signal of signals) if (process.listenerCount(signal) > 0) watch(signal)
  process.on('newListener', watch)
}

/** Delivers the signals that have arrived so far. The first immediate can run before the event loop has polled again. */
export const deliverSignals = async (): Promise<void> => {
  await setImmediate()
  await setImmediate()
}

const lastHandledMs = new Map<NodeJS.Signals, number>()

const exitUnlessHandled = (signal: NodeJS.Signals): void => {
  const nowMs = performance.now()
  if ([...handled].some(({ signals }) => signals.includes(signal))) {
    lastHandledMs.set(signal, nowMs)
    return
  }
  if (nowMs - (lastHandledMs.get(signal) ?? -Infinity) < repeatedSignalMs) return
  // The listeners of plugins can clean up first.
  process.nextTick(() => process.exit(convertProcessSignalToExitCode(signal)))
}
