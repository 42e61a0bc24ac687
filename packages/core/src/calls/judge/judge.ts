/**
 * The one judge of calls, which docs/explanation/outages.md describes. It sees counts and limits, and no query or clock.
 * @packageDocumentation
 */

import type { CallGroup } from '../../model/index.ts'
import { type CallDoubt, doubtIn } from './doubts.ts'
import { type HandlerCalls, isOpen } from './evidence.ts'
import { type Fate, fateOf, habitsOf } from './fates.ts'
import { countOlder, seriesOf } from './series.ts'
import { trendOf } from './trend.ts'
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

  const byChange = seriesOf(settled, 'changed')
  const isBad = (group: CallGroup): boolean => fates.get(group) !== 'ok' && group.state !== 'succeeded'
  const overall = trendOf(byChange, isBad, releaseSeconds, true)
  const trendFor = (fate: Fate) =>
    trendOf(byChange, (group) => fates.get(group) === fate, releaseSeconds, fate !== 'failed', overall)
  const timed = groups.filter(({ state }) => state !== 'failed')
  const isLate = (group: CallGroup): boolean => fates.get(group) !== 'ok' && group.seconds >= lateSeconds
  const horizon = overtakenBy(timed.filter((group) => isOpen(group) && !isLate(group)))
  const byStart = seriesOf(timed, 'started').filter(({ ageSeconds }) => ageSeconds > horizon)
  const trends = {
    retried: trendFor('retried'),
    failed: trendFor('failed'),
    refused: trendFor('refused'),
    deferred: trendFor('deferred'),
    stuck: trendFor('stuck'),
    late: trendOf(byStart, isLate, releaseSeconds, true),
  }
  const evidence = { ...calls, trends, having, isOnProbation, lateSeconds }
  return { ...seen, trouble: troubleIn(evidence), doubt: doubtIn(evidence) }
}
