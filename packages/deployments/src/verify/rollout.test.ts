import { facts } from '@restate-preflight/core'
import type { Deployment } from '@restate-preflight/core/model'
import { calls, some } from '@restate-preflight/engine/test/traffic'
import { describe, expect, it } from 'vitest'
import { at, first, fresh, old, released, type Scene, second, verified } from '../../test/releases.ts'

const bug = some(1, 3, { error: '[500] no price' })
const [good, bad] = [
  [old(900), fresh(90)],
  [old(900), fresh(90, bug)],
]
const since = at(0)
const having = (text: string): unknown => expect.stringContaining(text)

/** All calls have run at one address, which was last registered at this second. */
const fixed = (registered: number, all: Scene['calls'], ageSeconds = 60) =>
  released({
    calls: all?.map((own) => own.map((call) => ({ ...call, deployment: 'dp_2' }))),
    ageSeconds,
  }).set(facts.deployments, [
    {
      ...second,
      address: 'http://cart:9080/',
      createdAt: at(registered),
      revisions: [registered < 0 ? 1 : 3],
    },
  ])

describe.each([
  ['never registered', -86_400],
  ['registered once', 1],
  ['registered by a late replica', 55],
])('new code at a fixed address, %s', (_, registered) => {
  it('fails with a bug, and is rolled back there', async () => {
    expect(await verified([fixed(registered, bad)], { since })).toMatchObject({
      exitCode: 1,
      because: having('Cart does worse than before 2026-01-02'),
      handlers: [{ before: { calls: 900, failed: 0 }, after: { calls: 90, failed: 30 } }],
      nextSteps: [
        { command: 'restate deployments register --yes <URL>' },
        { text: expect.stringMatching(/wrong results.* deploy it at http:..cart:9080/) as unknown },
      ],
    })
  })

  it('passes without one, and warns of old code', async () => {
    expect(await verified([fixed(registered, good)], { since })).toMatchObject({
      exitCode: 0,
      notes: [...(registered < 0 ? [having('--wait')] : []), having('--overlap')],
    })
  })
})

it.each([
  [bug, 1],
  [{}, 0],
])('lets only the calls after the overlap pass a release (%#)', async (how, exitCode) => {
  const all = [old(900), calls(650, [0, 65]), calls(200, [65, 85], how)]
  const reads = Array.from({ length: 25 }, (_, index) => fixed(-600, all, 60 + index))
  const waits: string[] = []
  const report = await verified(reads, {
    since,
    overlapMs: 5_000,
    forMs: 20_000,
    onProgress: ({ because }) => waits.push(because),
  })
  expect(waits[0]).toBe('old code may still answer')
  expect(report.exitCode).toBe(exitCode)
  expect(report.run.durationMs).toBeGreaterThan(5_000)
})

it('keeps its baseline if the address is registered again during the run', async () => {
  expect(await verified([fixed(0, [old(900)], 1), fixed(55, bad)])).toMatchObject({
    rule: 'does-worse',
    handlers: [{ after: { failed: 30 } }],
  })
})

it('names the age of an old deployment in its first line', async () => {
  expect(await verified([fixed(-18_000 + 60, good)])).toMatchObject({
    exitCode: 0,
    because: 'Cart, revision 1, registered 5 h ago, works',
  })
})

describe('a wait for the registration of a service', () => {
  const before = released({ calls: [old(900)] }).set(facts.deployments, [first])
  const input = { deployment: 'Cart', waitMs: 60_000 }

  it('outlasts a failed read, and does not judge the old deployment', async () => {
    const reads = [released({}).lose(facts.deployments), before, released({ calls: bad })]
    expect(await verified(reads, input)).toMatchObject({ exitCode: 1, deployment: { id: 'dp_2' } })
  })

  it('takes a registration from before the run only if it is after --since', async () => {
    const ruleSince = async (time?: string) =>
      (await verified([released({ calls: good })], { ...input, since: time })).rule
    expect(await Promise.all([at(-5), at(5), undefined].map(ruleSince))).toEqual([
      'no-worse',
      'not-registered',
      'not-registered',
    ])
  })
})

it('leaves registering and removing to the operator', async () => {
  const managed = (one: Deployment, hash: string) => ({
    ...one,
    address: `http://my-cart-${hash}.shop.svc.cluster.local:9080/`,
  })
  const stepsAfter = async (all: Scene['calls']) =>
    (
      await verified([
        released({ calls: all }).set(facts.deployments, [
          managed(first, '5d4f9b8c7'),
          managed(second, 'c6b77f4d95'),
        ]),
      ])
    ).nextSteps
  expect(await stepsAfter(good)).toEqual([])
  expect(await stepsAfter(bad)).toEqual([{ text: having('revert the RestateDeployment my-cart,') }])
})

it('shows why the operator has not registered a release, or where to look', async () => {
  const address = 'http://cart-d7fdd74948.shop.svc.cluster.local:9080/'
  const scene = () => released({}).set(facts.deployments, [{ ...first, address }])
  const input = { deployment: 'Cart', waitMs: 1_000, since }
  expect((await verified([scene()], input)).nextSteps).toEqual([
    { text: having('conditions'), command: 'kubectl describe restatedeployment cart -n shop' },
    { text: having('annotation') },
  ])
  const waiting = {
    kind: 'RestateDeployment',
    namespace: 'shop',
    state: 'waiting',
    reason: 'ClusterNotReady',
    explanation: null,
    since,
  } as const
  const resources = [
    { ...waiting, kind: 'RestateCluster', name: 'restate', namespace: null, reason: 'FailedReconcile' },
    { ...waiting, name: 'mail' },
    { ...waiting, name: 'cart' },
  ] as const
  const pods = { pods: [], error: null, operator: { resources, unread: [] } }
  expect((await verified([scene().set(facts.pods, pods)], input)).notes).toEqual([
    'The RestateCluster restate is not Ready: FailedReconcile.',
    'The RestateDeployment cart is not Ready: ClusterNotReady.',
  ])
})

describe('a RestateDeployment that is not Ready', () => {
  const scene = (state: 'waiting' | 'failed', reason: string, began = since) => {
    const names = {
      kind: 'RestateDeployment',
      name: 'cart',
      namespace: 'shop',
      podSelector: 'app=cart',
    } as const
    const resources = [{ ...names, state, reason, explanation: null, since: began }]
    return released({})
      .set(facts.deployments, [{ ...first, address: 'http://cart-d7fdd74948.shop.svc.cluster.local:9080/' }])
      .set(facts.pods, { pods: [], error: null, operator: { resources, unread: [] } })
  }
  const crashing = scene('waiting', 'ReplicaSetPodNotReady')
  const refused = scene('failed', 'AdminCallRejected')
  const waitMs = 600_000

  it('is quoted during the wait, and leads to its pods', async () => {
    const reasons: string[] = []
    const onProgress = ({ because }: { because: string }) => void reasons.push(because)
    const { nextSteps } = await verified([crashing], { deployment: 'Cart', waitMs: 5_000, since, onProgress })
    expect(reasons[0]).toMatch(
      /not registered .*\. The RestateDeployment cart is not Ready: ReplicaSetPodNotReady$/,
    )
    expect(nextSteps.slice(0, 2)).toMatchObject([
      { command: 'kubectl describe pods -l app=cart -n shop' },
      { command: 'kubectl logs -l app=cart -n shop --prefix --tail=30' },
    ])
  })

  it.each([
    ['ends the wait if it is refused during the run', [crashing, refused], {}, true],
    ['ends the wait if it was refused after --since', [refused], { since }, true],
    [
      'keeps the wait if it was refused earlier',
      [scene('failed', 'AdminCallRejected', at(-60))],
      { since },
      false,
    ],
    ['keeps the wait if it may belong to another release', [refused], { since, deployment: null }, false],
    ['keeps the wait for an error that can end', [scene('waiting', 'AdminCallRejected')], { since }, false],
  ])('%s', async (_, scenes, input, endsEarly) => {
    const { rule, run, notes } = await verified(scenes, { deployment: 'Cart', waitMs, ...input })
    expect([rule, run.durationMs < waitMs, notes]).toEqual([
      'not-registered',
      endsEarly,
      [having('AdminCallRejected')],
    ])
  })
})
