import type { CallGroup } from '../../model/index.ts'
import { changedAgo, startedAgo } from './ages.ts'
import { chooseBaseline } from './baseline.ts'
import { findDelayBaseline, isInMovingQueue, isMerelySlow, mostlyHang } from './delays.ts'
import type { CallEvidence } from './evidence.ts'
import { recognizeErrors } from './known-errors.ts'
import { hasRecovered, isLockedOut } from './recovery.ts'
import type { outageRules } from './rules.ts'
import {
  counting,
  countOf,
  countOlder,
  groupsIn,
  hasSucceeded,
  isOpen,
  type SteadyPeriod,
  periodOf,
  divideIntoPeriods,
  orderCalls,
} from './series.ts'
import { fixedShare, hasRisen, type FailureCount, totalOf } from './shares.ts'
import { thresholds } from './thresholds.ts'
import type { CallTrend } from './trend.ts'

/** Clearly more calls than usual have a bad result. */
export interface Trouble extends FailureCount {
  readonly rule: keyof typeof outageRules
  readonly result: 'retried' | 'failed' | 'refused' | 'stuck' | 'late'
  /** The bad calls. The group that describes them best is the last. */
  readonly groups: readonly CallGroup[]
  readonly seconds: number
  readonly hasLasted: boolean
  /** Whether the handler did better until the release, so that going back would help. */
  readonly beganWithRelease: boolean
}

/** The trouble that describes the calls best: the first that has lasted, or else the first. */
export const findTrouble = (evidence: CallEvidence): Trouble | undefined => {
  const found = [
    blocked('retried', evidence),
    areErrorsFew(evidence) ? undefined : endedBadly('failed', evidence),
    endedBadly('refused', evidence),
    blocked('stuck', evidence) ?? lockedOut(evidence),
    late(evidence),
    withoutSuccess(evidence),
  ].flatMap((match) =>
    match === undefined || hasRecovered(match.period, evidence) ? [] : describe(match, evidence),
  )
  return found.find(({ hasLasted }) => hasLasted) ?? found[0]
}

/** Whether errors have clearly risen, and only their small number keeps them from being an outage. */
export const hasFewMoreErrors = (evidence: CallEvidence): boolean => {
  const match = areErrorsFew(evidence) ? endedBadly('failed', evidence) : undefined
  return match !== undefined && !hasRecovered(match.period, evidence)
}

/** One user who repeats a bad input causes a few errors of a known kind, among the successes of others. */
const areErrorsFew = (evidence: CallEvidence): boolean => {
  const trend = evidence.trends.failed
  const { now, all, bad } = trend
  return (
    now.failed < Math.min(thresholds.manyCalls, all.failed) &&
    2 * now.failed <= now.calls &&
    evidence.limits.failingShare === undefined &&
    !isBlamed(trend, evidence) &&
    !bad.map(recognizeErrors(evidence)).includes('new')
  )
}

/** A rule that applies, with the calls from the first bad one on. */
interface Match extends Pick<Trouble, 'rule' | 'result'> {
  readonly trend: CallTrend
  readonly period: SteadyPeriod
}

/** Calls that keep failing or cannot start need no baseline. */
const blocked = (
  result: 'retried' | 'stuck',
  { limits, isServiceDown, trends }: CallEvidence,
): Match | undefined => {
  const trend = trends[result]
  const { now, sinceFirst, streak } = trend
  const match = { rule: `many-${result}`, result, trend } as const
  const lasting = now.failed - (countOf(trend.bad) - countOlder(trend.bad, 'changed', limits.seconds))
  const isMany = now.failed >= (limits.failingShare ?? thresholds.largeRise) * sinceFirst.calls
  if (isMany && lasting >= limits.calls) return { ...match, period: sinceFirst }
  const minCalls = isServiceDown && result === 'retried' ? 1 : limits.calls
  return streak.failed >= minCalls ? { ...match, period: streak } : undefined
}

/** A job that calls keys in order has streaks of successes, so the share is taken from the first call on that is still locked out. */
const lockedOut = ({ limits, trends: { stuck }, results }: CallEvidence): Match | undefined => {
  const bad = stuck.badAfter.filter(isLockedOut(results))
  if (countOlder(bad, 'changed', limits.seconds) < limits.calls) return undefined
  const { oldest } = changedAgo(...bad)
  const period = periodOf(stuck.after.slices.filter(({ ageSeconds }) => ageSeconds <= oldest))
  const isMany = period.failed >= (limits.failingShare ?? thresholds.largeRise) * period.calls
  return isMany ? { rule: 'many-stuck', result: 'stuck', trend: { ...stuck, bad }, period } : undefined
}

const endedBadly = (result: 'failed' | 'refused', evidence: CallEvidence): Match | undefined => {
  const { limits, groupsWith, results } = evidence
  const trend = evidence.trends[result]
  const match = (rule: Match['rule'], applies: boolean): Match | undefined =>
    applies ? { rule, result, trend, period: trend.sinceFirst } : undefined
  // A slow handler would seem to have only its quick errors.
  const open = groupsWith('open').filter((group) => startedAgo(group).newest <= beginningOf(trend))
  const now = { calls: trend.now.calls + countOf(open), failed: trend.now.failed }
  if (now.failed < limits.calls) return undefined
  // A past in which no call worked is an incident, and no baseline.
  const hasWorked = groupsIn(trend.usual.slices).some(
    (group) => hasSucceeded(group) || results.get(group) === 'ok',
  )
  const hasClearRise = isClearRise(hasWorked ? trend.usual : totalOf([]), now, trend, evidence)
  const hasLimit = limits.failingShare !== undefined
  const isMost = !hasLimit && hasRisen(fixedShare(0.5), now, thresholds.clearChance)
  if (result === 'failed') return match('more-errors', hasClearRise) ?? match('mostly-errors', isMost)
  const isOwnFault =
    now.failed >= thresholds.manyCalls && (isBlamed(trend, evidence) || 2 * now.failed > now.calls)
  return (
    match('more-refusals', hasClearRise && (hasLimit || isOwnFault)) ??
    match('only-refusals', isMost && groupsWith('ok', 'late').length === 0)
  )
}

const late = (evidence: CallEvidence): Match | undefined => {
  const { isDurationSet } = evidence
  const trend = evidence.trends.late
  const { sinceFirst: period } = trend
  const earlier = findDelayBaseline(evidence)
  if (earlier === undefined || (!isDurationSet && !isBlamed(trend, evidence) && isMerelySlow(evidence)))
    return undefined
  return isClearRise(isDurationSet ? fixedShare(0) : earlier, period, trend, evidence)
    ? { rule: 'more-late', result: 'late', trend, period }
    : undefined
}

/** The unbroken streak of bad calls after the last success, of whatever kinds. Later calls can extend it, but only a success ends it. */
const withoutSuccess = (evidence: CallEvidence): Match | undefined => {
  const { groups, groupsWith, results, releaseSeconds, overall, limits } = evidence
  const answered = groups.filter(
    (group) => hasSucceeded(group) || (!isOpen(group) && results.get(group) === 'ok'),
  )
  const hanging = groupsWith('late').filter((group) => isOpen(group) && !isInMovingQueue(group))
  const bad = new Set([...groupsWith('failed', 'retried', 'stuck'), ...hanging])
  const since = Math.min(changedAgo(...answered).newest, releaseSeconds)
  if (answered.length === 0 || startedAgo(...bad).newest >= since) return undefined
  const series = counting(
    orderCalls(groupsWith('ok', 'open', 'failed', 'retried', 'stuck', 'late'), 'started'),
    (group) => bad.has(group),
  )
  const later = series.filter(({ ageSeconds }) => ageSeconds < since)
  const end = later.findIndex(({ calls, failed }) => failed < calls)
  const period = periodOf(end < 0 ? later : later.slice(0, end))
  if (period.failed < Math.max(thresholds.manyCalls, limits.calls)) return undefined
  const usual = chooseBaseline(divideIntoPeriods(series.slice(0, -later.length), 'past'), {
    mayBeMost: false,
  })
  const own = groupsIn(period.slices)
  const result = (['retried', 'stuck', 'late'] as const).find((one) =>
    own.some((group) => results.get(group) === one),
  )
  return isClearRise(usual, period, overall, evidence)
    ? { rule: 'no-success', result: result ?? 'failed', trend: { ...overall, bad: own }, period }
    : undefined
}

const isClearRise = (
  usual: FailureCount,
  now: FailureCount,
  trend: CallTrend,
  evidence: CallEvidence,
): boolean => {
  const { limits } = evidence
  const { totalChance, clearChance, firstChance, searchedChance, releaseRise, largeRise } = thresholds
  if (now.failed < limits.calls) return false
  if (limits.failingShare !== undefined) return hasRisen(fixedShare(limits.failingShare), now, clearChance)
  const isOfRelease = isBlamed(trend, evidence)
  const isTotal = usual.failed === 0 && now.failed === now.calls
  const isWhole = usual.failed + now.failed >= trend.all.failed
  const isSplitAtRelease = isOfRelease && isWhole && trend.now.calls >= trend.after.calls
  const isFirst = now.failed >= trend.all.failed
  const chance = isTotal
    ? totalChance
    : isSplitAtRelease
      ? clearChance
      : isFirst
        ? firstChance
        : searchedChance
  return hasRisen(usual, now, chance, isOfRelease ? releaseRise : largeRise)
}

const roseWithRelease = ({ before, now, isSinceRelease, hasStayedWorse }: CallTrend): boolean =>
  (isSinceRelease || hasStayedWorse) &&
  before.calls > 0 &&
  (before.failed === 0 || hasRisen(before, now, thresholds.blameChance))

/** A release may be slower on purpose, so its durations become usual. Its errors and hangs do not. */
const isBlamed = (trend: CallTrend, { isNewRelease, trends }: CallEvidence): boolean =>
  (isNewRelease || trend !== trends.late || mostlyHang(trend.bad)) && roseWithRelease(trend)

/** The age of the first bad call. If the release has changed nothing, that call came before it. */
const beginningOf = (trend: CallTrend): number => {
  const isOlder = trend.isSinceRelease && !roseWithRelease(trend)
  return (
    (isOlder ? trend.before.slices.find(({ failed }) => failed > 0)?.ageSeconds : undefined) ??
    trend.onsetSeconds
  )
}

const describe = ({ rule, result, trend, period }: Match, evidence: CallEvidence): Trouble => {
  const { limits, overall, releaseSeconds } = evidence
  const { calls, failed, slices } = period
  const ownSeconds = slices[0]?.ageSeconds ?? 0
  const [own, recognize] = [new Set(groupsIn(slices)), recognizeErrors(evidence)]
  const rank = (group: CallGroup): number => Number(recognize(group) !== 'usual')
  const groups = trend.bad.filter((group) => own.has(group)).sort((a, b) => rank(a) - rank(b))
  // The previous revision may have failed in another way, or on these very calls.
  const { before, now } = overall
  const wasNoBetter =
    (before.failed >= thresholds.manyCalls &&
      2 * before.failed > before.calls &&
      before.failed / before.calls >= Math.max(now.failed / now.calls, failed / calls)) ||
    groups.every(({ erredSeconds = 0 }) => erredSeconds > releaseSeconds)
  return {
    rule,
    result,
    calls,
    failed,
    groups,
    seconds: period === trend.sinceFirst ? beginningOf(trend) : ownSeconds,
    hasLasted: ownSeconds >= limits.seconds,
    beganWithRelease: roseWithRelease(trend) && !wasNoBetter,
  }
}
