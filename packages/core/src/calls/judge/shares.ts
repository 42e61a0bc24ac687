/** How many of some calls have failed. */
export interface Share {
  readonly calls: number
  readonly failed: number
}

/** The test is repeated with each read and for each handler, so a single test must rarely be wrong. */
export const clearChance = 1e-4
/** Below this chance, a rise is not passed, although it is not clear yet. */
export const doubtfulChance = 0.05

/** With millions of calls, any drift is significant. So the odds of failing must rise by this factor. */
const minOddsRatio = 1.5

/** Whether the share of failures has risen enough to matter, and too much to be explained by this chance. */
export const hasRisen = (before: Share, after: Share, chance: number, minRise = 0.01): boolean =>
  after.failed / after.calls - before.failed / before.calls >= minRise &&
  after.failed * (before.calls - before.failed) >=
    minOddsRatio * before.failed * (after.calls - after.failed) &&
  pValueOf(before, after) < chance

/** The sum of these shares, in whole calls. */
export const totalOf = (all: readonly Share[]): Share => ({
  calls: Math.round(all.reduce((sum, { calls }) => sum + calls, 0)),
  failed: Math.round(all.reduce((sum, { failed }) => sum + failed, 0)),
})

/** The periods that are not clearly worse than the best one. A short period proves little, so a few failures are added to each. */
export const finePeriods = <T extends Share>(all: readonly T[]): readonly T[] => {
  const atWorst = ({ calls, failed }: Share): number => (failed + 3) / (calls + 3)
  const [best] = all.toSorted((a, b) => atWorst(a) - atWorst(b))
  return all.filter((period) => !hasRisen(best ?? period, period, 1e-3))
}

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
