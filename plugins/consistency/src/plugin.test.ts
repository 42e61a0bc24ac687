import { facts } from '@restate-preflight/core'
import { withEarlierSnapshot } from '@restate-preflight/core/host'
import { clusterBuilder } from '@restate-preflight/testkit'
import { pluginTester } from '@restate-preflight/testkit/vitest'
import { segment, withChain } from '../test/chains.ts'
import { registered } from '../test/compared.ts'
import { deployed, storedAt } from '../test/deployed.ts'
import { spread } from '../test/locations.ts'
import { epochOfPartition0 } from '../test/processors.ts'
import plugin from './plugin.ts'

const duringUpgrade = registered(clusterBuilder(), {}, { 1: '1.8.1', 2: '1.7.12', 3: '1.7.12' })
const ofVersion17 = registered(clusterBuilder(), {}, { 1: '1.7.12', 2: '1.7.12', 3: '1.7.12' })
const withoutConnection = clusterBuilder().change(
  facts.clusterState,
  (view) => ({
    ...view,
    nodes: view.nodes.map((node) =>
      node.id === 1 ? { state: 'dead' as const, id: 1, lastSeenAliveAt: null } : node,
    ),
  }),
  'N3',
)
const pinnedToDeadNode = epochOfPartition0(() => ({ leadershipPolicy: { affinity: { Node: 2 } } })).down('N2')
const inTwoZones = spread({ zone: 2 }, ['eu.a', 'eu.a', 'eu.b'])
const unheard = clusterBuilder().set(facts.gossip, { nodes: [{ id: 3, state: 'dead' }] }, 'N1')
const withLostRegistry = deployed(clusterBuilder(), storedAt(3), { N1: 9, N2: 9, N3: 9 })
const withLostKeys = epochOfPartition0(() => ({ epoch: '1', leader: null }))
  .set(facts.epoch, null, '1')
  .change(facts.logs, (logs) => ({ ...logs, logs: logs.logs.slice(1) }))

const refusal = { path: '$.current', offset: 9, reason: 'the field context is missing' }
const damaged = withChain(9, segment(0, 7))
  .change(facts.stored, (stored) => stored && { ...stored, digest: 'edited', refusal }, 'pp_epoch_0')
  .change(facts.epoch, (epoch) => epoch && { ...epoch, epoch: '0' }, '0')
  .change(facts.stored, (stored) => stored && { ...stored, digest: 'edited' }, 'partition_table')
  .change(facts.partitionTable, (table) => ({
    ...table,
    partitions: table.partitions.map((one) => ({ ...one, columnFamily: 'other' })),
  }))
  .change(facts.ident, (ident) => ({ ...ident, nodeId: { id: 2, generation: 9 } }), 'N2')
const edited = withEarlierSnapshot(damaged.build(), withChain(8, segment(0, 1)).build())

pluginTester(plugin, {
  snapshots: [
    edited,
    withLostRegistry.build(),
    withLostKeys.build(),
    ...[duringUpgrade, ofVersion17, withoutConnection, pinnedToDeadNode, inTwoZones, unheard].map((builder) =>
      builder.build(),
    ),
  ],
})
