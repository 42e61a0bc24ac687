/**
 * The signs that a handler does not work. Each compares its calls since the last success with how it did before. None looks for a cause.
 * @packageDocumentation
 */

import { durationSteps, type FailingCalls, type UnmovedCalls } from '../model/index.ts'
import type { HandlerRecord } from './handler-record.ts'
import { firstCallSeconds, isUnusual, isUsualPolling } from './history.ts'
import type { HandlerOutage } from './outage.ts'

/** What one sign shows. */
export type Sign = Pick<HandlerOutage, 'because' | 'calls' | 'example' | 'seen' | 'seconds'>

/** What a sign needs to know beyond its handler. */
export interface Surroundings {
  /** How many calls must be affected. */
  readonly minCalls: number
  readonly windowSeconds: number
  /** The troubled handlers of the same service, with this one. */
  readonly siblings: readonly HandlerRecord[]
  /** The time since any call of the service succeeded. */
  readonly serviceQuietSeconds: number
  readonly isAnyCallRunning: boolean
}

type Reader = (record: HandlerRecord, surroundings: Surroundings) => Sign | null

/** All calls since the last success are retried or paused. If no call of a service succeeds, its handlers share their evidence. */
const retried: Reader = (record, { minCalls, siblings, serviceQuietSeconds }) => {
  const own = failuresSince(record, record.quietSeconds)
  const [oldest] = own.toSorted((a, b) => b.seconds - a.seconds)
  if (oldest === undefined) return null
  const shared = siblings.flatMap((one) =>
    failuresSince(one, Math.min(one.quietSeconds, serviceQuietSeconds)),
  )
  // A request that does not reach the handler would fail for any input.
  const isUnreached = shared.some(({ calls }) => calls.code === 'RT0010' && calls.status === 'retrying')
  const isEnough = record.showsSuccesses && Math.max(own.length, shared.length) >= minCalls
  if (!isUnreached && !isEnough) return null
  return failureSign('retried', record, oldest.calls, oldest.seconds)
}

/** All calls since the last success have ended with an error, which the handler did not do so often before. */
const failed: Reader = (
  { current, history, quietSeconds, deployedSeconds, showsSuccesses },
  { minCalls, windowSeconds },
) => {
  const rows = current.flatMap(({ failedInARow: row }) =>
    row !== null && row.lastSeconds <= deployedSeconds ? [row] : [],
  )
  const [last] = rows.toSorted((a, b) => a.lastSeconds - b.lastSeconds)
  if (last === undefined || !showsSuccesses) return null
  const calls = rows.reduce((sum, { count }) => sum + count, 0)
  const first = Math.min(Math.max(...rows.map(({ firstSeconds }) => firstSeconds)), deployedSeconds)
  // Without further calls, old errors say nothing about now. A handler that is rarely called keeps them for two of its intervals.
  const isRecent =
    last.lastSeconds <= Math.max(windowSeconds, (2 * (first - last.lastSeconds)) / Math.max(calls - 1, 1))
  const isOutage =
    isRecent &&
    first <= quietSeconds &&
    calls >= minCalls &&
    isUnusual(calls, history.failed, history.failed + history.succeeded)
  return isOutage
    ? { because: 'failed', calls, example: last.example, seen: last.reason, seconds: first }
    : null
}

/** No call has succeeded since calls stopped moving, and they have taken longer than calls of this handler do. */
const unmoved: Reader = (record, surroundings) => {
  const { current, quietSeconds, showsSuccesses, unseenWaitSeconds } = record
  // A fix that was just registered frees the keys with the next attempt of the calls that hold them.
  const isFixAhead = surroundings.siblings.some(
    ({ awaitsAttempt, deployedSeconds }) => awaitsAttempt && deployedSeconds <= nextAttemptSeconds,
  )
  const all = current
    .flatMap((outcomes) => outcomes.unmoved)
    .filter(({ state }) => !isFixAhead || state !== 'behind-failure')
    .filter(({ state, maxIdleSeconds }) => state !== 'running' || maxIdleSeconds >= unseenWaitSeconds)
  // Calls that were stuck before the last success did not keep it from succeeding.
  const since = all.filter(({ minIdleSeconds }) => minIdleSeconds <= quietSeconds + overlapSeconds)
  const [oldest] = since.toSorted((a, b) => b.maxIdleSeconds - a.maxIdleSeconds)
  if (oldest === undefined || !showsSuccesses) return null
  const stuckBefore = countOf(all) - countOf(since)
  const { history } = record
  const isOutage = durationSteps.some((seconds, step) => {
    const late = quietSeconds < seconds ? [] : since.filter(({ maxIdleSeconds }) => maxIdleSeconds >= seconds)
    const hopeless = late.filter((calls) => cannotMove(calls, surroundings))
    if (countOf(hopeless) >= surroundings.minCalls && seconds >= history.usualSeconds) return true
    // The first calls of a handler with long steps have no history to be compared with.
    const compared =
      history.succeeded > 0
        ? late
        : late.filter(({ state }) => state !== 'running' && seconds >= firstCallSeconds)
    return (
      countOf(compared) >= surroundings.minCalls &&
      isUnusual(countOf(compared), (history.slow[step] ?? 0) + stuckBefore, history.succeeded + stuckBefore)
    )
  })
  const seconds = Math.min(oldest.maxIdleSeconds, quietSeconds)
  return isOutage
    ? {
        because: 'unmoved',
        calls: countOf(all),
        example: oldest.example,
        seen: whereStuck[oldest.state],
        seconds,
      }
    : null
}

/** While other calls succeed, at least a fifth has kept failing for more than 10 s, and further ones begin to. */
const partlyRetried: Reader = (record, { minCalls }) => {
  const failing = record.failing.filter((calls) => !isUsualPolling(calls, record.history))
  const [oldest] = failing.toSorted((a, b) => b.oldestSeconds - a.oldestSeconds)
  const stuck = record.current.reduce((sum, { lately }) => sum + lately.retried, 0)
  const succeeded = record.current.reduce((sum, { lately }) => sum + lately.succeeded, 0)
  // After a failure is over, calls wait for their next attempt, but none begins to fail.
  const goesOn = failing.some(({ newestSeconds }) => newestSeconds.some((seconds) => seconds < 10))
  return oldest !== undefined && goesOn && succeeded > 0 && stuck >= minCalls && 4 * stuck >= succeeded
    ? failureSign('partly-retried', record, oldest, oldest.oldestSeconds)
    : null
}

/** In the order in which they describe an outage. */
export const signs: readonly Reader[] = [retried, failed, unmoved, partlyRetried]

const whereStuck: Readonly<Record<UnmovedCalls['state'], string>> = {
  running: 'The service has received calls, but sends neither a step nor a result',
  'behind-call': 'Calls wait for a key, and the call that holds it makes no progress',
  'behind-failure': 'Calls wait for a key, and the call that holds it is retried, paused or not started',
  unstarted: 'Restate has accepted calls, but does not start them',
}

/** Calls that had started before a fault can succeed a moment after it. */
const overlapSeconds = 2

/** The longest pause of Restate's default retry policy, with its jitter. */
const nextAttemptSeconds = 90

/** One entry for each of the newest calls that began to fail within this time, with how long it has failed. */
const failuresSince = (
  record: HandlerRecord,
  quietSeconds: number,
): readonly { readonly calls: FailingCalls; readonly seconds: number }[] =>
  record.failing
    .filter((calls) => !isUsualPolling(calls, record.history))
    .flatMap((calls) => {
      const { newestSeconds, oldestSeconds, count, status } = calls
      // A call without a pin moves to a new deployment with its next attempt, so its error may be that of the old one.
      const hasMoved = status === 'retrying' && record.deployedSeconds > nextAttemptSeconds
      const limit =
        calls.deployment === null && !hasMoved ? Math.min(quietSeconds, record.deployedSeconds) : quietSeconds
      const begun = newestSeconds.filter((seconds) => seconds <= limit)
      const hasMore = begun.length === newestSeconds.length && count > begun.length
      return begun.map((seconds) => ({ calls, seconds: Math.min(hasMore ? oldestSeconds : seconds, limit) }))
    })

const failureSign = (
  because: Sign['because'],
  { failing, registered, handler }: HandlerRecord,
  { example, code, reason }: FailingCalls,
  seconds: number,
): Sign => {
  const isShared = registered?.handlers.find(({ name }) => name === handler)?.kind === 'shared'
  return {
    because,
    calls: failing.reduce((sum, { count, queued }) => sum + count + (isShared ? 0 : queued), 0),
    example,
    seen: [code, reason].filter((part) => part !== null).join(', '),
    seconds,
  }
}

/** Whether nothing is at work that these calls could wait for. */
const cannotMove = ({ state }: UnmovedCalls, { siblings, isAnyCallRunning }: Surroundings): boolean => {
  if (siblings.some((one) => one.failing.some((calls) => isUsualPolling(calls, one.history)))) return false
  return state === 'behind-failure' || (state === 'unstarted' && !isAnyCallRunning)
}

const countOf = (groups: readonly UnmovedCalls[]): number => groups.reduce((sum, { count }) => sum + count, 0)
