import { dayMs } from '@restate-preflight/core/host'
import { mean, median, sum } from 'simple-statistics'
import type { Sample } from '../store/history.ts'
import { mediansPer } from './medians.ts'

/** Long enough for several samples, so that the median removes single outliers. */
export const periodsPerDay = 8
/** The usual limit of a Hampel filter, in standard deviations. */
const maxDeviations = 3
/** The standard deviation of normally distributed values with a median absolute deviation of 1. */
const deviationsPerMedian = 1.4826

/** The level in each period of 3 hours, the oldest first, without the daily pattern and without values that return to the old level. */
export const levelsOf = (samples: readonly Sample[]): readonly Sample[] => {
  const levels = mediansPer(dayMs / periodsPerDay, samples)
  const pattern = dailyPattern(levels)
  const steady = [...levels]
    .map(([number, { at, value }]) => ({ at, value: value - (pattern[number % periodsPerDay] ?? 0) }))
    .toSorted((a, b) => a.at - b.at)
  return steady.filter(({ value }, index) => {
    const near = steady.slice(Math.max(0, index - periodsPerDay / 2), index + periodsPerDay / 2 + 1)
    const usual = median(near.map((other) => other.value))
    const deviation = deviationsPerMedian * median(near.map((other) => Math.abs(other.value - usual)))
    return Math.abs(value - usual) <= maxDeviations * deviation
  })
}

/** One sample of each day, the oldest first. It is the nearest to the time of day of the last sample, so a daily pattern has no effect. */
export const dailyLevels = (samples: readonly Sample[]): readonly Sample[] => {
  const daysAgo = ({ at }: Sample): number => ((samples.at(-1)?.at ?? 0) - at) / dayMs
  return [...Map.groupBy(samples, (one) => Math.round(daysAgo(one)))].map(([day, own]) =>
    own.reduce((best, one) => (Math.abs(daysAgo(one) - day) < Math.abs(daysAgo(best) - day) ? one : best)),
  )
}

/** How far the periods of a day are from its mean, apart from steady growth. Periods are counted backwards. */
const dailyPattern = (levels: ReadonlyMap<number, Sample>): readonly number[] => {
  const changes = Array.from({ length: periodsPerDay }, (_, period) => {
    const known = [...levels].flatMap(([number, { value }]) => {
      const before = levels.get(number + 1)
      return before === undefined || number % periodsPerDay !== period ? [] : [value - before.value]
    })
    return known.length === 0 ? 0 : median(known)
  })
  const growth = mean(changes)
  const offsets = changes.map((_, period) => -sum(changes.slice(0, period).map((change) => change - growth)))
  const middle = mean(offsets)
  return offsets.map((offset) => offset - middle)
}
