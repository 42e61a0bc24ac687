import type { Ages, CallGroup } from '../../model/index.ts'
import { type FailureCount, totalOf } from './shares.ts'
import { thresholds } from './thresholds.ts'

/** The calls of one moment, or of a time in which their order is not known. Its counts can be fractions. */
export interface Slice {
  readonly ageSeconds: number
  readonly parts: readonly Part[]
}

/** Some calls of a group. */
interface Part {
  readonly group: CallGroup
  readonly count: number
}

/** A slice whose calls are counted as good or bad. */
export interface CountedSlice extends Slice, FailureCount {}

/** The calls in the order of time, oldest first. Those between the first and the last call of a group are spread evenly. */
export const orderCalls = (
  groups: readonly CallGroup[],
  by: 'started' | 'changed' | ((group: CallGroup) => Ages),
): readonly Slice[] => {
  const agesOf = typeof by === 'function' ? by : (group: CallGroup) => group[by]
  const ages = [...new Set(groups.flatMap(agesOf))].sort((a, b) => b - a)
  // Each age has a slice, and so has the time between it and the next one.
  const slices: { readonly ageSeconds: number; readonly parts: Part[] }[] = []
  const places = new Map(ages.map((age, index) => [age, 2 * index]))
  const add = (place: number, ageSeconds: number, group: CallGroup, count: number): void => {
    if (count > 0) (slices[place] ??= { ageSeconds, parts: [] }).parts.push({ group, count })
  }
  for (const group of groups) {
    const [oldest, newest] = agesOf(group)
    let place = places.get(oldest) ?? 0
    if (oldest <= newest || group.count < 2) {
      add(place, oldest, group, group.count)
      continue
    }
    add(place, oldest, group, 1)
    for (let from = oldest; from > newest; place += 2) {
      const to = ages[place / 2 + 1] ?? newest
      add(place + 1, (from + to) / 2, group, ((group.count - 2) * (from - to)) / (oldest - newest))
      from = to
    }
    add(place, newest, group, 1)
  }
  return slices.filter(Boolean)
}

/** Whether these calls have not ended. */
export const isOpen = ({ state }: CallGroup): boolean => state !== 'succeeded' && state !== 'failed'

/** Whether these calls have ended with a result, however late. */
export const hasSucceeded = ({ state }: CallGroup): boolean => state === 'succeeded'

/** The number of calls in these groups. */
export const countOf = (groups: readonly { readonly count: number }[]): number =>
  groups.reduce((sum, { count }) => sum + count, 0)

/** How many of these calls have at least this age. */
export const countOlder = (
  groups: readonly CallGroup[],
  by: 'started' | 'changed',
  seconds: number,
): number =>
  groups.reduce((sum, { count, [by]: [oldest, newest] }) => {
    if (oldest < seconds) return sum
    return (
      sum +
      (newest >= seconds ? count : 1 + Math.floor(((count - 1) * (oldest - seconds)) / (oldest - newest)))
    )
  }, 0)

/** Counts the calls of each slice, and the bad ones among them. */
export const counting = (
  series: readonly Slice[],
  isBad: (group: CallGroup) => boolean,
): readonly CountedSlice[] =>
  series.map(({ ageSeconds, parts }) => ({
    ageSeconds,
    parts,
    calls: countOf(parts),
    failed: countOf(parts.filter(({ group }) => isBad(group))),
  }))

/** The groups with calls in these slices, in their order. */
export const groupsIn = (slices: readonly Slice[]): readonly CallGroup[] => [
  ...new Set(slices.flatMap(({ parts }) => parts.map(({ group }) => group))),
]

/** A time in which the share of bad calls was steady. */
export interface SteadyPeriod extends FailureCount {
  readonly slices: readonly CountedSlice[]
}

/** These slices as one period. */
export const periodOf = (slices: readonly CountedSlice[]): SteadyPeriod => ({ slices, ...totalOf(slices) })

/** The shares that a period can have, with the cost of a bad and of a good call. */
const levels = [0.0005, 0.01, 0.03, 0.06, 0.12, 0.2, 0.3, 0.4, 0.5, 0.65, 0.8, 0.9, 0.97, 0.9995].map(
  (share) => ({ bad: -Math.log(share), good: -Math.log(1 - share) }),
)

/** Divides a series into the periods that explain it best, with the Viterbi algorithm. */
export const divideIntoPeriods = (
  series: readonly CountedSlice[],
  time: 'past' | 'present',
): readonly SteadyPeriod[] => {
  if (series.length === 0) return []
  if (series.every(({ failed }) => failed === 0)) return [periodOf(series)]
  const costOfChange = Math.log(thresholds[`${time}Odds`])
  let paths = levels.map((level) => ({ level, cost: 0, starts: [0] }))
  const cheapest = () => paths.reduce((best, path) => (path.cost < best.cost ? path : best))
  for (const [index, { calls, failed }] of series.entries()) {
    const best = cheapest()
    const change = { cost: best.cost + costOfChange, starts: [...best.starts, index] }
    paths = paths.map((path) => {
      const { level } = path
      const { cost, starts } = change.cost < path.cost ? change : path
      return { level, starts, cost: cost + failed * level.bad + (calls - failed) * level.good }
    })
  }
  const { starts } = cheapest()
  return starts.map((start, index) => periodOf(series.slice(start, starts[index + 1])))
}

/** The duration within which this share of the calls has ended; infinite if too many are open. */
export const quantileSeconds = (groups: readonly CallGroup[], share: number): number =>
  quantileOfParts(
    groups.map((group) => ({ group, count: group.count })),
    share,
  )

/** `quantileSeconds` for the calls of slices. */
export const quantileOfParts = (parts: Slice['parts'], share: number): number => {
  let left = share * countOf(parts)
  const sorted = parts.filter(({ group }) => !isOpen(group)).sort((a, b) => a.group.seconds - b.group.seconds)
  return sorted.find(({ count }) => (left -= count) < 1e-6)?.group.seconds ?? Infinity
}
