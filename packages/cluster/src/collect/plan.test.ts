import { facts } from '@restate-preflight/core'
import { expect, it } from 'vitest'
import { planFor } from './plan.ts'

it.each(['clock', 'crashingReplicas'] as const)(
  'asks for the views of the admin nodes for the fact %s',
  (name) => {
    expect(planFor(new Set([facts[name].id])).ofNodes.clusterState).toBe(true)
  },
)

it('falls back to the nodes configuration in the cache of each node', () => {
  expect(planFor(new Set([facts.fingerprint.id])).ofNodes.cachedNodes).toBe('instead')
})

it('reads the partition table among the stored values, also without the epochs', () => {
  const { storeKeys, epochs } = planFor(new Set([facts.stored.id]), true)
  expect({ storeKeys, epochs }).toEqual({
    storeKeys: ['nodes_config', 'partition_table', 'bifrost_config'],
    epochs: false,
  })
})

it('falls back to the partition table and the logs in the cache of each node', () => {
  expect(planFor(new Set([facts.partitionTable.id, facts.logs.id])).ofNodes).toMatchObject({
    cachedPartitionTable: 'instead',
    cachedLogs: 'instead',
  })
})
