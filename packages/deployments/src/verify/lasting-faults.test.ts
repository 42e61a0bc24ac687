import { handlerOutages } from '@restate-preflight/core/host'
import { howOutageEnded } from '@restate-preflight/engine'
import { trafficOf } from '@restate-preflight/engine/parts'
import type { Behavior, Call } from '@restate-preflight/engine/test/traffic'
import { uniformFloat64 } from 'pure-rand/distribution/uniformFloat64'
import { mersenne } from 'pure-rand/generator/mersenne'
import { expect, it } from 'vitest'
import { error, invalid } from '../../test/agreement/parts.ts'
import { readAt } from '../../test/releases.ts'

const generator = mersenne(Number(process.env['PROPERTY_SEED'] ?? 1))
const random = () => uniformFloat64(generator)
const hour = 3_600
const long = { timeout: 120_000 }

/** A call of 1 s about every 5 s, with a fault in a share of them. */
const traffic = (from: number, to: number, share = 0, fault: Behavior = {}): Call[] => {
  const all: Call[] = []
  for (let at = from; at < to; at -= 5 * Math.log(1 - random()))
    all.push({ at, takes: 1, ...(random() < share && fault) })
  return all
}

/** What each read says, as `serve` follows an outage. Restate retains calls for 24 hours. */
const follow = (calls: readonly Call[], hours: readonly number[]): readonly string[] => {
  let last: Parameters<typeof howOutageEnded>[0] | undefined
  return hours.map((time) => {
    const snapshot = readAt(calls, time * hour)
    const [outage] = handlerOutages(snapshot)
    last = outage ?? last
    if (last === undefined) return 'quiet'
    return outage
      ? 'outage'
      : howOutageEnded(last, { cluster: { services: { traffic: trafficOf(snapshot) } } })
  })
}

const firstDay = [0.5, 0.95, 1.02, 1.5, 2, 3, 5, 8, 12, 16, 20, 23]
const secondDay = [23.9, 24.1, 25, 30]
const errors = [
  [0.05, error],
  [0.08, error],
  [0.33, error],
  [0.3, invalid],
] as const
const slow = [1, { takes: 8 }] as const

it.for(errors)(
  'keeps the outage of a release in which %d of the calls end with %o',
  long,
  ([share, fault]) => {
    for (let series = 0; series < 3; series++) {
      const calls = [...traffic(-2 * hour, 0), ...traffic(0, 30 * hour, share, fault)]
      const reads = follow(calls, [...firstDay, ...secondDay])
      expect(reads.slice(0, firstDay.length)).toEqual(firstDay.map(() => 'outage'))
      expect(reads).not.toContain('recovered')
      expect(reads.at(-1)).toBe('became-usual')
    }
  },
)

it('keeps the outage of a release whose share of errors varies with the time of day', long, () => {
  const phases = [0.3, 0.15, 0.4].flatMap((share, index) =>
    traffic(8 * index * hour, 8 * (index + 1) * hour, share, invalid),
  )
  expect(follow([...traffic(-2 * hour, 0), ...phases], firstDay)).toEqual(firstDay.map(() => 'outage'))
})

it('says that a slowdown has become usual', long, () => {
  const reads = follow([...traffic(-hour, 0), ...traffic(0, 30 * hour, ...slow)], [...firstDay, ...secondDay])
  expect([...new Set(reads)]).toEqual(['outage', 'became-usual'])
})

it.for([...errors, slow])('sees the recovery after %d of the calls had %o', long, ([share, fault]) => {
  const calls = [
    ...traffic(-2 * hour, 0),
    ...traffic(0, 0.5 * hour, share, fault),
    ...traffic(0.5 * hour, 30 * hour),
  ]
  const [first, ...later] = follow(calls, [...firstDay, ...secondDay])
  expect([first, ...new Set(later)]).toEqual(['outage', 'recovered'])
})

it('does not take the end of the traffic for a recovery', () => {
  const calls = [...traffic(-hour, 0), ...traffic(0, hour, 1, error)]
  expect(follow(calls, [1, 2, 30])).toEqual(['outage', 'not-seen', 'not-seen'])
})

it.for(errors)(
  'stays quiet if %d of the calls ended with %o before the release too',
  long,
  ([share, fault]) => {
    const reads = follow(traffic(-2 * hour, 30 * hour, share, fault), [...firstDay, ...secondDay])
    expect([...new Set(reads)]).toEqual(['quiet'])
  },
)
