import type { V1Pod } from '@kubernetes/client-node'
import { facts } from '@restate-preflight/core'
import { describe, expect, it } from 'vitest'
import { guardApi } from '../../test/guard-api.ts'
import { pod, podWithStatus, statefulSet, working } from '../../test/guard-objects.ts'
import { cluster, degraded, guardIn, type Scene } from '../../test/guard-scenes.ts'
import type { AdmissionRequest } from './admission.ts'
import { admitter } from './admit.ts'
import { guardMetrics } from './metrics.ts'

const metrics = guardMetrics()
const failed = podWithStatus({ ...working, phase: 'Failed' }).object
const allowed = { isAllowed: true, warning: null }
const deniedWith = (text: string) => ({ isAllowed: false, message: expect.stringContaining(text) as unknown })

const deletion = (oldObject: V1Pod = pod(0).object, username = 'dev'): AdmissionRequest => ({
  uid: '1',
  operation: 'DELETE',
  resource: { resource: 'pods' },
  namespace: 'shop',
  userInfo: { username },
  oldObject: { ...oldObject },
})

const start = (scene: Scene = {}) => {
  const kubernetes = guardApi()
  const guard = guardIn({ ...scene, settings: { webhook: 'guard', ...scene.settings } })
  const errors: string[] = []
  const answering = admitter(
    { ...guard, api: kubernetes.api },
    { metrics, log: () => {}, onError: ({ code }) => errors.push(code) },
  )
  const ask = async (request = deletion(), path = '/validate/secret') => {
    const admission = await answering.admit(request, 28_000, path)
    await answering[Symbol.asyncDispose]()
    return admission
  }
  const count = (kind: string) => kubernetes.requests.filter((one) => one === kind).length
  return { ...kubernetes, errors, ask, count, clock: guard.clock }
}

describe('a caller with another path', () => {
  it.each([
    ['a denial', {}, deletion(), deniedWith('(RP1275). To stop it anyway')],
    ['a yes for a pod that has ended', {}, deletion(failed), allowed],
    ['a warning in the mode warn', { mode: 'warn' }, deletion(), { isAllowed: true }],
  ] as const)('gets %s, and causes nothing else', async (_, settings, request, admission) => {
    const { ask, requests, errors } = start({ settings })
    expect(await ask(request, '/validate')).toMatchObject(admission)
    expect([requests, errors]).toEqual([['get validatingwebhookconfigurations'], ['RP1275']])
  })

  it('shares one read with the calls that arrive with it', async () => {
    const { ask, requests } = start()
    await Promise.all(Array.from({ length: 50 }, (_, index) => ask(deletion(), `/validate/${index}`)))
    expect(requests).toEqual(['get validatingwebhookconfigurations'])
  })

  it('is accepted as soon as the configuration has that path, and the old one ends', async () => {
    const { ask, paths } = start()
    await ask()
    paths.clear()
    paths.add('/validate/next')
    expect([await ask(deletion(), '/validate/next'), await ask()]).toEqual([allowed, deniedWith('RP1275')])
  })

  it('is accepted without the name of a configuration', async () => {
    expect(await start({ settings: { webhook: undefined } }).ask(deletion(), '/validate')).toEqual(allowed)
  })
})

it('keeps the known path while the configuration cannot be read', async () => {
  const { ask, failing, clock } = start()
  await ask()
  await clock.sleep(60_000, new AbortController().signal)
  failing.add('get validatingwebhookconfigurations')
  expect([await ask(), await ask(deletion(), '/validate')]).toEqual([allowed, deniedWith('RP2504')])
})

describe('the pod in a request', () => {
  it('does not count if the API server has another one', async () => {
    const { ask, state } = start({ restate: degraded })
    expect(await ask(deletion(failed))).toEqual(deniedWith('No: '))
    expect(state().approvals).toEqual([])
  })

  it('leaves no trace if it does not exist', async () => {
    const { ask, requests } = start()
    expect(await ask(deletion(pod(7).object))).toEqual(allowed)
    expect(requests).toEqual(['get validatingwebhookconfigurations', 'get pods'])
  })

  it('may go if it has ended or is cleaned up, although pods cannot be read', async () => {
    const { ask, failing, state } = start()
    failing.add('get pods')
    const byKubelet = deletion(pod(0).object, 'system:node:worker')
    expect([await ask(deletion(failed)), await ask(byKubelet), await ask()]).toEqual([
      allowed,
      allowed,
      deniedWith('(RP2504). To stop it anyway'),
    ])
    expect(state().approvals).toEqual([])
  })
})

it('approves a pod once, however often the API server asks', async () => {
  const { ask, state, count } = start()
  expect([...(await Promise.all([ask(), ask()])), await ask()]).toEqual([allowed, allowed, allowed])
  expect([state().sequence, count('create events')]).toEqual([1, 1])
})

describe('the guards of two StatefulSets of one cluster', () => {
  const startBoth = () => {
    const [first, second] = [start(), start()]
    first.neighbors.push(second)
    second.neighbors.push(first)
    return [first, second] as const
  }

  it('count the pod that the other one has approved as down', async () => {
    const [first, second] = startBoth()
    expect(await first.ask()).toEqual(allowed)
    expect(await second.ask(deletion(pod(1).object))).toEqual(deniedWith('restate-0'))
  })

  it.for([0, 1, 2, 3, 5, 8, 13, 21])(
    'approve one pod if the second request is %i steps later',
    async (steps) => {
      const [first, second] = startBoth()
      const askLater = async () => {
        for (let step = 0; step < steps; step++) await Promise.resolve()
        return second.ask(deletion(pod(1).object))
      }
      const answers = await Promise.all([first.ask(), askLater()])
      expect(answers.filter(({ isAllowed }) => isAllowed)).toHaveLength(1)
      const approved = [first, second].map(({ state }) => state().approvals.length === 1)
      expect(approved).toEqual(answers.map(({ isAllowed }) => isAllowed))
    },
  )

  it('give no approval that they could not compare', async () => {
    const [first, second] = startBoth()
    first.neighbors.push({
      ...second,
      state: () => {
        if (first.state().approvals.length > 0) throw new Error('the API server is gone')
        return second.state()
      },
    })
    expect((await first.ask()).isAllowed).toBe(false)
    first.neighbors.pop()
    expect(await second.ask(deletion(pod(1).object))).toEqual(deniedWith('restate-0'))
    expect(first.state().approvals).toMatchObject([{ isPending: true }])
  })
})

it('lets a pod go that would not start again, with a warning', async () => {
  const restate = cluster().change(facts.nodesConfiguration, (value) => ({
    ...value,
    nodes: value.nodes.map((node) => (node.id === 1 ? { ...node, storageState: 'disabled' as const } : node)),
  }))
  expect(await start({ restate }).ask()).toEqual({
    isAllowed: true,
    warning: expect.stringContaining('disabled, and would exit when it starts') as unknown,
  })
})

it('says that it allows a dry run, and approves nothing', async () => {
  const { ask, state } = start()
  expect(await ask({ ...deletion(), dryRun: true })).toEqual({
    isAllowed: true,
    warning: expect.stringContaining('restate-preflight allows this.') as unknown,
  })
  expect(state().approvals).toEqual([])
})

it('approves no pod for a scale-down, because the deletions that follow are judged', async () => {
  const { ask, state, errors } = start()
  const annotations = { 'restate-preflight/allow-replicas': '2' }
  const scaleDown: AdmissionRequest = {
    ...deletion(),
    operation: 'UPDATE',
    resource: { resource: 'statefulsets' },
    name: 'restate',
    oldObject: { ...statefulSet(3) },
    object: { ...statefulSet(2, { annotations }) },
  }
  expect([await ask(scaleDown), state().approvals, errors]).toEqual([allowed, [], []])
})

it('lets other operations on a pod pass without a read', async () => {
  const { ask, requests } = start({ restate: degraded })
  expect([await ask({ ...deletion(), operation: 'UPDATE' }), requests]).toEqual([allowed, []])
})

it('counts decisions by their result', async () => {
  metrics.decisions.reset()
  await start().ask()
  await start({ restate: degraded }).ask()
  expect((await metrics.decisions.get()).values).toEqual(
    ['allowed', 'denied'].map((decision) => ({
      value: 1,
      labels: { operation: 'deletion', decision, rule: 'can-i' },
    })),
  )
})
