/**
 * Forecasts simulated series whose growth is known, and counts how often the 80 % interval contains the time at which the limit is
 * reached. `npm run bench -- forecasts`; exit code 1 if this is not the case for 75 to 85 % of the forecasts, or for 70 % of those
 * from one run a day, or if a flat series would get a finding.
 */
import { forecast, type Sample } from '@restate-preflight/history'
import { uniformFloat64 } from 'pure-rand/distribution/uniformFloat64'
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus'

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 1_000)

const hourMs = 3_600_000
const dayMs = 24 * hourMs

/** What is added to steady growth and noise. Sizes are multiples of the noise. */
interface Disturbance {
  /** Amplitude of a daily pattern. */
  readonly daily?: number
  /** Sudden changes in a week, of 5 to 25 each. */
  readonly steps?: number
  /** Increases in a week that end after 3 to 12 hours, of 10 to 30 each. */
  readonly peaks?: number
  /** Share of samples whose noise is 20 times as large. */
  readonly outliers?: number
  /** Random growth in an hour, as on a disk with irregular writes. */
  readonly irregular?: number
  /** Growth only in steps, of which there are so many in a day, like the schema registry with each deployment. */
  readonly jumps?: number
  /** Whether there is a sudden change of 5 to 25 before the limit is reached. */
  readonly surprise?: boolean
}

/** The interval must be correct for these. */
const predictable: Readonly<Record<string, Disturbance>> = {
  'steady growth': {},
  'daily pattern': { daily: 4 },
  'sudden changes': { steps: 1 },
  'temporary peaks': { peaks: 2 },
  outliers: { outliers: 0.04 },
  'pattern, changes and outliers': { daily: 2, steps: 1, outliers: 0.04 },
  'growth in steps': { jumps: 1 },
  'irregular growth': { irregular: 0.3 },
}

/** Nothing in the samples announces these. */
const unpredictable: Readonly<Record<string, Disturbance>> = {
  'sudden change in the future': { surprise: true },
}

interface Series {
  readonly samples: readonly Sample[]
  readonly limit: number
  /** The first time at which the level, without noise and daily pattern, reaches the limit. */
  readonly reachedAt: number
}

const normalFrom = (random: () => number): number =>
  Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random())

/** One to three weeks in which the growth is 1 to 100 times the noise. The limit is 0.2 to 1.2 times this period away. */
const simulate = (disturbance: Disturbance, random: () => number, isDaily: boolean): Series => {
  const { daily = 0, steps = 0, peaks = 0, outliers = 0, irregular = 0, jumps = 0 } = disturbance
  const normal = () => normalFrom(random)
  const days = 7 + 14 * random()
  const intervalMs = random() < 0.5 ? hourMs / 4 : hourMs
  const intervalDays = intervalMs / dayMs
  const perDay = 100 ** random() / days
  const phase = random()
  const aWeek = <T>(count: number, create: () => T): readonly T[] =>
    Array.from({ length: Math.round((count * days) / 7) }, create)
  const stepSize = () => (random() < 0.5 ? -1 : 1) * (5 + 20 * random())
  const changes = [
    ...aWeek(steps, () => ({ from: random() * days, until: Infinity, by: stepSize() })),
    ...aWeek(peaks, () => {
      const from = random() * days
      return { from, until: from + (3 + 9 * random()) / 24, by: 10 + 20 * random() }
    }),
  ]
  const changesAt = (day: number) =>
    changes.reduce((total, { from, until, by }) => total + (from <= day && day < until ? by : 0), 0)
  const growth = () => {
    const steady = jumps === 0 ? perDay * intervalDays : 0
    const sudden = random() < jumps * intervalDays ? perDay / jumps : 0
    return steady + sudden + irregular * normal() * Math.sqrt(intervalMs / hourMs)
  }
  const samples: Sample[] = []
  let level = 0
  let at = 0
  for (; at <= days * dayMs; at += intervalMs) {
    const day = at / dayMs
    const noise = normal() * (random() < outliers ? 20 : 1)
    const pattern = daily * Math.sin(2 * Math.PI * (day + phase))
    samples.push({ at, value: level + changesAt(day) + pattern + noise })
    level += growth()
  }
  const remaining = perDay * days * (0.2 + random())
  const limit = level + remaining
  if (disturbance.surprise === true) level += stepSize()
  const end = 20 * days * dayMs
  while (level < limit && at < end) {
    level += growth()
    at += intervalMs
  }
  const kept = samples.filter((sample) => !isDaily || ((samples.at(-1)?.at ?? 0) - sample.at) % dayMs === 0)
  return {
    samples: kept,
    limit: limit + changesAt(Number.MAX_VALUE),
    reachedAt: level < limit ? Infinity : at,
  }
}

/** Whether the interval contains the truth; null if there is not enough data for a forecast. */
const isCovered = ({ samples, limit, reachedAt }: Series): boolean | null => {
  const found = forecast(samples, limit)
  if (found === null) return null
  const { limitReached } = found
  if (limitReached === null) return reachedAt === Infinity
  return limitReached.earliest <= reachedAt && reachedAt <= (limitReached.latest ?? Infinity)
}

/** Prints the coverage, and returns it in percent. */
const measure = (name: string, disturbance: Disturbance, isDaily = false): number => {
  const generator = xoroshiro128plus(1)
  const random = () => uniformFloat64(generator)
  const results = Array.from({ length: rounds }, () => isCovered(simulate(disturbance, random, isDaily)))
  const forecasts = results.filter((result) => result !== null)
  const percent = (100 * forecasts.filter(Boolean).length) / forecasts.length
  console.log(
    `${name.padEnd(30)} ${percent.toFixed(0)} % of ${forecasts.length} forecasts; not enough data: ${rounds - forecasts.length}`,
  )
  return percent
}

/** Flat series of 6 to 14 daily runs, 20 to 100 times their noise below the limit, that `health/limits-are-distant` would report. */
const countFalseFindings = (): number => {
  const generator = xoroshiro128plus(1)
  const random = () => uniformFloat64(generator)
  return Array.from({ length: rounds }, (_, round) => 6 + (round % 9)).filter((length) => {
    const samples = Array.from({ length }, (_, day) => ({ at: day * dayMs, value: normalFrom(random) }))
    const reached = forecast(samples, 20 + 80 * random())?.limitReached
    return reached?.latest != null && reached.at < (length + 14) * dayMs
  }).length
}

console.log('Goal: 75 to 85 %')
for (const [name, disturbance] of Object.entries(predictable)) {
  const percent = measure(name, disturbance)
  if (percent < 75 || percent > 85) process.exitCode = 1
}
console.log('\nOne run a day. Goal: at least 70 %, and no finding for a flat series')
for (const [name, disturbance] of Object.entries(predictable))
  if (!(measure(name, disturbance, true) >= 70)) process.exitCode = 1
const falseFindings = countFalseFindings()
console.log(`${'flat'.padEnd(30)} ${falseFindings} findings in ${rounds} series`)
if (falseFindings > 0) process.exitCode = 1
console.log('\nNot predictable:')
for (const [name, disturbance] of Object.entries(unpredictable)) measure(name, disturbance)
