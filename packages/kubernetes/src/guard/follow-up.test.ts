import { expect, it } from 'vitest'
import { guardApi } from '../../test/guard-api.ts'
import { entry, pod } from '../../test/guard-objects.ts'
import { guardIn } from '../../test/guard-scenes.ts'
import { followUp } from './follow-up.ts'
import { emptyState } from './state.ts'

const waitingRollout = () => {
  const outdated = pod(0, { labels: { 'controller-revision-hash': 'old' } })
  const pods = [outdated, pod(1), pod(2)].map(({ object }) => object)
  const kubernetes = guardApi(pods, { ...emptyState, waiting: [entry(0, 5)] })
  const replica = () => followUp({ ...guardIn({}), api: kubernetes.api }, new AbortController().signal)
  return { ...kubernetes, replica }
}

it('annotates a waiting pod once, although both replicas see that it can stop', async () => {
  const { replica, requests, state } = waitingRollout()
  const results = await Promise.all([replica(), replica()])
  expect(results.flatMap(({ retried }) => retried)).toEqual(['restate-0'])
  expect(requests.filter((kind) => kind === 'patch pods')).toHaveLength(1)
  expect(state().waiting).toEqual([])
})

it('keeps the pod waiting if it cannot be annotated', async () => {
  const { replica, failing, state } = waitingRollout()
  failing.add('patch pods')
  await expect(replica()).rejects.toMatchObject({ code: 'RP2504' })
  expect(state().waiting).toEqual([entry(0, 5)])
})
