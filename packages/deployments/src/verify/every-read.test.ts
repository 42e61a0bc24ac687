import { handlerOutages } from '@restate-preflight/core/host'
import type { Behavior, Call } from '@restate-preflight/engine/test/traffic'
import { randomWorkload } from '@restate-preflight/testkit/traffic'
import { uniformFloat64 } from 'pure-rand/distribution/uniformFloat64'
import { mersenne } from 'pure-rand/generator/mersenne'
import { expect, it } from 'vitest'
import { error, hang, retry } from '../../test/agreement/parts.ts'
import { readAt } from '../../test/releases.ts'

const generator = mersenne(Number(process.env['PROPERTY_SEED'] ?? 1))
const random = () => uniformFloat64(generator)
const oneOf = <T>(...all: readonly T[]): T => all[Math.floor(random() * all.length)]!
const long = { timeout: 400_000 }

const hasOutage = (calls: readonly Call[], now: number): boolean =>
  handlerOutages(readAt(calls, now)).some(({ hasLasted }) => hasLasted)

/** Thirty random times in this span. */
const readsIn = (from: number, to: number) =>
  Array.from({ length: 30 }, () => from + random() ** 2 * (to - from))

const blocked: readonly Behavior[] = [
  hang,
  retry,
  { ...hang, open: 'in-step' },
  { ...hang, open: 'paused' },
  { ...hang, open: 'behind-failure' },
]

/** A handler that works for 600 calls. `clearAt` is when 20 callers have waited four times as long as any caller before, and 15 s. */
const broken = (faults: readonly Behavior[]) => {
  for (;;) {
    const { name, calls } = randomWorkload(random, 1_800)
    const [first, second] = [oneOf(...faults), oneOf(...faults)]
    const faultOf = oneOf<(index: number) => Behavior>(
      () => first,
      () => oneOf(first, second),
      (index) => (index < 800 ? first : second),
    )
    const clearAt = calls[620]!.at + 4 * Math.max(...calls.slice(0, 620).map(({ takes }) => takes)) + 15
    if (clearAt < calls.at(-1)!.at)
      return {
        name: `${name}: ${JSON.stringify([first, second])}`,
        calls: calls.map((call, index) => (index < 600 ? call : { ...call, ...faultOf(index) })),
        clearAt,
      }
  }
}

const failuresOf = (times: number, trial: () => string | []) => Array.from({ length: times }).flatMap(trial)

it('reports an outage at every read while all calls fail or hang', long, () => {
  const missed = failuresOf(150, () => {
    const { name, calls, clearAt } = broken([...blocked, error])
    const passed = readsIn(clearAt, calls.at(-1)!.at).filter((now) => !hasOutage(calls, now))
    return passed.length === 0 ? [] : `${passed.length} reads: ${name}`
  })
  expect(missed).toEqual([])
})

it('lets no registration, move or open call end an outage', long, () => {
  const ended = failuresOf(100, () => {
    const { name, calls, clearAt } = broken(blocked)
    const moved = oneOf<Behavior>({}, { deployment: 'dp_2', shows: { resumed: oneOf('waiting', 'failed') } })
    const next = oneOf<Behavior | null>(null, ...blocked, { ...hang, open: 'waiting' })
    const shifted = calls.flatMap(({ at, ...call }) => {
      if (at < clearAt) return { ...call, at: at - clearAt, ...(call.open === 'retrying' && moved) }
      return next === null ? [] : { at: at - clearAt, ...next }
    })
    const passed = readsIn(0, 300).filter((now) => !hasOutage(shifted, now))
    return passed.length === 0 ? [] : `${passed.length} reads: ${name}, then ${JSON.stringify([moved, next])}`
  })
  expect(ended).toEqual([])
})

it('ends an outage once calls succeed again', long, () => {
  const lasting = failuresOf(150, () => {
    const { name, calls } = randomWorkload(random, 1_800)
    const fault = oneOf(...blocked, error)
    const healed = calls.map((call, index) => (index >= 600 && index < 700 ? { ...call, ...fault } : call))
    return hasOutage(healed, calls.at(-1)!.at) ? `${name}: ${JSON.stringify(fault)}` : []
  })
  expect(lasting).toEqual([])
})

it('raises an alarm for at most 1 of 100 healthy workloads', long, () => {
  const alarms = failuresOf(300, () => {
    const { name, calls } = randomWorkload(random, 1_200)
    return readsIn(calls[0]!.at, calls.at(-1)!.at).some((now) => hasOutage(calls, now)) ? name : []
  })
  console.log(`${alarms.length} of 300 healthy workloads raised an alarm`)
  expect(alarms.length, alarms.join('\n')).toBeLessThanOrEqual(3)
})
