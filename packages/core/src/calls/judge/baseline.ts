/**
 * The baseline is ordinary, not best: all that is not far worse than the best substantial part of the past. This holds for durations and
 * for shares of bad calls.
 * @packageDocumentation
 */

import type { CallGroup } from '../../model/index.ts'
import {
  type CountedSlice,
  countOf,
  hasSucceeded,
  type SteadyPeriod,
  periodOf,
  quantileOfParts,
  orderCalls,
  type Slice,
} from './series.ts'
import { hasRisen, type FailureCount, totalOf } from './shares.ts'
import { thresholds } from './thresholds.ts'

/** What the calls of a handler were compared with. */
export interface Baseline {
  /** The number of ordinary calls, which is 0 without a past, and the time from the first to the last of them. */
  readonly calls: number
  readonly seconds: number
  /** The share of them with an error, from 0 to 1. */
  readonly failingShare: number
  /** The time within which 9 of 10 succeed, and the time from which a call is late; null if it is not known. */
  readonly p90Seconds: number | null
  readonly lateSeconds: number | null
}

/** How many of these calls are too many to be luck. */
const substantial = (calls: number): number =>
  Math.min(thresholds.substantialCalls, thresholds.substantialShare * calls)

/** The time within which 9 of 10 ordinary calls succeed. */
export const usualDuration = (groups: readonly CallGroup[]): number => {
  const { quickestCalls, usualQuantile, ordinaryFactor, freshSeconds } = thresholds
  const successes = groups.filter(hasSucceeded)
  const count = countOf(successes)
  let needed = Math.max(quickestCalls, substantial(count))
  const blocks = inBlocks(orderCalls(groups, 'started'), needed / 2)
    .map((parts) => ({ parts, seconds: quantileOfParts(parts, usualQuantile) }))
    .filter(({ seconds }) => seconds < Infinity)
    .sort((a, b) => a.seconds - b.seconds)
  const best = (blocks.find(({ parts }) => (needed -= Math.round(countOf(parts))) <= 0) ?? blocks.at(-1))
    ?.seconds
  if (best === undefined)
    return count === 0 || groups.some(({ state }) => state === 'waiting')
      ? Infinity
      : Math.max(...successes.map(({ seconds }) => seconds))
  const ordinary = blocks.filter(({ seconds }) => seconds <= Math.max(ordinaryFactor * best, freshSeconds))
  return quantileOfParts(
    ordinary.flatMap(({ parts }) => parts),
    usualQuantile,
  )
}

/** Consecutive calls in blocks of at least this size, with one part for each group. The rest is left out. */
const inBlocks = (series: readonly Slice[], size: number): readonly Slice['parts'][] => {
  const blocks: Slice['parts'][] = []
  const counts = new Map<CallGroup, number>()
  let total = 0
  for (const { parts } of series) {
    for (const { group, count } of parts) counts.set(group, (counts.get(group) ?? 0) + count)
    total += countOf(parts)
    if (Math.round(total) < size) continue
    blocks.push(Array.from(counts, ([group, count]) => ({ group, count })))
    counts.clear()
    total = 0
  }
  return blocks
}

/** The ordinary calls of these periods. A period in which most calls were bad only counts if `mayBeMost` is set. */
export const chooseBaseline = (
  past: readonly SteadyPeriod[],
  { mayBeMost }: { readonly mayBeMost: boolean },
): SteadyPeriod => {
  const candidates = past.filter(({ calls, failed }) => mayBeMost || 2 * failed <= calls)
  const steady = new Set(withoutBurst(past.flatMap(({ slices }) => slices)).slices)
  return periodOf(
    ordinaryPeriods(candidates).flatMap(({ slices }) => slices.filter((slice) => steady.has(slice))),
  )
}

/** The periods that are not clearly worse than the best one, and the long and mild ones that have come and gone. */
export const ordinaryPeriods = (all: readonly SteadyPeriod[]): readonly SteadyPeriod[] => {
  // A short period proves little, so a few failures are added to each.
  const atWorst = ({ calls, failed }: FailureCount): number =>
    (failed + thresholds.outageCalls) / (calls + thresholds.outageCalls)
  const { calls, failed } = totalOf(all)
  const sorted = all.toSorted((a, b) => atWorst(a) - atWorst(b))
  const best = sorted.find((period) => period.calls >= substantial(calls - failed)) ?? sorted[0]
  const isFine = (period: SteadyPeriod): boolean =>
    !hasRisen(best ?? period, period, thresholds.incidentChance)
  const lastFine = all.findLastIndex(isFine)
  return all.filter((period, index) => isFine(period) || (index < lastFine && isLongAndMild(period, all)))
}

const isLongAndMild = ({ slices, calls, failed }: SteadyPeriod, all: readonly SteadyPeriod[]): boolean =>
  failed < thresholds.cycleShare * calls &&
  (lengthOf(slices) >= thresholds.cycleSeconds ||
    calls >= Math.max(thresholds.quickestCalls, thresholds.substantialShare * totalOf(all).calls))

/** The time from the first to the last of these slices. */
const lengthOf = (slices: readonly Slice[]): number =>
  (slices[0]?.ageSeconds ?? 0) - (slices.at(-1)?.ageSeconds ?? 0)

/** These calls without the time from their first to their last bad call, if the bad calls are too close together for a steady share. */
export const withoutBurst = (slices: readonly CountedSlice[]): SteadyPeriod => {
  const all = periodOf(slices)
  const hasFailed = ({ failed }: FailureCount): boolean => failed > 0
  const [from, to] = [slices.findIndex(hasFailed), slices.findLastIndex(hasFailed) + 1]
  const burst = periodOf(slices.slice(from, to))
  const span = (burst.calls - 1) / all.calls
  const isBurst =
    all.failed >= thresholds.outageCalls && all.failed * span ** (all.failed - 1) < thresholds.doubtfulChance
  return isBurst && 2 * span < 1 && !isLongAndMild(burst, [all])
    ? periodOf(slices.toSpliced(from, to - from))
    : all
}
