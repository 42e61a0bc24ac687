import { thresholds } from './thresholds.ts'

/** How many of some calls have failed. */
export interface FailureCount {
  readonly calls: number
  readonly failed: number
}

/** A limit as a baseline that leaves no doubt. */
export const fixedShare = (share: number): FailureCount => ({
  calls: 100_000,
  failed: Math.round(100_000 * share),
})

/** Whether the share of failures has risen enough to matter, and too much to be explained by this chance. */
export const hasRisen = (
  before: FailureCount,
  after: FailureCount,
  chance: number,
  minRise: number = thresholds.releaseRise,
): boolean =>
  after.failed / after.calls - before.failed / before.calls >= minRise &&
  after.failed * (before.calls - before.failed) >=
    thresholds.minOddsRatio * before.failed * (after.calls - after.failed) &&
  pValueOf(before, after) < chance

/** The sum of these shares, in whole calls. */
export const totalOf = (all: readonly FailureCount[]): FailureCount => ({
  calls: Math.round(all.reduce((sum, { calls }) => sum + calls, 0)),
  failed: Math.round(all.reduce((sum, { failed }) => sum + failed, 0)),
})

/** Fisher's exact test, one-sided: the chance that at least as many of all failures fall on the later calls, if both fail equally often. */
export const pValueOf = (before: FailureCount, after: FailureCount): number => {
  const failed = before.failed + after.failed
  /** The chance of x + 1 later failures, divided by that of x. Binomial coefficients themselves would overflow. */
  const ratio = (x: number): number =>
    ((failed - x) * (after.calls - x)) / ((x + 1) * (before.calls - failed + x + 1))
  const likeliest = Math.floor(((after.calls + 1) * (failed + 1)) / (before.calls + after.calls + 2))
  let [all, tail] = [0, 0]
  const add = (x: number, weight: number): void => {
    all += weight
    if (x >= after.failed) tail += weight
  }
  for (let x = likeliest, weight = 1; weight > negligible; weight *= ratio(x++)) add(x, weight)
  for (let x = likeliest - 1, weight = 1 / ratio(x); weight > negligible; weight /= ratio(--x)) add(x, weight)
  return tail / all
}

const negligible = 1e-30
