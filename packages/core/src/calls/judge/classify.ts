import type { CallError, CallGroup } from '../../model/index.ts'
import { changedAgo } from './ages.ts'
import { type Expectations, timeoutCode } from './expectations.ts'
import { thresholds } from './thresholds.ts'

/**
 * What has become of a call.
 * - `ok`: it has succeeded or ended with an expected code in time, reached the wait that its handler usually has, or runs an endless loop.
 * - `open`: it is not known yet.
 * - `failed`, `refused`: it has ended with a server error, or with a code from 400 to 499.
 * - `deferred`: it has ended with a code that asks to try again later.
 * - `retried`: it is retried or paused, and does not poll.
 * - `stuck`: it is queued, and nothing that it could wait for makes progress.
 * - `late`: it takes or took far longer than its handler usually does.
 */
export type CallResult = 'ok' | 'open' | 'failed' | 'refused' | 'deferred' | 'retried' | 'stuck' | 'late'

/** Timeouts and rate limits. Their share depends on the load, and not only on the code. */
const tryLaterCodes = [timeoutCode, 425, 429]

/** The result of calls, whether they have ended or not. `stuckStates` are the queues that cannot move. */
export const classify = (
  group: CallGroup,
  expected: Expectations,
  stuckStates: readonly CallGroup['state'][],
): CallResult => {
  const { state, error } = group
  const { lateSeconds, expectedCodes, waits } = expected
  const idleSeconds = changedAgo(group).oldest
  const status = error?.status ?? 500
  const unlessLate = (result: CallResult): CallResult => (takesTooLong(group, expected) ? 'late' : result)
  switch (state) {
    case 'succeeded':
      return unlessLate('ok')
    case 'failed':
      if (expectedCodes.has(status)) return unlessLate('ok')
      if (status === timeoutCode && expected.isTimeoutAnError) return 'failed'
      if (tryLaterCodes.includes(status)) return 'deferred'
      return isClientError(status) ? 'refused' : 'failed'
    case 'paused':
      return 'retried'
    case 'retrying':
      return error !== undefined && polls(error, idleSeconds, expected) ? unlessLate('open') : 'retried'
    case 'waiting':
      return waits === 'unlimited' ? 'ok' : unlessLate(waits === 'usual' ? 'ok' : 'open')
    case 'running':
    case 'in-step': {
      // A further attempt may succeed. But nothing speaks for that if this call has got no answer, and few others have.
      const hasOnlyFailed = error !== undefined && group.deployment === null && expected.areAnswersRare
      return hasOnlyFailed && !polls(error, idleSeconds, expected) ? 'retried' : unlessLate('open')
    }
    case 'behind-call':
    case 'behind-failure':
    case 'unstarted': {
      const patience = lateSeconds === Infinity ? thresholds.firstCallSeconds : Infinity
      return idleSeconds >= (stuckStates.includes(state) ? thresholds.freshSeconds : patience)
        ? 'stuck'
        : unlessLate('open')
    }
  }
}

/** Whether calls have exceeded their time. Their own timers only count against a configured duration. */
export const takesTooLong = (
  { seconds, timerSeconds = 0 }: CallGroup,
  { lateSeconds, isDurationSet }: Expectations,
): boolean => seconds - (isDurationSet ? 0 : timerSeconds) >= lateSeconds

/** Whether a call that has been retried for this time does so on purpose. Only the handler's own errors can mean that. */
export const polls = (
  { code, status }: Pick<CallError, 'code' | 'status'>,
  seconds: number,
  { expectedCodes, pollSeconds }: Expectations,
): boolean => {
  const byCode = isClientError(status) || expectedCodes.has(status) ? thresholds.firstCallSeconds : 0
  return code === 'RT0007' && seconds < Math.max(pollSeconds, byCode)
}

const isClientError = (status: number): boolean => status >= 400 && status < 500
