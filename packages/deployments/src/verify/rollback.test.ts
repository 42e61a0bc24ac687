import { facts } from '@restate-preflight/core'
import type { Deployment } from '@restate-preflight/core/model'
import { calls } from '@restate-preflight/engine/test/traffic'
import { type ClusterBuilder, failingCalls, service } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { hang, retry, wait } from '../../test/agreement/parts.ts'
import { at, first, fresh, old, released, second, verified, watched } from '../../test/releases.ts'

const broken = () => released({ calls: [old(300), fresh(30, retry)] })

it.each<[string, string, readonly Deployment[]]>([
  ['previous', 'the old deployment is registered', [first, second]],
  ['new-address', 'it was removed', [second]],
  ['new-address', 'only an older one is left', [{ ...first, revisions: [6] }, second]],
  ['new-address', 'its URL has a secret', [{ ...first, isAddressPartial: true }, second]],
  [
    'operator',
    'the operator has registered it',
    [first, { ...second, address: 'http://cart-7d9f8b6c5.shop.svc.cluster.local:9080/' }],
  ],
])('takes the way %s if %s', async (way, _, all) => {
  const { rollback, nextSteps } = await verified([broken().set(facts.deployments, all)])
  expect(rollback).toMatchObject({ way, actions: nextSteps })
})

it('spares a handler that polls by failing', async () => {
  const cluster = released({ calls: [old(300), fresh(30, retry), fresh(30, { handler: 'poll' })] })
  const { rollback } = await verified([
    cluster.set(facts.failingCalls, [failingCalls({ handler: 'poll', deployment: 'dp_2', isPolling: true })]),
  ])
  expect(rollback?.failing).toEqual([{ service: 'Cart', handler: 'add' }])
})

it('says that an undecided release is live, where its calls wait, and how to roll back', async () => {
  const waiting = {
    ...hang,
    open: 'waiting',
    shows: { position: { kind: 'signal', name: 'aproved' } },
  } as const
  const report = await watched([old(300, { takes: 25, open: 'waiting' }), fresh(60, waiting)], {
    forMs: 40_000,
  })
  expect(report).toMatchObject({ exitCode: 3, rollback: { to: { id: 'dp_1' }, hanging: null } })
  expect(report.nextSteps.map(({ text }) => text).join()).toContain('The release is live')
  expect([...report.notes, ...report.handlers.map(({ error }) => error)].join()).toContain('"aproved"')
})

it.each([
  ['a pass', 0, released({ calls: [old(300), fresh(300)] })],
  ['an old release without calls', 3, released({ calls: [old(300)], ageSeconds: 20_000 })],
  ['a fix without calls', 3, released({ calls: [old(200), old(100, { error: '[500] no price' })] })],
])('has no rollback after %s', async (_, code, cluster) => {
  const { exitCode, rollback } = await verified([cluster])
  expect([exitCode, rollback]).toEqual([code, undefined])
})

it('passes the way back, and blames its endpoint neither for moved calls nor for old code', async () => {
  const deployment = 'dp_2'
  const all = [
    calls(300, [-600, -40], { deployment }),
    calls(8, [-20, -10], { ...retry, deployment, takes: 22 }),
    fresh(60),
  ]
  const { exitCode, notes } = await verified([
    released({ calls: all }).set(facts.deployments, [{ ...first, createdAt: at(-30) }, second]),
  ])
  expect([exitCode, notes]).toEqual([
    0,
    ['8 calls waited for the return to this deployment, and have ended.'],
  ])
})

const textOf = ({ nextSteps }: Awaited<ReturnType<typeof verified>>) =>
  nextSteps.map(({ text }) => text).join()

it.each([
  ['virtual-object', true],
  ['workflow', true],
  ['service', false],
] as const)('for a %s, warns of the new state: %s', async (kind, warns) => {
  const report = await verified([
    broken().set(facts.services, [service({ kind, deployment: 'dp_2', revision: 8 })]),
  ])
  expect(textOf(report).includes('must understand new input and state')).toBe(warns)
})

it('counts the calls that wait, and warns before it moves any', async () => {
  const { nextSteps } = await verified([broken()])
  const warning = nextSteps.findIndex(({ text }) => text.includes('wrong results'))
  const before = nextSteps.slice(0, warning)
  expect(before.map(({ text }) => text).join()).toMatch(/new input.*30 so far.*-v/)
  expect(before.map(({ command }) => command).join()).not.toContain('xargs')
})

it.each([
  [{}, 2],
  [{ haveSteps: true }, 1],
] as const)('for failing calls with %j, has %i ways to move them', async (known, ways) => {
  const { nextSteps } = await verified([
    broken().set(facts.failingCalls, [failingCalls({ deployment: 'dp_2', count: 30, ...known })]),
  ])
  expect(nextSteps.filter(({ command }) => command?.includes('--deployment latest'))).toHaveLength(ways)
})

it('keeps metadata as text, and only names the key of a secret', async () => {
  const flags = ['--metadata=note=<B>', '--metadata=remote=***']
  const report = await verified([broken().set(facts.deployments, [{ ...first, flags }, second])])
  expect(report.nextSteps[1]?.command).toMatch(/ '--metadata=note=<B>'$/)
  expect(textOf(report)).toContain('--metadata=remote=VALUE')
})

const unreadFrom = (seconds: number) => ({
  forMs: 60_000,
  change: (cluster: ClusterBuilder, now: number) =>
    now < seconds ? cluster : cluster.lose(facts.outcomes, 'cluster', 'RP2423'),
})

it.each([
  [0, []],
  [6, [{ error: expect.stringContaining('RT0007') }]],
])('says that the release is live if the calls cannot be read from second %i', async (seconds, handlers) => {
  const report = await watched([old(300), fresh(60, retry)], unreadFrom(seconds))
  expect(report).toMatchObject({ exitCode: 3, rule: 'unread', handlers, rollback: { to: { id: 'dp_1' } } })
  expect(textOf(report)).toContain('The release is live')
})

it('does not forget that the previous code has failed if the last read fails', async () => {
  const report = await watched([old(200), old(100, { error: '[500] no price' })], unreadFrom(6))
  expect([report.exitCode, report.rollback]).toEqual([3, undefined])
})

it('does not forget a confirmed failure if the last read fails', async () => {
  const refused = { ...retry, code: 'RT0010', error: 'connection refused', deployment: null }
  expect(await watched([old(300), fresh(60, refused)], unreadFrom(50))).toMatchObject({
    exitCode: 1,
    rollback: { to: { id: 'dp_1' } },
  })
})

it.each([
  ['are retried', retry],
  ['wait', wait],
])(
  'goes back if calls %s on even older code, and the release also breaks open workflows',
  async (_, stuck) => {
    const oldest = { ...first, id: 'dp_0', address: 'http://cart-v6/', revisions: [6], createdAt: at(-900) }
    const all = [
      calls(6, [-200, -190], { ...stuck, deployment: 'dp_0' }),
      calls(47, [-60, -10], { takes: 10, open: 'waiting' }),
      calls(10, [-10, 0], wait),
      fresh(60, wait),
    ]
    const report = await watched(all, {
      change: (cluster) => cluster.set(facts.deployments, [oldest, { ...first, createdAt: at(-61) }, second]),
    })
    expect(report).toMatchObject({ exitCode: 1, rollback: { to: { id: 'dp_1' } } })
    expect(report.because).not.toContain('failed too')
  },
)

it.each([
  ['dp_1', false],
  ['dp_2', true],
])('moves the failing calls that hold keys on %s, with a rollback: %s', async (deployment, goesBack) => {
  const all = [old(300), fresh(30, { ...hang, open: 'behind-failure', deployment: null })]
  const holders = failingCalls({ deployment, count: 4, queued: 30 })
  const report = await verified([released({ calls: all }).set(facts.failingCalls, [holders])])
  expect([report.exitCode, report.rollback !== undefined]).toEqual([1, goesBack])
  expect(report.nextSteps.map(({ command }) => command).join()).toContain(
    `--deployment ${deployment} --failing`,
  )
})

it('never advises a shorter time than that of the run', async () => {
  const hints = new Set<string | undefined>()
  await watched([old(600)], { onProgress: ({ hint }) => void hints.add(hint?.match(/--for \w+/)?.[0]) })
  expect(hints).toEqual(new Set([undefined, '--for 3m']))
})

it.each([
  ['http://cart-v2:9080', 'http/cart-v2/9080/'],
  ['https://cart/v2', 'https/cart/443/v2'],
])('finds %s behind a tunnel', async (url, path) => {
  const address = `https://tunnel.us.restate.cloud:9080/env1/prod/${path}`
  const cluster = broken().set(facts.deployments, [first, { ...second, address }])
  expect((await verified([cluster], { deployment: url })).deployment?.id).toBe('dp_2')
})

it('lists waiting calls by their age, which a suspension does not renew', async () => {
  const { nextSteps } = await watched([old(300), fresh(60, wait)])
  expect(nextSteps.at(-1)?.command).toMatch(/--status ready,running,suspended --before \d+s --ids$/)
})

it('reports a single call that hangs in another handler than the broken one', async () => {
  const view = { handler: 'view' }
  const all = [old(300), fresh(30, retry), old(300, view), fresh(1, { ...view, ...hang })]
  const { rollback } = await verified([released({ calls: all })])
  expect(rollback?.hanging?.handlers).toEqual([{ service: 'Cart', handler: 'view' }])
})

it('lists calls that it has read in the moment before their suspension', async () => {
  const ready = { ...hang, open: 'unstarted', deployment: 'dp_2' } as const
  const { rollback } = await verified([released({ calls: [old(300), fresh(30, ready)] })])
  expect(rollback?.waiting?.handlers).toEqual([{ service: 'Cart', handler: 'add' }])
})

const inCode = fresh(30, { ...hang, shows: { position: { kind: 'code' } } })
const inStep = fresh(30, { ...hang, shows: { position: { kind: 'step' } } })
const asleep = fresh(3, { ...wait, shows: { timerSeconds: 3_600 } })

it.each([
  ['the SDK reports no waits', true, '1.8.1', 6, [inCode]],
  ['the server reports no waits', true, '1.6.2', 7, [inCode]],
  ['both report waits', false, '1.8.1', 7, [inCode]],
  ['they are in a step', false, '1.8.1', 6, [inStep]],
  ['healthy calls sleep next to them', false, '1.8.1', 6, [inCode, asleep]],
])('expects hanging calls to be suspended if %s: %s', async (_, mayWait, version, maxProtocol, own) => {
  const cluster = released({ calls: [old(300), ...own] })
    .set(facts.deployments, [first, { ...second, maxProtocol }])
    .change(facts.adminApi, (api) => ({ ...api, version }))
  const { rollback } = await verified([cluster])
  const add = { handlers: [{ service: 'Cart', handler: 'add' }] }
  expect(rollback).toMatchObject({ hanging: add, waiting: mayWait ? add : null })
})
