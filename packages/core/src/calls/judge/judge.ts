/**
 * The one judge of calls, which docs/explanation/outages.md describes. It sees counts and limits, and no query or clock.
 * @packageDocumentation
 */

import type { CallGroup } from '../../model/index.ts'
import { type CallDoubt, doubtIn } from './doubts.ts'
import type { HandlerCalls } from './evidence.ts'
import { type Fate, fateOf } from './fates.ts'
import { freshSeconds, habitsOf, quantileSeconds } from './habits.ts'
import { countOf, countOlder, isOpen, seriesOf, type Slice } from './series.ts'
import { type Trend, trendOf } from './trend.ts'
import { type Trouble, troubleIn } from './troubles.ts'

/** How a handler does. Without a trouble or a doubt, it is fine if `provenCalls` is above 0, and otherwise it was not seen. */
export interface CallVerdict {
  readonly trouble: Trouble | undefined
  readonly doubt: CallDoubt | undefined
  readonly fates: ReadonlyMap<CallGroup, Fate>
  readonly lateSeconds: number
  /** The calls since the release whose fate is known, without those that have overtaken an open call. */
  readonly provenCalls: number
}

/** Judges the calls of a handler. */
export const judgeCalls = (calls: HandlerCalls): CallVerdict => {
  const { groups, limits, releaseSeconds, stuckStates } = calls
  const habits = habitsOf(groups, limits, releaseSeconds)
  const { lateSeconds, isOnProbation } = habits
  const fates = new Map(groups.map((group) => [group, fateOf(group, habits, stuckStates)]))
  const having = (...wanted: readonly Fate[]) =>
    groups.filter((group) => wanted.includes(fates.get(group) ?? 'open'))
  // Quick calls overtake slow ones. So only the calls that began before every open call show the share of late calls.
  const overtakenBy = (open: readonly CallGroup[]): number =>
    Math.min(
      Math.max(0, ...open.map(({ started }) => started[0])),
      lateSeconds < Infinity ? lateSeconds : limits.seconds,
    )
  const settled = groups.filter((group) => fates.get(group) !== 'open')
  const provenSeconds = Math.min(overtakenBy(having('open', 'retried')), limits.seconds)
  const own = settled.filter(({ changed }) => changed[0] <= releaseSeconds)
  const seen = { fates, lateSeconds, provenCalls: countOlder(own, 'started', provenSeconds) }
  if (limits.isOff || having('ok').length === groups.length)
    return { ...seen, trouble: undefined, doubt: undefined }

  const isBad = (group: CallGroup): boolean => fates.get(group) !== 'ok' && group.state !== 'succeeded'
  const isLate = (group: CallGroup): boolean => fates.get(group) !== 'ok' && group.seconds >= lateSeconds
  const trendsIn = (series: readonly Slice[]) => {
    const overall = trendOf(series, isBad, releaseSeconds, true)
    return (fate: Fate) =>
      trendOf(series, (group) => fates.get(group) === fate, releaseSeconds, fate !== 'failed', overall)
  }
  const trendFor = trendsIn(seriesOf(settled, 'changed'))
  // Errors that take longer than successes would be missing when traffic begins, and alone when it ends. So they count from their start.
  const successes = groups.filter(({ state }) => state === 'succeeded')
  const slowSeconds = quantileSeconds(successes, 0.9) + freshSeconds
  const errorTrend = (fate: Fate): Trend => {
    const trend = trendFor(fate)
    const slow = trend.bad.filter(
      ({ seconds, started }) => seconds >= slowSeconds && started[0] <= releaseSeconds,
    )
    if (2 * countOf(slow) <= countOf(trend.bad)) return trend
    const delay = quantileSeconds(slow, 0.5)
    return trendsIn(seriesOf(settled, 'started').filter(({ ageSeconds }) => ageSeconds >= delay))(fate)
  }
  // A late call stays late when it ends with an error. A quick error does not show how long the work takes.
  const timed = groups.filter((group) => group.state !== 'failed' || isLate(group))
  const horizon = overtakenBy(timed.filter((group) => isOpen(group) && !isLate(group)))
  const byStart = seriesOf(timed, 'started').filter(({ ageSeconds }) => ageSeconds > horizon)
  const deferred = trendFor('deferred')
  const trends = {
    retried: trendFor('retried'),
    failed: errorTrend('failed'),
    refused: errorTrend('refused'),
    // A limiter refuses more during a peak, so it is compared with the time just before the release.
    deferred: { ...deferred, usual: deferred.before },
    stuck: trendFor('stuck'),
    late: trendOf(byStart, isLate, releaseSeconds, true),
  }
  const evidence = { ...calls, trends, having, isOnProbation, lateSeconds }
  return { ...seen, trouble: troubleIn(evidence), doubt: doubtIn(evidence) }
}
