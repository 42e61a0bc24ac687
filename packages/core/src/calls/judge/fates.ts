import type { CallError, CallGroup } from '../../model/index.ts'
import { freshSeconds, type Habits, lateFactor, timeoutCode } from './habits.ts'

/**
 * What has become of a call.
 * - `ok`: it has succeeded or ended with an expected code in time, or reached the wait that its handler usually has.
 * - `open`: it is not known yet.
 * - `failed`, `refused`: it has ended with a server error, or with a code from 400 to 499.
 * - `deferred`: it has ended with a code that asks to try again later.
 * - `retried`: it is retried or paused, and does not poll.
 * - `stuck`: it is queued, and nothing that it could wait for makes progress.
 * - `late`: it takes or took far longer than its handler usually does.
 */
export type Fate = 'ok' | 'open' | 'failed' | 'refused' | 'deferred' | 'retried' | 'stuck' | 'late'

/** How long the first calls of a handler may poll, or stand in a queue. */
export const firstCallSeconds = 600

/** Timeouts and rate limits. Their share depends on the load, and not only on the code. */
const tryLaterCodes = [timeoutCode, 425, 429]

/** A wait is usual if calls take 10 s. If they take a minute, they may wait for a person or a date, for any time. */
const [usualWaitSeconds, longWaitSeconds] = [10 * lateFactor, 60 * lateFactor]

/** The fate of calls, whether they have ended or not. `stuckStates` are the queues that cannot move. */
export const fateOf = (
  group: CallGroup,
  habits: Habits,
  stuckStates: readonly CallGroup['state'][],
): Fate => {
  const {
    state,
    seconds,
    changed: [idleSeconds],
    error,
  } = group
  const { lateSeconds, expectedCodes } = habits
  const status = error?.status ?? 500
  const unlessLate = (fate: Fate): Fate => (seconds >= lateSeconds ? 'late' : fate)
  switch (state) {
    case 'succeeded':
      return unlessLate('ok')
    case 'failed':
      if (expectedCodes.has(status)) return unlessLate('ok')
      if (tryLaterCodes.includes(status)) return 'deferred'
      return isClientError(status) ? 'refused' : 'failed'
    case 'paused':
      return 'retried'
    case 'retrying':
      return error !== undefined && polls(error, idleSeconds, habits) ? unlessLate('open') : 'retried'
    case 'waiting':
      return lateSeconds > longWaitSeconds ? 'ok' : unlessLate(lateSeconds > usualWaitSeconds ? 'ok' : 'open')
    case 'running':
    case 'in-step':
      return unlessLate('open')
    case 'behind-call':
    case 'behind-failure':
    case 'unstarted': {
      const patience = lateSeconds === Infinity ? firstCallSeconds : Infinity
      return idleSeconds >= (stuckStates.includes(state) ? freshSeconds : patience)
        ? 'stuck'
        : unlessLate('open')
    }
  }
}

/** Whether a call that has been retried for this time does so on purpose. Only the handler's own errors can mean that. */
export const polls = (
  { code, status }: Pick<CallError, 'code' | 'status'>,
  seconds: number,
  { expectedCodes, pollSeconds }: Habits,
): boolean => {
  const byCode = isClientError(status) || expectedCodes.has(status) ? firstCallSeconds : 0
  return code === 'RT0007' && seconds < Math.max(pollSeconds, byCode)
}

const isClientError = (status: number): boolean => status >= 400 && status < 500
