import type { CallGroup } from '../../model/index.ts'
import { beforeDelay, type Evidence, largeRise, newErrors } from './evidence.ts'
import { countOf, countOlder, groupsIn, type Period } from './series.ts'
import { clearChance, hasRisen, type Share, totalOf } from './shares.ts'
import { hasRecovered } from './trend.ts'

/** Clearly more calls than usual have a bad fate. */
export interface Trouble extends Share {
  readonly fate: 'retried' | 'failed' | 'refused' | 'stuck' | 'late'
  /** The bad calls. The group that describes them best is the last. */
  readonly groups: readonly CallGroup[]
  readonly seconds: number
  readonly hasLasted: boolean
  readonly beganWithRelease: boolean
}

/** The trouble that describes the calls best: the first that has lasted, or else the first. */
export const troubleIn = (evidence: Evidence): Trouble | undefined => {
  const found = [
    blocked('retried', evidence),
    endedBadly('failed', evidence),
    endedBadly('refused', evidence),
    blocked('stuck', evidence),
    late(evidence),
  ].filter((trouble) => trouble !== undefined)
  return found.find(({ hasLasted }) => hasLasted) ?? found[0]
}

/** A caller may repeat one invalid request a few times. */
const minRefusals = 10

/** Calls that keep failing or cannot start need no baseline. */
const blocked = (fate: 'retried' | 'stuck', evidence: Evidence): Trouble | undefined => {
  const {
    limits,
    isServiceDown,
    trends: { [fate]: trend },
  } = evidence
  const { now, sinceFirst, streak } = trend
  const lasting = now.failed - (countOf(trend.bad) - countOlder(trend.bad, 'changed', limits.seconds))
  const isMany = now.failed >= (limits.failingShare ?? largeRise) * sinceFirst.calls
  if (isMany && lasting >= limits.calls && !hasRecovered(trend)) return troubleOf(fate, sinceFirst, evidence)
  const minCalls = isServiceDown && fate === 'retried' ? 1 : limits.calls
  return streak.failed >= minCalls ? troubleOf(fate, streak, evidence) : undefined
}

const endedBadly = (fate: 'failed' | 'refused', evidence: Evidence): Trouble | undefined => {
  const {
    limits,
    having,
    isOnProbation,
    trends: { [fate]: trend },
  } = evidence
  const trouble = troubleOf(fate, trend.sinceFirst, evidence)
  // A slow handler would seem to have only its quick errors.
  const open = having('open').filter(({ started }) => started[1] <= trouble.seconds)
  const now = { calls: trend.now.calls + countOf(open), failed: trend.now.failed }
  // A past in which no call worked is an incident, and no baseline.
  const good = new Set(having('ok'))
  const hasWorked = groupsIn(trend.usual.slices).some(
    (group) => group.state === 'succeeded' || good.has(group),
  )
  const hasClearRise = isClearRise(hasWorked ? trend.usual : totalOf([]), now, trouble, evidence)
  if (limits.failingShare !== undefined) return hasClearRise ? trouble : undefined
  const isMost = now.failed >= limits.calls && hasRisen(fixedShare(0.5), now, clearChance)
  if (fate === 'failed') return hasClearRise || isMost ? trouble : undefined
  const isBlamed = (isOnProbation && trouble.beganWithRelease) || 2 * now.failed > now.calls
  const hasNeverWorked = isMost && having('ok', 'late').length === 0
  return (hasClearRise && isBlamed && now.failed >= minRefusals) || hasNeverWorked ? trouble : undefined
}

const late = (evidence: Evidence): Trouble | undefined => {
  const { sinceFirst } = evidence.trends.late
  const earlier = beforeDelay(evidence)
  if (earlier === undefined) return undefined
  const trouble = troubleOf('late', sinceFirst, evidence)
  const usual = evidence.limits.durationSeconds === undefined ? earlier : fixedShare(0)
  return isClearRise(usual, sinceFirst, trouble, evidence) ? trouble : undefined
}

/** A limit as a baseline that leaves no doubt. */
const fixedShare = (share: number): Share => ({ calls: 100_000, failed: Math.round(100_000 * share) })

const isClearRise = (
  usual: Share,
  now: Share,
  { fate, beganWithRelease }: Trouble,
  { limits, isOnProbation, trends }: Evidence,
): boolean => {
  if (now.failed < limits.calls) return false
  if (limits.failingShare !== undefined) return hasRisen(fixedShare(limits.failingShare), now, clearChance)
  const isBlamed = isOnProbation && beganWithRelease
  const isTotal = usual.failed === 0 && now.failed === now.calls
  const trend = trends[fate]
  // The time of a release is known. Any other beginning was searched for, which finds more rises by chance.
  // So was a baseline that leaves out bad calls: it may be a lucky streak.
  const isWhole = usual.failed + now.failed >= trend.all.failed
  const isSplitAtRelease = isBlamed && isWhole && trend.now.calls >= trend.after.calls
  const isFirst = now.failed >= trend.all.failed
  const chance = isTotal ? 1e-3 : isSplitAtRelease ? clearChance : isFirst ? 1e-5 : 1e-6
  return hasRisen(usual, now, chance, isBlamed ? undefined : largeRise)
}

const troubleOf = (fate: Trouble['fate'], period: Period, evidence: Evidence): Trouble => {
  const {
    limits,
    trends: { [fate]: trend },
  } = evidence
  const { before, now, isSinceRelease } = trend
  const isWorse = before.calls > 0 && (before.failed === 0 || hasRisen(before, now, 0.01))
  const ownSeconds = period.slices[0]?.ageSeconds ?? 0
  const older =
    isSinceRelease && !isWorse && period === trend.sinceFirst
      ? before.slices.find(({ failed }) => failed > 0)
      : undefined
  const own = new Set(groupsIn(period.slices))
  const isNew = newErrors(evidence)
  return {
    fate,
    calls: period.calls,
    failed: period.failed,
    groups: trend.bad.filter((group) => own.has(group)).sort((a, b) => Number(isNew(a)) - Number(isNew(b))),
    seconds: older?.ageSeconds ?? ownSeconds,
    hasLasted: ownSeconds >= limits.seconds,
    beganWithRelease: isSinceRelease && isWorse,
  }
}
