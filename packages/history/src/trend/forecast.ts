import { dayMs, hourMs } from '@restate-preflight/core/host'
import type { Sample } from '../store/history.ts'
import { daysUntil } from './arrivals.ts'
import { changePoints, changePointsOfDays } from './change-points.ts'
import { fitDailyGrowth, type Growth, growthOf } from './growth.ts'
import { dailyLevels, levelsOf } from './levels.ts'

/** The growth of a number, and when it reaches a limit. */
export interface Forecast {
  readonly perDay: number
  /** Null if the number does not grow, or if there is no limit. */
  readonly limitReached: Arrival | null
}

/** Times in milliseconds since the epoch. The limit is reached between `earliest` and `latest` in 80 % of the cases. */
export interface Arrival {
  readonly at: number
  readonly earliest: number
  /** Null if it may never be reached. */
  readonly latest: number | null
}

/** Older samples are ignored, so that a forecast follows the growth when it changes. */
export const forecastWindowMs = 14 * dayMs
/** Days that a forecast needs since the last sudden change. */
const minDays = 5
/** The first and last levels are medians, and can be missing if they were outliers. */
const toleratedDays = 0.5
/** Levels that a forecast needs, if there were not always runs. */
const minLevels = 20
/** With more samples than three a day, the levels of whole days would only hide a sudden change. */
const maxRareSamples = 42
/** Later times are not worth a date. */
const maxDays = 36_500

/**
 * Estimates the growth since the last sudden change, and continues it. Without a limit, only the growth is known. Null if there is not
 * enough data. docs/explanation/forecasts.md describes the method and its limits.
 */
export const forecast = (samples: readonly Sample[], limit: number | null): Forecast | null => {
  const now = samples.at(-1)?.at ?? 0
  const recent = samples.filter(({ at }) => at > now - forecastWindowMs)
  const growth = fitFrequentRuns(recent) ?? (recent.length > maxRareSamples ? null : fitDailyRuns(recent))
  if (growth === null) return null
  const arrivals = limit === null ? [] : daysUntil(limit, growth)
  const reachedAt = (share: number): number | null => {
    const days = arrivals[Math.floor(share * arrivals.length)] ?? Infinity
    return days > maxDays ? null : Math.max(now, growth.at + days * dayMs)
  }
  const at = reachedAt(0.5)
  return {
    perDay: growth.perDay,
    limitReached: at === null ? null : { at, earliest: reachedAt(0.1) ?? at, latest: reachedAt(0.9) },
  }
}

/** What a forecast lacks: the days of runs, and the sudden change before which the runs do not count. */
export const findMissingData = (
  samples: readonly Sample[],
): { readonly days: number; readonly changedAt: number | null } => {
  const now = samples.at(-1)?.at ?? 0
  const recent = samples.filter(({ at }) => at > now - forecastWindowMs)
  const levels = dailyLevels(recent)
  const changes = recent.length > maxRareSamples ? changePoints(recent, dayMs) : changePointsOfDays(levels)
  const changedAt = changes.at(-1) ?? null
  const known = levels.filter(({ at }) => at >= (changedAt ?? -Infinity)).length
  return { days: Math.max(minDays + 1 - known, 1), changedAt }
}

const fitFrequentRuns = (recent: readonly Sample[]): Growth | null => {
  const levels = levelsOf(comparableDays(recent))
  return levels.length < minLevels || daysIn(levels) < minDays - toleratedDays ? null : growthOf(levels)
}

const fitDailyRuns = (recent: readonly Sample[]): Growth | null => {
  const all = dailyLevels(recent)
  const start = changePointsOfDays(all).at(-1) ?? -Infinity
  const levels = all.filter(({ at }) => at >= start)
  return levels.length <= minDays ? null : fitDailyGrowth(levels)
}

/** The days between the first and the last level. A single old run, followed by a gap, does not count. */
const daysIn = (levels: readonly Sample[]): number =>
  ((levels.at(-1)?.at ?? 0) - (levels[0]?.at ?? 0)) / dayMs

/** The whole days since the last sudden change; none if there are too few. A whole day contains all parts of a daily pattern. */
const comparableDays = (recent: readonly Sample[]): readonly Sample[] => {
  const end = recent.at(-1)?.at ?? 0
  const start = changePoints(recent, dayMs).at(-1) ?? recent[0]?.at ?? end
  // The first sample of a day can be up to an hour late.
  const days = Math.floor((end - start + hourMs) / dayMs)
  return days < minDays ? [] : recent.filter(({ at }) => at > end - days * dayMs)
}
