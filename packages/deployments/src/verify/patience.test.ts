import { facts } from '@restate-preflight/core'
import { type Behavior, calls, some } from '@restate-preflight/engine/test/traffic'
import { type ClusterBuilder, invocations, memberReads, openCalls } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { error, hang, invalid, retry, wait } from '../../test/agreement/parts.ts'
import { old, released, verified, watched } from '../../test/releases.ts'

const busy = calls(1_500, [-150, 150], { handler: 'view' })
const steady = (how?: Parameters<typeof calls>[2]) => calls(150, [0, 150], how)
const workflow = { ...wait, takes: 15 }

it('passes a quick and busy service within 30 s, also with usual errors', async () => {
  const { exitCode, seconds } = await watched([calls(1_500, [-150, 150], some(1, 20, error))])
  expect(exitCode).toBe(0)
  expect(seconds).toBeLessThanOrEqual(30)
})

it.for([
  ['end as before', workflow, 0],
  ['never end', wait, 1],
  ['end in half of the cases', (index: number) => (index % 2 ? wait : workflow), 1],
] as const)('waits for workflows of 15 s that %s', async ([, how, exitCode]) => {
  expect(await watched([busy, old(100, workflow), steady(how)])).toMatchObject({ exitCode })
})

it('does not wait for workflows that take longer than the run', async () => {
  const long = { ...wait, takes: 300 }
  expect(await watched([calls(100, [-900, -400], long), steady(long)])).toMatchObject({
    exitCode: 0,
    seconds: 21,
  })
})

it('does not let a busy handler pass a slow one whose later calls hang', async () => {
  const slow = (index: number): Behavior => (index === 0 ? { takes: 10 } : hang)
  expect(await watched([busy, old(100, { takes: 10 }), calls(25, [0, 150], slow)])).toMatchObject({
    exitCode: 1,
  })
})

it.for([
  [80, {}, { exitCode: 0, seconds: 81 }],
  [80, retry, { exitCode: 1, seconds: 91 }],
  [300, retry, { exitCode: 0, seconds: 5 }],
] as const)('waits for a job that is due within the run: %d s, %o', async ([due, how, expected]) => {
  const change = (cluster: ClusterBuilder, now: number) =>
    cluster.set(
      facts.invocations,
      invocations(now < due ? [openCalls({ status: 'scheduled', lastDueInSeconds: due - now })] : []),
    )
  expect(await watched([busy, old(5), [{ at: due, ...how }]], { change })).toMatchObject(expected)
})

it.for([
  ['keeps failing', retry, 1],
  ['succeeds at its third attempt', { ...retry, takes: 1.5 }, 0],
] as const)('judges the only call of a handler that %s', async ([, how, exitCode]) => {
  const all = [old(3), calls(1, [0, 1], how), calls(2, [1, 2], { handler: 'view' })]
  expect(await watched(all, { minCalls: 3 })).toMatchObject({ exitCode })
})

it.for([
  [
    'the release',
    'Cart',
    0,
    { exitCode: 3, rule: 'harms-service', because: expect.stringContaining('Mail/send') },
  ],
  ['another service', 'Shop', 0, { exitCode: 0 }],
  ['the release, as before it', 'Cart', -100, { exitCode: 0 }],
] as const)('judges a service that refuses the calls of %s', async ([, caller, from, expected]) => {
  const mail = { service: 'Mail', handler: 'send', deployment: 'dp_1', shows: { caller } }
  const all = [
    old(200),
    steady(),
    calls(200, [-600, from], mail),
    calls(150, [from, 150], { ...mail, ...invalid }),
  ]
  const change = (cluster: ClusterBuilder) =>
    cluster.change(facts.services, (known) => [...known, { ...known[0]!, name: 'Mail', deployment: 'dp_1' }])
  expect(await watched(all, { change })).toMatchObject(expected)
})

it.for([
  ['one of three calls', 2, retry, 1],
  ['one of many calls, which may have a bad input', 150, retry, 3],
  ['a call whose journal does not fit', 150, { ...retry, code: 'RT0016' }, 1],
] as const)('judges %s, if it keeps failing', async ([, successes, how, exitCode]) => {
  const all = [old(30), calls(1, [0, 1], how), calls(successes, [0, successes])]
  expect(await watched(all, { minCalls: 3 })).toMatchObject({ exitCode })
})

it.for([
  ['throws', retry, { exitCode: 1 }],
  ['works', {}, { exitCode: 0, seconds: 37 }],
] as const)('waits for a handler that is called every 40 s, and %s', async ([, how, expected]) => {
  const reasons: string[] = []
  const all = [busy, calls(5, [-185, 15]), calls(3, [15, 135], how)]
  expect(await watched(all, { onProgress: ({ because }) => reasons.push(because) })).toMatchObject(expected)
  expect(reasons).toContain('Cart/add will probably be called soon')
})

it.for([
  ['every five minutes', calls(5, [-1_500, 0])],
  ['by two smoke tests', [...calls(3, [-200, -199]), ...calls(3, [-80, -79])]],
  ['until ten minutes ago', calls(20, [-800, -600])],
] as const)('neither waits for a handler nor warns if it was called %s', async ([, earlier]) => {
  const { exitCode, seconds, warnings } = await watched([busy, earlier])
  expect([exitCode, seconds, warnings]).toEqual([0, 5, undefined])
})

it.for([
  ['stop', old(600), [], ['Calls to Cart/add have stopped: 60 → 0 calls a minute.']],
  [
    'multiply',
    old(120),
    calls(600, [0, 30]),
    ['Calls to Cart/add have multiplied: 12 → 1200 calls a minute.'],
  ],
  ['double', old(600), calls(300, [0, 150]), undefined],
  [
    'come in bursts',
    [],
    [-190, -130, -70, -10, 50].flatMap((from) => calls(30, [from, from + 1])),
    undefined,
  ],
] as const)('passes, and compares the rates of calls that %s', async ([, before, after, expected]) => {
  const { exitCode, warnings } = await watched([busy, before, after])
  expect([exitCode, warnings?.map(({ message }) => message)]).toEqual([0, expected])
})

it('warns if the release no longer calls another service', async () => {
  const mail = old(600, { service: 'Mail', handler: 'send', shows: { caller: 'Cart' } })
  expect((await watched([old(600), steady(), mail])).warnings).toMatchObject([
    { service: 'Mail', change: 'stopped', perMinute: { before: 60, after: 0 } },
  ])
})

it.for([
  ['as before', 1, 0],
  ['six times as often', 6, 3],
] as const)('judges calls that outlast the run %s', async ([, long, exitCode]) => {
  const mix = (share: number) => (index: number) => ({
    ...wait,
    takes: index % 20 < share ? 56 : index % 2 ? 2 : 20,
  })
  const all = [calls(20, [-100, -99], mix(1)), calls(20, [0, 1], mix(long))]
  expect(await watched(all, { forMs: 40_000 })).toMatchObject({ exitCode })
})

it.for([
  [6, 0],
  [30, 1],
] as const)(
  'compares 6 with %i refusals of 60 workflows, of which the others reach their wait later',
  async ([refused, exitCode]) => {
    const batch = (count: number, from: number) => {
      const waiting: Behavior = { ...wait, shows: { changed: [7 - from, 6 - from] } }
      return calls(60, [from, from + 1], (index) => ((index * count) % 60 < count ? invalid : waiting))
    }
    expect(await watched([batch(6, -100), batch(refused, 0)], { from: 10, forMs: 0 })).toMatchObject({
      exitCode,
    })
  },
)

it.for([
  ['late calls', { takes: 8 }, 700, { exitCode: 3, because: expect.stringMatching(/are late, but .*n1/) }],
  ['late calls', { takes: 8 }, 2, { exitCode: 1 }],
  ['errors', error, 700, { exitCode: 1 }],
] as const)('judges %s (%o) while a node syncs its disk in %d ms', async ([, how, ms, expected]) => {
  const snapshot = released({ calls: [old(600), steady(how)] })
    .set(facts.memberReads, memberReads({ fsyncMs: { N1: ms } }))
    .build()
  const source = { live: false, collect: async () => snapshot }
  expect(await verified([], { source, forMs: 0 })).toMatchObject(expected)
})
