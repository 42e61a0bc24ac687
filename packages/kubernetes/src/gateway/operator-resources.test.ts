import { expect, it } from 'vitest'
import type { KubernetesApi } from '../api.ts'
import { operatorReader } from './operator-resources.ts'

it.each([
  ['AdminCallRejected', 'Restate admin API call failed (409 Conflict): META0006', 'failed'],
  ['AdminCallRejected', 'Restate admin API call failed (500 Internal Server Error): code (409)', 'waiting'],
  ['ReplicaSetPodNotReady', 'ReplicaSet has 0 ready replicas instead of the expected 409', 'waiting'],
])('reads %s with "%s" as %s', async (reason, message, state) => {
  const cart = {
    metadata: { name: 'cart', namespace: 'shop', creationTimestamp: '2026-01-01T00:00:00Z' },
    spec: { restate: { register: { cluster: 'restate' } } },
    status: { labelSelector: 'app=cart', conditions: [{ type: 'Ready', status: 'False', reason, message }] },
  }
  const cluster = { metadata: { ...cart.metadata, name: 'restate' } }
  const request = async ({ verb }: { verb: string }) => (verb === 'list' ? { items: [cart] } : cluster)
  const read = operatorReader({ request } as unknown as KubernetesApi, 'restate')
  const { resources } = await read(new AbortController().signal)
  expect(resources[1]).toMatchObject({ name: 'cart', state, podSelector: 'app=cart' })
})
