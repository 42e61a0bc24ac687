/**
 * The statistical test of `verify`, which docs/reference/verify.md describes.
 * @packageDocumentation
 */

/** How many of some calls have failed. */
export interface Share {
  readonly calls: number
  readonly failed: number
}

/** The test is repeated each second for each handler, so a single one must rarely be wrong. */
export const clearChance = 1e-4
/** Below this chance, a rise is not passed, although it is not clear yet. */
export const doubtfulChance = 0.05

/** With millions of calls, any drift is significant. So the odds of failing must rise by this factor, and the share by this much. */
const minOddsRatio = 1.5
const minRise = 0.01

/** Whether the share of failures has risen enough to matter, and too much to be explained by this chance. */
export const hasRisen = (before: Share, after: Share, chance: number): boolean =>
  after.failed / after.calls - before.failed / before.calls >= minRise &&
  after.failed * (before.calls - before.failed) >=
    minOddsRatio * before.failed * (after.calls - after.failed) &&
  pValueOf(before, after) < chance

/** Fisher's exact test, one-sided: the chance that at least as many of all failures fall on the later calls, if both fail equally often. */
export const pValueOf = (before: Share, after: Share): number => {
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
