import type { Call } from './groups.ts'

/** The calls of a handler, in the order of their starts. */
export interface Workload {
  readonly name: string
  readonly calls: readonly (Call & { readonly takes: number })[]
}

type Random = () => number

const logNormal = (random: Random, sigma: number): number =>
  Math.exp(sigma * Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random()))

/** The factor by which a call differs from the usual duration. */
const spreads: Readonly<Record<string, (random: Random) => number>> = {
  even: (random) => logNormal(random, 0.1),
  varied: (random) => logNormal(random, 0.5),
  'heavy tail': (random) => logNormal(random, 1.2),
  'two modes': (random) => (random() < 0.15 ? 20 : 1) * logNormal(random, 0.2),
}

/** The factor by which the rate differs from the usual one, by the number of the call. */
const rhythms: Readonly<Record<string, (index: number) => number>> = {
  steady: () => 1,
  bursts: (index) => (index % 60 < 30 ? 0.55 : 10),
  'day and night': (index) => (index % 400 < 40 ? 0.2 : 1.8),
}

/** Healthy calls with a random duration, spread, rate and share of errors. They begin two hours after the registration. */
export const randomWorkload = (random: Random, count: number): Workload => {
  const pick = <T>(all: readonly T[]): T => all[Math.floor(random() * all.length)] as T
  const seconds = pick([0.01, 0.04, 0.1, 0.3, 1, 2.2, 5, 15, 120])
  const [[spread, factor], [rhythm, pace]] = [pick(Object.entries(spreads)), pick(Object.entries(rhythms))]
  // With more calls at a time, the series would be over before its slow calls have ended.
  const perSecond = pick([1 / 30, 0.2, 2, 20].filter((rate) => rate * seconds <= 10))
  const failing = pick([0, 0, 0.01, 0.05])
  let time = 7_200
  return {
    name: `${seconds} s, ${spread}, ${Math.round(60 * perSecond)} a minute, ${rhythm}, ${100 * failing}% errors`,
    calls: Array.from({ length: count }, (_, index) => ({
      at: (time -= Math.log(1 - random()) / (perSecond * pace(index))),
      takes: seconds * factor(random),
      ...(random() < failing && { error: '[500] error' }),
    })),
  }
}
