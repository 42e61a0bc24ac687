import { expect, it } from 'vitest'
import { guardApi } from '../../test/guard-api.ts'
import { entry, nowMs, pod } from '../../test/guard-objects.ts'
import { guardIn } from '../../test/guard-scenes.ts'
import { followUp } from './follow-up.ts'
import { emptyState, type State } from './state.ts'
import type { RestatePod } from '../restate-pods.ts'

const waitingRollout = () => {
  const outdated = pod(0, { labels: { 'controller-revision-hash': 'old' } })
  const pods = [outdated, pod(1), pod(2)].map(({ object }) => object)
  const kubernetes = guardApi(pods, { ...emptyState, waiting: [entry(0, 5)] })
  const replica = () => followUp({ ...guardIn({}), api: kubernetes.api }, new AbortController().signal)
  return { ...kubernetes, replica }
}

it('annotates a waiting pod once, although both replicas see that it can stop', async () => {
  const { replica, patches, state } = waitingRollout()
  const results = await Promise.all([replica(), replica()])
  expect(results.flatMap(({ retried }) => retried)).toEqual(['restate-0'])
  const annotations = { 'restate-preflight/retry-at': expect.any(String) }
  expect(patches).toMatchObject([
    { namespace: 'shop', name: 'restate-0', body: { metadata: { annotations } } },
  ])
  expect(state().waiting).toEqual([])
})

it('keeps the pod waiting if it cannot be annotated', async () => {
  const { replica, failing, state } = waitingRollout()
  failing.add('patch pods')
  await expect(replica()).rejects.toMatchObject({ code: 'RP2504' })
  expect(state().waiting).toEqual([entry(0, 5)])
})

const followUpWith = async (pods: readonly RestatePod[], stored: Partial<State>) => {
  const { api, state, requests } = guardApi(
    pods.map(({ object }) => object),
    { ...emptyState, ...stored },
  )
  const { retried } = await followUp({ ...guardIn({}), api }, new AbortController().signal)
  return { ...state(), retried, requests }
}

it.each([
  ['is up to date', [pod(0), pod(1), pod(2)]],
  ['is gone', [pod(1), pod(2)]],
])('forgets a waiting pod that %s, without a retry', async (_, pods) => {
  expect(await followUpWith(pods, { waiting: [entry(0, 5)] })).toMatchObject({ waiting: [], retried: [] })
})

it('forgets an approval that was never used', async () => {
  const { approvals } = await followUpWith([pod(0), pod(1), pod(2)], { approvals: [entry(1, 100)] })
  expect(approvals).toEqual([])
})

it('keeps the approval of a pod that is still terminating, and writes nothing', async () => {
  const pods = [pod(0), pod(1, { deletionTimestamp: new Date(nowMs) }), pod(2)]
  const { approvals, requests } = await followUpWith(pods, { approvals: [entry(1, 100)] })
  expect(approvals).toEqual([entry(1, 100)])
  expect(requests).not.toContain('update configmaps')
})

it('notes since when a successor serves, although another pod has none yet', async () => {
  const approvals = [entry(1, 100), entry(2, 5)]
  expect(await followUpWith([pod(0), pod(1, { uid: 'second' }), pod(2)], { approvals })).toMatchObject({
    approvals: [{ ...entry(1, 100), servesAt: entry(1).at }, entry(2, 5)],
  })
})

it('forgets a waiting pod whose StatefulSet is gone', async () => {
  const { api, state } = guardApi([pod(0).object], { ...emptyState, waiting: [entry(0, 5)] }, null)
  const { retried } = await followUp({ ...guardIn({}), api }, new AbortController().signal)
  expect([retried, state().waiting]).toEqual([[], []])
})
