import type { CallGroup } from '../../model/index.ts'
import {
  type CountedSlice,
  counting,
  groupsIn,
  type Period,
  periodOf,
  periodsOf,
  type Slice,
  withoutBurst,
} from './series.ts'
import { finePeriods, type Share, totalOf } from './shares.ts'

/** How the share of one kind of bad calls has developed. */
export interface Trend {
  /** The last period. It begins no earlier than the release. */
  readonly now: Period
  /** The part of it from its first bad call on, and the bad calls since its last good call. */
  readonly sinceFirst: Period
  readonly streak: Period
  /** The age of its first bad call. */
  readonly onsetSeconds: number
  /** The groups of its bad calls, oldest first. */
  readonly bad: readonly CallGroup[]
  /** The groups of all bad calls since the release. */
  readonly badAfter: readonly CallGroup[]
  /** The period that the last one has replaced, if the release has one. */
  readonly previous: Period
  /** The earlier periods that were fine. */
  readonly usual: Period
  /** The last period before the release, and all calls since the release. */
  readonly before: Period
  readonly after: Share
  /** All calls, with those that the baseline leaves out. */
  readonly all: Share
  /** Whether the release has had no period that was much better than the last one. */
  readonly isSinceRelease: boolean
}

/**
 * The trend of a series that is split at the release. A period in which most calls failed is only usual if `mayBeMost` is set.
 * `overall` is the trend of all kinds of bad calls in that series. Its incidents are never usual: a call that hangs, for example,
 * does not get as far as its usual error.
 */
export const trendOf = (
  series: readonly Slice[],
  isBad: (group: CallGroup) => boolean,
  releaseSeconds: number,
  mayBeMost: boolean,
  overall?: Trend,
): Trend => {
  const counted = counting(series, isBad)
  const before = periodsOf(
    counted.filter(({ ageSeconds }) => ageSeconds > releaseSeconds),
    'past',
  )
  const after = periodsUntilNow(counted.filter(({ ageSeconds }) => ageSeconds <= releaseSeconds))
  const now = after.at(-1) ?? periodOf([])
  const since = periodsOf(
    after.slice(0, -1).flatMap(({ slices }) => slices),
    'past',
  )
  const calm = new Set(
    (overall ? [...overall.usual.slices, ...overall.now.slices] : series).map(({ ageSeconds }) => ageSeconds),
  )
  const past = [...before, ...since].map(({ slices }) =>
    periodOf(slices.filter(({ ageSeconds }) => calm.has(ageSeconds))),
  )
  const earlier = past.filter(({ calls, failed }) => mayBeMost || 2 * failed <= calls)
  const steady = new Set(withoutBurst(past.flatMap(({ slices }) => slices)).slices)
  const sinceFirst = periodOf(now.slices.slice(now.slices.findIndex(({ failed }) => failed > 0)))
  const onsetSeconds = sinceFirst.slices[0]?.ageSeconds ?? 0
  return {
    now,
    sinceFirst,
    onsetSeconds,
    streak: periodOf(now.slices.slice(now.slices.findLastIndex(({ calls, failed }) => failed < calls) + 1)),
    bad: groupsIn(now.slices).filter(isBad),
    badAfter: groupsIn(after.flatMap(({ slices }) => slices)).filter(isBad),
    previous: after.at(-2) ?? periodOf([]),
    usual: periodOf(
      finePeriods(earlier).flatMap(({ slices }) => slices.filter((slice) => steady.has(slice))),
    ),
    before: before.at(-1) ?? periodOf([]),
    after: totalOf(after),
    all: totalOf(counted),
    isSinceRelease: after.length === 1 || releaseSeconds - onsetSeconds <= warmUpSeconds,
  }
}

/** Fewer good calls can be a lucky streak, so they do not show that a handler has recovered. */
export const recoveryCalls = 20

/** An incident is past once the handler has recovered, so that it does not merge with a later one. */
const periodsUntilNow = (series: readonly CountedSlice[]): readonly Period[] => {
  const all = periodsOf(series, 'past')
  const recovery = all
    .slice(0, -1)
    .findLastIndex(({ calls, failed }) => failed === 0 && calls >= recoveryCalls)
  const since = recovery > 0 ? all.slice(recovery).flatMap(({ slices }) => slices) : []
  const later = periodsOf(since, 'present')
  return later.length > 1 ? [...all.slice(0, recovery), ...later] : periodsOf(series, 'present')
}

/** A backlog or a leak takes a moment to show. */
const warmUpSeconds = 30

/** Whether the bad calls came without a good call between them, and good calls have followed. */
export const hasRecovered = ({ sinceFirst: { slices } }: Trend): boolean => {
  const firstGood = slices.findIndex(({ calls, failed }) => failed < calls)
  return firstGood > slices.findLastIndex(({ failed }) => failed > 0)
}
