import { mean, median } from 'simple-statistics'
import type { Sample } from '../store/history.ts'
import { mediansPer } from './medians.ts'

/** Periods in a window. */
const periods = 24
/** Periods that must be known on both sides of a change. */
const minPeriods = 6
/** How far a change must be from the usual ones, in mean deviations. With a lower limit, growth in small steps would be sudden as well. */
const unusual = 5
/** Rises are similar if one is at most this many times the other. */
const similarRises = 4

/**
 * The times at which the level of the samples changed suddenly. Each value is compared with the one `windowMs` earlier, so a pattern that
 * repeats in this time has no effect, and steady growth affects all values equally.
 */
export const changePoints = (samples: readonly Sample[], windowMs: number): readonly number[] => {
  const start = samples[0]?.at ?? 0
  const periodMs = windowMs / periods
  const levels = mediansPer(periodMs, samples)
  const changes = [...levels].flatMap(([number, { at }]) => {
    const across: number[] = []
    // The periods are numbered from the end.
    for (let later = number; later >= number - periods; later--) {
      const level = levels.get(later)
      const before = levels.get(later + periods)
      if (level && before && level.at < at + windowMs) across.push(level.value - before.value)
    }
    return across.length < minPeriods || at < start + minPeriods * periodMs ? [] : [{ at, by: mean(across) }]
  })
  return changes.length === 0 ? [] : sudden(changes, windowMs)
}

/** The same for levels that are a day or more apart: the times of the first levels after such changes. */
export const changePointsOfDays = (levels: readonly Sample[]): readonly number[] => {
  const changes = levels.flatMap(({ at, value }, index) => {
    const before = levels[index - 1]
    return before === undefined ? [] : { at, by: (value - before.value) / (at - before.at) }
  })
  if (changes.length === 0) return []
  // A rise among similar ones is growth in steps.
  const isStep = ({ by }: TimedEvent): boolean =>
    by > 0 && changes.filter((other) => other.by > by / similarRises).length > 1
  return sudden(changes, 0).filter((at) => !changes.some((change) => change.at === at && isStep(change)))
}

interface TimedEvent {
  readonly at: number
  readonly by: number
}

/** The largest unusual changes, at least `distanceMs` apart. */
const sudden = (changes: readonly TimedEvent[], distanceMs: number): readonly number[] => {
  const increases = changes.map(({ by }) => by)
  const usual = median(increases)
  const limit = unusual * mean(increases.map((by) => Math.abs(by - usual)))
  const found: number[] = []
  for (const { at, by } of changes.toSorted((a, b) => Math.abs(b.by - usual) - Math.abs(a.by - usual)))
    if (Math.abs(by - usual) > limit && found.every((other) => Math.abs(other - at) >= distanceMs))
      found.push(at)
  return found.toSorted((a, b) => a - b)
}
