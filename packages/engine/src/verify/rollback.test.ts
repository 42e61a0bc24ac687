import { facts } from '@restate-preflight/core'
import type { Deployment } from '@restate-preflight/core/model'
import { failingCalls } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { hang, retry } from '../../test/agreement/parts.ts'
import { at, first, fresh, old, released, second, verified, watched } from '../../test/releases.ts'
import { calls } from '../../test/traffic.ts'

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
  ['calls that cannot be read', 3, broken().lose(facts.outcomes, 'cluster', 'RP2423')],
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
