import { facts } from '@restate-preflight/core'
import { simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { clusterAt, gists } from './support/collecting.ts'

let cluster: SimulatedCluster
beforeAll(async () => {
  cluster = await simulate({ partitions: 2 })
})
afterAll(() => cluster.stop())

const ofCluster = ['cluster']
const ofNodes = ['N1', 'N2', 'N3']
const ofPartitions = ['0', '1']

it.each([
  ['partitionTable', ofCluster],
  ['logs', ofCluster],
  ['epoch', ofPartitions],
  ['trimPoint', ofPartitions],
  ['storedAfter', ofCluster],
  ['lostRegistryCodecs', ofCluster],
  ['crashingReplicas', ofCluster],
  ['fingerprint', ofNodes],
  ['linearizableRead', ofNodes],
  ['cachedNodesConfiguration', ofNodes],
  ['cachedPartitionTable', ofNodes],
  ['cachedLogs', ofNodes],
  ['cachedRegistry', ofNodes],
  ['clock', ofNodes],
  [
    'stored',
    [
      'nodes_config',
      'partition_table',
      'bifrost_config',
      'schema_registry',
      'rule_book',
      'pp_epoch_0',
      'pp_epoch_1',
    ],
  ],
] as const)('reads the fact %s completely if it is the only one that is needed', async (name, subjects) => {
  const { id } = facts[name]
  await using opened = clusterAt(cluster.addresses.slice(0, 1))
  const snapshot = await opened.collect({ needs: new Set([id]) })
  expect(gists(snapshot)[id]).toEqual(Object.fromEntries(subjects.map((subject) => [subject, 'ok'])))
})
