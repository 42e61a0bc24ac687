import type { CallGroup, Handler } from '../../model/index.ts'
import { startedAgo } from './ages.ts'
import { type CallResult, takesTooLong } from './classify.ts'
import type { Expectations } from './expectations.ts'
import type { CallLimits } from './limits.ts'
import { countOf, hasSucceeded, isOpen, quantileSeconds, orderCalls, type Slice } from './series.ts'
import { thresholds } from './thresholds.ts'
import { type CallTrend, splitAtRelease } from './trend.ts'
import type { WaitShares } from './waits.ts'

/** The calls of one handler, with what the judge has to know about its service. */
export interface HandlerCalls {
  readonly groups: readonly CallGroup[]
  /** Missing if the handler is not known. */
  readonly kind?: Handler['kind'] | undefined
  /** For how long the handler may send nothing, according to its timeouts. */
  readonly inactivitySeconds?: number | undefined
  readonly limits: CallLimits
  /** The age of the code under test; infinite if it is not known. */
  readonly releaseSeconds: number
  /** As in `CodeUnderTest`. */
  readonly watchSeconds?: number | undefined
  /** Whether no call of the service gets through, so that one retried call is enough. */
  readonly isServiceDown: boolean
  /** The kinds of queues that have nothing to wait for. */
  readonly stuckStates: readonly CallGroup['state'][]
}

/** The same calls with their results. */
export interface ClassifiedCalls extends HandlerCalls, Expectations {
  readonly results: ReadonlyMap<CallGroup, CallResult>
  readonly groupsWith: (...results: readonly CallResult[]) => readonly CallGroup[]
  /** Calls that wait have their own limit. */
  readonly expectedOf: (group: CallGroup) => Expectations
  /** As in `CallVerdict`. */
  readonly usualWaits: ReadonlySet<CallGroup>
  readonly waitShares: WaitShares | undefined
}

/** What the rules look at: a trend for each kind of bad calls, and one for all calls that fail or hang. */
export interface CallEvidence extends ClassifiedCalls {
  readonly trends: Readonly<Record<Exclude<CallResult, 'ok' | 'open'>, CallTrend>>
  readonly overall: CallTrend
}

/** Puts the calls in the order of time, and divides them into the baseline and the present. An unknown result is in neither. */
export const gatherEvidence = (calls: ClassifiedCalls): CallEvidence => {
  const { groups, results, releaseSeconds, expectedOf, usualWaits } = calls
  const settled = groups.filter((group) => results.get(group) !== 'open')
  const trendsIn = (series: readonly Slice[]) => {
    const isBad = (group: CallGroup): boolean => results.get(group) !== 'ok' && !hasSucceeded(group)
    const overall = splitAtRelease(series, { isBad, releaseSeconds, mayBeMost: true })
    const trendFor = (result: CallResult): CallTrend =>
      splitAtRelease(series, {
        isBad: (group) => results.get(group) === result,
        releaseSeconds,
        mayBeMost: result !== 'failed',
        overall,
      })
    return { overall, trendFor }
  }
  // A call at its usual wait counts next to the calls that arrived with it. Its later steps would look like a recovery from their errors.
  const isAtWait = (group: CallGroup): boolean =>
    usualWaits.has(group) ||
    (isOpen(group) && results.get(group) === 'ok' && group.erredSeconds === undefined)
  const { overall, trendFor } = trendsIn(
    orderCalls(settled, (group) => (isAtWait(group) ? group.started : group.changed)),
  )
  // Errors that take longer than successes would be missing when traffic begins, and alone when it ends. So they count from their start.
  const slowSeconds =
    quantileSeconds(groups.filter(hasSucceeded), thresholds.usualQuantile) + thresholds.freshSeconds
  const errorTrend = (result: CallResult): CallTrend => {
    const trend = trendFor(result)
    const slow = trend.bad.filter(
      (group) => group.seconds >= slowSeconds && startedAgo(group).oldest <= releaseSeconds,
    )
    if (2 * countOf(slow) <= countOf(trend.bad)) return trend
    const delay = quantileSeconds(slow, 0.5)
    return trendsIn(orderCalls(settled, 'started').filter(({ ageSeconds }) => ageSeconds >= delay)).trendFor(
      result,
    )
  }
  // A late call stays late when it ends with an error. A quick error does not show how long the work takes.
  const isLate = (group: CallGroup): boolean =>
    results.get(group) !== 'ok' && takesTooLong(group, expectedOf(group))
  const timed = settled.filter((group) => group.state !== 'failed' || isLate(group))
  const horizon = undecidedSeconds(groups.filter(isOpen), calls)
  const byStart = orderCalls(timed, 'started').filter(({ ageSeconds }) => ageSeconds > horizon)
  const deferred = trendFor('deferred')
  const trends = {
    retried: trendFor('retried'),
    failed: errorTrend('failed'),
    refused: errorTrend('refused'),
    // A limiter refuses more during a peak, so it is compared with the time just before the release.
    deferred: { ...deferred, usual: deferred.before },
    stuck: trendFor('stuck'),
    late: splitAtRelease(byStart, { isBad: isLate, releaseSeconds, mayBeMost: true }),
  }
  return { ...calls, trends, overall }
}

/** The age of the oldest of these open calls that cannot be late yet. Quick calls overtake slow ones, so younger calls show no share. */
export const undecidedSeconds = (
  open: readonly CallGroup[],
  { lateSeconds, limits }: ClassifiedCalls,
): number => {
  const { oldest } = startedAgo(...open.filter(({ seconds }) => seconds < lateSeconds))
  return lateSeconds < Infinity ? oldest : Math.min(oldest, limits.seconds)
}
