import { dayMs } from '@restate-preflight/core/host'
import type { Sample } from '../store/history.ts'
import { periodsPerDay } from './levels.ts'

/** A straight line with independent deviations. With `irregularity`, the growth itself also varies. */
export interface Growth {
  /** The time of the last level. */
  readonly at: number
  readonly level: number
  readonly perDay: number
  /** The variance of irregular growth in a day, as a multiple of `variance`. */
  readonly irregularity: number
  readonly variance: number
  /** The number of independent values from which the variance is known. */
  readonly freedom: number
  /** The uncertainty of the level and the growth, as multiples of `variance`. */
  readonly uncertainty: Uncertainty
}

interface Uncertainty {
  readonly level: number
  readonly perDay: number
  readonly covariance: number
}

/** Irregular growth in a day compared with the deviations from it, as variances. */
const ratios = [0.01, 0.03, 0.1, 0.3, 1, 3, 10, 30, 100, 1_000]

/**
 * Fits a local level model with drift (Harvey 1989) by maximum likelihood. Irregular growth is only assumed if this improves Akaike's
 * information criterion.
 */
export const growthOf = (levels: readonly Sample[]): Growth => {
  const steady = fit(levels, 0)
  const irregular = ratios
    .map((ratio) => fit(levels, ratio))
    .reduce((best, other) => (other.logLikelihood > best.logLikelihood ? other : best))
  if (irregular.logLikelihood - steady.logLikelihood <= 1) return steady.growth
  // Growth in a few steps a day has fewer independent values than levels.
  const days = Math.round((irregular.growth.at - (levels[0]?.at ?? 0)) / dayMs)
  return { ...irregular.growth, freedom: days - 2 }
}

/** One level a day is too little to tell noise from irregular growth, so the interval allows for both. */
export const fitDailyGrowth = (levels: readonly Sample[]): Growth => {
  const { growth } = fit(levels, Math.max(...ratios), 1)
  // If the daily changes are noise, the last level has half of their variance.
  return { ...growth, uncertainty: { ...growth.uncertainty, level: 1 / 2 } }
}

/** Before the first level, nothing is known. */
const unknown: Uncertainty = { level: 1e6, perDay: 1e6, covariance: 0 }

/** Follows the levels with a Kalman filter. */
const fit = (
  levels: readonly Sample[],
  ratio: number,
  periods = periodsPerDay,
): { readonly growth: Growth; readonly logLikelihood: number } => {
  const [first, last] = [levels[0], levels.at(-1)]
  if (first === undefined || last === undefined) throw new RangeError('There is no growth without levels.')
  const irregularity = ratio / (1 + ratio)
  const noise = 1 / (1 + ratio)
  let { at, value: level } = first
  let perDay = ((last.value - first.value) / (last.at - first.at)) * dayMs
  let uncertainty = unknown
  let squares = 0
  let logVariances = 0
  for (const next of levels) {
    const days = (next.at - at) / dayMs
    const covariance = uncertainty.covariance + days * uncertainty.perDay
    const before = uncertainty.level + days * (uncertainty.covariance + covariance) + days * irregularity
    const variance = before + noise
    const error = next.value - level - days * perDay
    at = next.at
    level = next.value - (noise / variance) * error
    perDay += (covariance / variance) * error
    uncertainty = {
      level: (before * noise) / variance,
      perDay: uncertainty.perDay - covariance ** 2 / variance,
      covariance: (covariance * noise) / variance,
    }
    squares += error ** 2 / variance
    logVariances += Math.log(variance)
  }
  const freedom = levels.length - 2
  // The daily pattern was estimated as well.
  const variance = squares / (freedom - periods + 1)
  return {
    growth: { at, level, perDay, irregularity, variance, freedom, uncertainty },
    // Without any deviation, the logarithm would be infinite.
    logLikelihood: -(logVariances + freedom * Math.log(squares + Number.MIN_VALUE)) / 2,
  }
}
