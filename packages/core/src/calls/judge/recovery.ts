import type { CallGroup } from '../../model/index.ts'
import type { CallEvidence } from './evidence.ts'
import { countOf, groupsIn, hasSucceeded, type SteadyPeriod } from './series.ts'
import { totalOf } from './shares.ts'
import { thresholds } from './thresholds.ts'
import type { CallTrend } from './trend.ts'

/**
 * The one rule for recovery: too many calls have succeeded since the last bad call for the incident to go on. That is one success after
 * all calls have failed, and 20 after three in ten have. A workflow has succeeded for now when it reaches its usual wait.
 * Successes say nothing about a key that a failing call still locks.
 */
export const hasRecovered = ({ slices }: SteadyPeriod, { results }: CallEvidence): boolean => {
  if (groupsIn(slices.filter(({ failed }) => failed > 0)).some(isLockedOut(results))) return false
  const end = slices.findLastIndex(({ failed }) => failed > 0) + 1
  const { calls, failed } = totalOf(slices.slice(0, end))
  const since = slices.slice(end).flatMap(({ parts }) => parts)
  const successes = countOf(since.filter(({ group }) => hasSucceeded(group) || results.get(group) === 'ok'))
  // The first and the last call of an incident are bad by definition, so only those between them show its share.
  return ((calls - failed) / Math.max(calls - 2, 1)) ** successes < thresholds.recoveryChance
}

/** Whether calls are stuck behind a failing call. */
export const isLockedOut =
  (results: CallEvidence['results']) =>
  (group: CallGroup): boolean =>
    group.state === 'behind-failure' && results.get(group) === 'stuck'

/** The share of each kind of bad calls in its last period, unless the handler has recovered from them. */
export const ongoingShares = (evidence: CallEvidence): Readonly<Record<string, number>> =>
  Object.fromEntries(
    Object.entries(evidence.trends)
      .filter(([, { now, sinceFirst }]) => now.failed > 0 && !hasRecovered(sinceFirst, evidence))
      .map(([result, { now }]) => [result, now.failed / now.calls]),
  )

/** The bad calls of a lasting incident that only a few good calls have followed. */
export const beforeShortRecovery = (trend: CallTrend, evidence: CallEvidence): readonly CallGroup[] => {
  const { limits } = evidence
  const { now, sinceFirst, previous, badAfter } = trend
  const hasImproved = previous.failed * now.calls > now.failed * previous.calls
  if (!hasImproved && !hasRecovered(sinceFirst, evidence)) return []
  const [incident, last] = hasImproved ? [previous, now] : [sinceFirst, sinceFirst]
  if (last.calls - last.failed >= thresholds.recoveryCalls) return []
  const hasLasted = (incident.slices[0]?.ageSeconds ?? 0) >= limits.seconds
  return hasLasted && incident.failed >= limits.calls
    ? groupsIn(incident.slices).filter((group) => badAfter.includes(group))
    : []
}
