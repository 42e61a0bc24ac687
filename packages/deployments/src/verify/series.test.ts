import { handlerDoubts, handlerOutages } from '@restate-preflight/core/host'
import { type Behavior, type Call, calls } from '@restate-preflight/engine/test/traffic'
import { uniformFloat64 } from 'pure-rand/distribution/uniformFloat64'
import { mersenne } from 'pure-rand/generator/mersenne'
import { expect, it } from 'vitest'
import { ofKind, readAt, released, verified, watched } from '../../test/releases.ts'

const generator = mersenne(Number(process.env['PROPERTY_SEED'] ?? 1))
const random = () => uniformFloat64(generator)
const oneOf = <T>(...all: readonly T[]): T => all[Math.floor(random() * all.length)]!

const error = { error: '[500] out of stock' }
const slow = { takes: 8 }
const faults: readonly Behavior[] = [error, slow, { takes: Infinity }, { takes: Infinity, open: 'retrying' }]

/** Calls that arrive at random, long after the registration. Each phase has a number of calls, and a share of them with its fault. */
const seriesOf = (
  ...phases: readonly (readonly [count: number, share: number, fault: Behavior])[]
): readonly Call[] => {
  const perSecond = oneOf(1 / 15, 0.5, 2, 20)
  let time = 7_200
  return phases.flatMap(([count, share, fault]) =>
    Array.from({ length: count }, () => ({
      at: (time -= Math.log(1 - random()) / perSecond),
      ...(random() < share && fault),
    })),
  )
}

const hasAlarm = (series: readonly Call[], now: number): boolean =>
  handlerOutages(readAt(series, now)).some(({ hasLasted }) => hasLasted)

/** Reads after each 20 calls, from this call on. */
const everAlarms = (series: readonly Call[], from: number, to = series.length): boolean =>
  series.slice(from, to).some((call, index) => index % 20 === 19 && hasAlarm(series, call.at))

const countOf = (times: number, holds: () => boolean): number =>
  Array.from({ length: times }).filter(holds).length

it.each([0.2, 0.35, 0.6, 1])(
  'catches 95 of 100 rises to a share of %d within 100 calls',
  { timeout: 400_000 },
  (share) => {
    const caught = countOf(200, () => {
      const fault = oneOf(...faults)
      const series = seriesOf(
        [300, oneOf(0, 0.01), error],
        [oneOf(0, 100), 0.8, oneOf<Behavior>(error, slow)],
        [300, 0.01, error],
        [400, share, fault],
      )
      const onset = series.length - 400
      // An outage counts after 10 s, in which a busy handler gets more than 100 calls.
      return (
        everAlarms(series, onset, onset + 100) ||
        hasAlarm(series, Math.max(series[onset + 99]!.at, series[onset]!.at + 12))
      )
    })
    console.log(`caught ${caught} of 200 rises to ${share}`)
    expect(caught).toBeGreaterThanOrEqual(190)
  },
)

it('raises an alarm for at most 1 of 1,000 steady series', { timeout: 400_000 }, () => {
  const habit = () => oneOf<Behavior>(error, slow, { error: '[404] unknown' })
  const alarms = countOf(1_000, () => everAlarms(seriesOf([400, oneOf(0.01, 0.05, 0.2, 0.33), habit()]), 100))
  console.log(`${alarms} of 1,000 steady series raised an alarm`)
  expect(alarms).toBeLessThanOrEqual(1)
})

it(
  'raises an alarm for at most 1 of 1,000 series, 100 calls after their recovery',
  { timeout: 400_000 },
  () => {
    const alarms = countOf(1_000, () => {
      const usual = oneOf(0, 0.01)
      return everAlarms(
        seriesOf([200, usual, error], [100, oneOf(0.2, 0.5, 1), oneOf(...faults)], [200, usual, error]),
        380,
      )
    })
    console.log(`${alarms} of 1,000 recovered series raised an alarm`)
    expect(alarms).toBeLessThanOrEqual(1)
  },
)

it('fails at most 1 of 1,000 releases of unchanged code', { timeout: 400_000 }, async () => {
  let failed = 0
  for (let release = 0; release < 5_000; release++) {
    const [earlier, share] = [oneOf(100, 300, 1_500), oneOf(0.2, 0.33)]
    const series = calls(earlier + 300, [-earlier / 5, 60], () => (random() < share ? error : {}))
    let result = 'inconclusive'
    for (let ageSeconds = 2; ageSeconds <= 60 && result === 'inconclusive'; ageSeconds += 2)
      ({ result } = await verified([released({ calls: [series], ageSeconds })], { forMs: 0 }))
    failed += Number(result === 'failed')
  }
  console.log(`${failed} of 5,000 releases of unchanged code failed`)
  expect(failed).toBeLessThanOrEqual(5)
})

it('raises an alarm for at most 1 of 1,000 series with steady slow errors', { timeout: 400_000 }, () => {
  const habit = () => ({ error: oneOf(error.error, '[404] unknown'), takes: oneOf(4, 8, 30) })
  const alarms = countOf(1_000, () => everAlarms(seriesOf([400, oneOf(0.01, 0.05, 0.2, 0.33), habit()]), 100))
  console.log(`${alarms} of 1,000 series with steady slow errors raised an alarm`)
  expect(alarms).toBeLessThanOrEqual(1)
})

it('catches 95 of 100 rises of slow errors within 100 calls', { timeout: 400_000 }, () => {
  const caught = countOf(200, () => {
    const fault = { ...error, ...slow }
    const series = seriesOf([600, oneOf(0, 0.01), fault], [400, oneOf(0.2, 0.35, 0.6, 1), fault])
    return everAlarms(series, 600, 700) || hasAlarm(series, Math.max(series[699]!.at, series[600]!.at + 12))
  })
  console.log(`caught ${caught} of 200 rises of slow errors`)
  expect(caught).toBeGreaterThanOrEqual(190)
})

it(
  'passes at most 1 of 100 releases in which a usual error rises from 5% to 25%',
  { timeout: 400_000 },
  async () => {
    let passed = 0
    for (let release = 0; release < 400; release++) {
      const series = calls(840, [-300, 120], (index) => (random() < (index < 600 ? 0.05 : 0.25) ? error : {}))
      passed += Number((await watched([series])).result === 'passed')
    }
    console.log(`${passed} of 400 releases with five times the errors passed`)
    expect(passed).toBeLessThanOrEqual(4)
  },
)

const approval: Behavior = { open: 'waiting', shows: { position: { kind: 'signal', name: 'approval' } } }

/** A young workflow whose calls wait for an approval or end at once. After the release, a share of them waits for ever. */
const ordersOf = (share: number, lostShare = 0): readonly Call[] => {
  const [earlier, perSecond] = [oneOf(60, 150, 600), oneOf(0.5, 2, 4)]
  const waitSeconds = oneOf(Infinity, 40, 600)
  return calls(earlier + 200 * perSecond, [-earlier / perSecond, 200], (index) => {
    if (index >= earlier && random() < lostShare) return { ...approval, takes: Infinity }
    return random() < share ? { ...approval, takes: waitSeconds } : { takes: 0.3 }
  })
}

const verifyOrders = async (times: number, createOrders: () => readonly Call[]) => {
  const results = { passed: 0, failed: 0, inconclusive: 0 }
  for (let release = 0; release < times; release++)
    results[(await watched([createOrders()], { change: ofKind('workflow') })).result]++
  return results
}

it(
  'passes 95 of 100 unchanged releases whose calls may wait, and fails none',
  { timeout: 400_000 },
  async () => {
    const { passed, failed } = await verifyOrders(300, () => ordersOf(oneOf(0.1, 0.2, 0.5)))
    console.log(`${passed} of 300 unchanged releases with waits passed, and ${failed} failed`)
    expect([passed >= 285, failed]).toEqual([true, 0])
  },
)

it('passes no release in which all calls wait instead of some', { timeout: 400_000 }, async () => {
  const { passed } = await verifyOrders(100, () => ordersOf(oneOf(0.1, 0.2, 0.5), 1))
  console.log(`${passed} of 100 releases with lost signals passed`)
  expect(passed).toBe(0)
})

it('has a finding for at most 1 of 100 workflows with a steady share of waits', { timeout: 400_000 }, () => {
  const hasFinding = (series: readonly Call[], ageSeconds: number): boolean => {
    const snapshot = ofKind('workflow')(released({ calls: [series], ageSeconds })).build()
    return handlerOutages(snapshot).length + handlerDoubts(snapshot).length > 0
  }
  const found = countOf(1_000, () => hasFinding(ordersOf(oneOf(0.1, 0.2, 0.5)), oneOf(30, 90, 190)))
  console.log(`${found} of 1,000 workflows with a steady share of waits had a finding`)
  expect(found).toBeLessThanOrEqual(10)
})
