import { facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { pluginTester } from '@restate-preflight/testkit/vitest'
import { registered } from '../test/compared.ts'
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

pluginTester(plugin, {
  snapshots: [duringUpgrade, ofVersion17, withoutConnection, pinnedToDeadNode, inTwoZones, unheard].map(
    (builder) => builder.build(),
  ),
})
