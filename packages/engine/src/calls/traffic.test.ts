import { facts } from '@restate-preflight/core'
import { collectedAt, ofCluster, verdictsIn, withFacts } from '@restate-preflight/core/host'
import { failingCalls, invocations, openCalls } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { released } from '@restate-preflight/testkit/traffic'
import { type Call, calls, some } from '../../test/traffic.ts'
import { trafficOf } from './traffic.ts'

const snapshotOf = (...all: Call[][]) =>
  released({ calls: all, ageSeconds: 60 }).set(facts.invocations, invocations([])).build()
const traffic = (...all: Call[][]) => trafficOf(snapshotOf(...all))!
const retried = { open: 'retrying', takes: Infinity } as const

it('counts the calls of the window, and all open calls', () => {
  const [add] = traffic(
    calls(500, [-9_000, -3_000]),
    calls(2, [-9_000, -3_000], { open: 'waiting', takes: Infinity }),
    calls(100, [-500, -10], some(1, 5, { takes: 1 })),
    calls(7, [1, 10], { error: '[500] out of stock' }),
    calls(30, [10, 50], retried),
  ).handlers
  expect(add).toMatchObject({
    state: 'outage',
    calls: 139,
    failed: 37,
    open: 32,
    medianMs: 40,
    p90Ms: 1_000,
    perMinute: 9.13,
    isEstimate: false,
    errors: [
      { text: 'RT0007, cart is undefined', calls: 30, open: 30 },
      { text: '[500] out of stock', calls: 7, open: 0 },
    ],
  })
  expect(add?.series?.failed).toEqual([...Array<number>(14).fill(0), 37])
  expect(add?.series?.calls.reduce((a, b) => a + b)).toBe(137)
})

it('puts the worst first, and sums up each service', () => {
  const { handlers, services } = traffic(
    calls(900, [0, 50], { handler: 'busy' }),
    calls(1, [59, 60], { handler: 'first', takes: 9 }),
    calls(5, [0, 40], { ...retried, handler: 'broken' }),
  )
  expect(handlers.slice(0, 4).map(({ handler, state }) => `${handler} ${state}`)).toEqual([
    'broken outage',
    'first doubt',
    'busy fine',
    'add idle',
  ])
  expect(services).toMatchObject([{ service: 'Cart', state: 'outage', calls: 906, failed: 5, open: 6 }])
})

it('keeps the worst handlers in a short list, and still counts the others in their service', () => {
  const snapshot = snapshotOf(
    calls(900, [0, 50], { handler: 'busy' }),
    calls(5, [0, 40], { ...retried, handler: 'broken' }),
  )
  const all = trafficOf(snapshot)!
  expect(trafficOf(snapshot, { handlers: 1, services: 1 })).toEqual({
    ...all,
    handlers: all.handlers.slice(0, 1),
  })
  expect(all.services).toMatchObject([{ calls: 905, medianMs: 40 }])
})

it.for([
  ['a call that keeps failing', facts.failingCalls, [failingCalls({ oldestSeconds: 90 })], 'doubt'],
  ['a paused call', facts.failingCalls, [failingCalls({ status: 'paused', oldestSeconds: 1 })], 'doubt'],
  ['a deadlock', facts.deadlockedCalls, [{ ...failingCalls(), queued: 0 }], 'doubt'],
  [
    'a call on a removed deployment',
    facts.invocations,
    invocations([openCalls({ deployment: 'dp_0' })]),
    'doubt',
  ],
  ['a retry that has just begun', facts.failingCalls, [failingCalls({ oldestSeconds: 3 })], 'fine'],
] as const)('shows whether a busy handler works despite %s', ([, fact, value, state]) => {
  const cluster = released({ calls: [calls(900, [0, 50])] }).set(fact as never, value as never)
  expect(trafficOf(cluster.build())?.handlers.find(({ service }) => service === 'Cart')?.state).toBe(state)
})

it('counts calls that an earlier deployment has served since the release', () => {
  expect(traffic(calls(9, [1, 50], { deployment: 'dp_1' })).handlers[0]?.calls).toBe(9)
})

it('estimates the ended calls of a sample, and counts all open calls', () => {
  const sampled = released({ calls: [calls(90, [0, 50]), calls(10, [0, 50], retried)] })
    .change(facts.outcomes, ({ groups = [], ...rest }) => ({
      ...rest,
      sample: { calls: 90, retained: 900 },
      groups: groups.map((group) => (group.state === 'succeeded' ? { ...group, weight: 10 } : group)),
    }))
    .set(facts.invocations, invocations([openCalls({ status: 'backing-off', count: 103 })]))
    .set(facts.failingCalls, [failingCalls({ count: 103 })])
  expect(trafficOf(sampled.build())?.handlers[0]).toMatchObject({
    calls: 1_003,
    failed: 103,
    open: 103,
    isEstimate: true,
  })
})

it('judges the copies of a snapshot once, unless they have other limits', () => {
  const snapshot = snapshotOf(calls(20, [0, 60], retried))
  const off = collectedAt([{ service: null, handler: null, isOff: true }], snapshot.endedAt)
  const verdicts = verdictsIn(snapshot)
  expect(verdictsIn(withFacts(snapshot, ofCluster(facts.etcdLimit, collectedAt(1, snapshot.endedAt))))).toBe(
    verdicts,
  )
  const limited = verdictsIn(withFacts(snapshot, ofCluster(facts.outageLimits, off)))
  expect([verdicts, limited]).toMatchObject([[{ rule: 'many-retried' }], [{ rule: 'off' }]])
})
