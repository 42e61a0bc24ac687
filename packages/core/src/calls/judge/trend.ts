import type { CallGroup } from '../../model/index.ts'
import { changedAgo } from './ages.ts'
import { chooseBaseline } from './baseline.ts'
import {
  type CountedSlice,
  counting,
  groupsIn,
  isOpen,
  type SteadyPeriod,
  periodOf,
  divideIntoPeriods,
  type Slice,
} from './series.ts'
import { hasRisen, type FailureCount, totalOf } from './shares.ts'
import { thresholds } from './thresholds.ts'

/** How the share of one kind of bad calls has developed. */
export interface CallTrend {
  /** The last period. It begins no earlier than the release. */
  readonly now: SteadyPeriod
  /** The part of it from its first bad call on, and the bad calls since its last good call. */
  readonly sinceFirst: SteadyPeriod
  readonly streak: SteadyPeriod
  /** The age of its first bad call. */
  readonly onsetSeconds: number
  /** The groups of its bad calls, oldest first. */
  readonly bad: readonly CallGroup[]
  /** The groups of all bad calls since the release. */
  readonly badAfter: readonly CallGroup[]
  /** The period that the last one has replaced, if the release has one. */
  readonly previous: SteadyPeriod
  /** The baseline: the ordinary calls of the earlier periods. */
  readonly usual: SteadyPeriod
  /** The last period before the release, and all calls since the release. */
  readonly before: SteadyPeriod
  readonly after: SteadyPeriod
  /** All calls, with those that the baseline leaves out. */
  readonly all: FailureCount
  /** Whether the release has had no period that was much better than the last one. */
  readonly isSinceRelease: boolean
  /** Whether the release was clearly worse than the time before it, except for lulls, which many calls have by chance. */
  readonly hasStayedWorse: boolean
}

interface TrendOptions {
  readonly isBad: (group: CallGroup) => boolean
  readonly releaseSeconds: number
  /** Whether a period can be usual although most of its calls were bad. */
  readonly mayBeMost: boolean
  /** The trend of all kinds of bad calls. Its incidents are never usual: a call that hangs, for example, does not get as far as its usual error. */
  readonly overall?: CallTrend
}

/** The trend of a series that is split at the release. */
export const splitAtRelease = (
  series: readonly Slice[],
  { isBad, releaseSeconds, mayBeMost, overall }: TrendOptions,
): CallTrend => {
  const counted = counting(series, isBad)
  const before = divideIntoPeriods(
    counted.filter(({ ageSeconds }) => ageSeconds > releaseSeconds),
    'past',
  )
  const after = periodsUntilNow(counted.filter(({ ageSeconds }) => ageSeconds <= releaseSeconds))
  const now = after.at(-1) ?? periodOf([])
  const since = divideIntoPeriods(
    after.slice(0, -1).flatMap(({ slices }) => slices),
    'past',
  )
  const sinceFirst = periodOf(now.slices.slice(now.slices.findIndex(({ failed }) => failed > 0)))
  const onsetSeconds = sinceFirst.slices[0]?.ageSeconds ?? 0
  const badIn = (slices: readonly CountedSlice[]) =>
    groupsIn(slices.filter(({ failed }) => failed > 0)).filter(isBad)
  // Calls that arrive a moment before a release can run on its code.
  const wasInFlight = ({ slices }: SteadyPeriod): boolean =>
    slices.every(({ ageSeconds }) => ageSeconds <= releaseSeconds + thresholds.freshSeconds) &&
    badIn(slices).some((group) => isOpen(group) || changedAgo(group).newest <= releaseSeconds)
  const last = before.findLast((period) => !wasInFlight(period)) ?? before.at(-1) ?? periodOf([])
  const lulls = after.slice(0, -1).filter((period) => !hasRisen(last, period, thresholds.blameChance))
  const hasStayedWorse =
    totalOf(lulls).calls < thresholds.substantialShare * totalOf(after.slice(0, -1)).calls
  const calm = new Set(
    (overall ? [...overall.usual.slices, ...overall.now.slices] : series).map(({ ageSeconds }) => ageSeconds),
  )
  const past = [...before, ...(hasStayedWorse ? [] : since)].map(({ slices }) =>
    periodOf(slices.filter(({ ageSeconds }) => calm.has(ageSeconds))),
  )
  return {
    now,
    sinceFirst,
    onsetSeconds,
    streak: periodOf(now.slices.slice(now.slices.findLastIndex(({ calls, failed }) => failed < calls) + 1)),
    bad: badIn(now.slices),
    badAfter: badIn(after.flatMap(({ slices }) => slices)),
    previous: after.at(-2) ?? periodOf([]),
    usual: chooseBaseline(past, { mayBeMost }),
    before: last,
    after: periodOf(after.flatMap(({ slices }) => slices)),
    all: totalOf(counted),
    isSinceRelease: after.length === 1 || releaseSeconds - onsetSeconds <= thresholds.warmUpSeconds,
    hasStayedWorse,
  }
}

/** An incident is past once the handler has recovered, so that it does not merge with a later one. */
const periodsUntilNow = (series: readonly CountedSlice[]): readonly SteadyPeriod[] => {
  const all = divideIntoPeriods(series, 'past')
  const recovery = all
    .slice(0, -1)
    .findLastIndex(({ calls, failed }) => failed === 0 && calls >= thresholds.recoveryCalls)
  const since = recovery > 0 ? all.slice(recovery).flatMap(({ slices }) => slices) : []
  const later = divideIntoPeriods(since, 'present')
  return later.length > 1 ? [...all.slice(0, recovery), ...later] : divideIntoPeriods(series, 'present')
}
