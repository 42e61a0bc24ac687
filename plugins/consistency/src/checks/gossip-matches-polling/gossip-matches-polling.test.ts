import { facts } from '@restate-preflight/core'
import type { GossipOfNode } from '@restate-preflight/core/model'
import {
  clusterBuilder,
  seeingDead,
  unprovisionedBuilder,
  type ClusterBuilder,
} from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { cutOff } from '../../../test/cut-off.ts'
import { gossipMatchesPolling } from './gossip-matches-polling.ts'

const three = () => clusterBuilder({ nodes: 3 })

/** What N1 knows about another node from gossip. */
const hears = (id: number, state: GossipOfNode['state'], builder: ClusterBuilder = three()): ClusterBuilder =>
  builder.change(
    facts.gossip,
    ({ nodes }) => ({ nodes: nodes.map((node) => (node.id === id ? { id, state } : node)) }),
    'N1',
  )

/** The nodes that N1 polls without an answer. */
const misses = (ids: readonly number[], builder: ClusterBuilder = three()): ClusterBuilder =>
  builder.change(facts.clusterState, seeingDead(...ids), 'N1')

checkTester(gossipMatchesPolling, {
  passes: [
    { name: 'gossip and polling that agree', snapshot: three() },
    { name: 'a node that is dead in both', snapshot: hears(3, 'dead', misses([3], three().down('N3'))) },
    { name: 'a node that leaves', snapshot: hears(3, 'failing-over') },
    { name: 'an unknown state', snapshot: hears(3, 'unknown') },
    {
      name: 'a node that one of them does not know yet',
      snapshot: three().change(
        facts.gossip,
        ({ nodes }) => ({ nodes: nodes.filter(({ id }) => id !== 3) }),
        'N1',
      ),
    },
    {
      name: 'the other nodes if one is not an admin',
      snapshot: three()
        .lose(facts.clusterState, 'N1', 'RP3006')
        .change(facts.nodesConfiguration, (configuration) => ({
          ...configuration,
          nodes: configuration.nodes.map((node) => (node.id === 1 ? { ...node, roles: ['worker'] } : node)),
        })),
    },
  ],
  finds: [
    {
      name: 'a node that is not heard, with its clock as the cause',
      snapshot: hears(3, 'dead').set(facts.clock, { minAheadMs: -30_005, maxAheadMs: -29_995 }, 'N3'),
      findings: [
        {
          message: 'reached-but-not-heard',
          targets: ['N1', 'N3'],
          severity: 'medium',
          follows: ['health/clocks-agree N3'],
        },
      ],
    },
    {
      name: 'a node that is heard, but not reached',
      snapshot: misses([3]),
      findings: [{ message: 'heard-but-not-reached', targets: ['N1', 'N3'], data: { nodes: ['N3'] } }],
    },
    {
      name: 'nodes that cannot reach each other, with the cut-off node as the cause',
      snapshot: cutOff(),
      findings: [
        { targets: ['N1', 'N3'], follows: ['health/node-alive N3'] },
        { targets: ['N2', 'N3'], follows: ['health/node-alive N3'] },
        { targets: ['N3', 'N1', 'N2'], follows: ['health/node-alive N3'] },
      ].map((finding) => ({ ...finding, message: 'heard-but-not-reached' as const })),
    },
    {
      name: 'which of two unreachable nodes is heard',
      snapshot: hears(2, 'dead', misses([2, 3])),
      findings: [{ message: 'heard-but-not-reached', targets: ['N1', 'N3'], data: { nodes: ['N3'] } }],
    },
    {
      name: 'a node that is reached, but not heard',
      snapshot: hears(3, 'dead'),
      findings: [
        {
          message: 'reached-but-not-heard',
          severity: 'medium',
          targets: ['N1', 'N3'],
          data: { nodes: ['N3'] },
        },
      ],
    },
    {
      name: 'two nodes with opposite problems, which have the same totals',
      snapshot: hears(2, 'dead', misses([3])),
      findings: [
        { message: 'heard-but-not-reached', targets: ['N1', 'N3'], data: { nodes: ['N3'] } },
        {
          message: 'reached-but-not-heard',
          severity: 'medium',
          targets: ['N1', 'N2'],
          data: { nodes: ['N2'] },
        },
      ],
    },
    {
      name: 'a difference in a cluster of two nodes',
      snapshot: hears(2, 'dead', clusterBuilder({ nodes: 2 })),
      findings: [{ message: 'reached-but-not-heard', severity: 'medium', targets: ['N1', 'N2'] }],
    },
  ],
  unknown: [
    {
      name: 'an admin whose view was not read',
      snapshot: three().lose(facts.clusterState, 'N1', 'RP3004'),
      targets: ['N1'],
    },
    {
      name: 'a node whose gossip was not read',
      snapshot: three().lose(facts.gossip, 'N2', 'RP3002'),
      targets: ['N2'],
    },
    {
      name: 'an admin with an old view',
      snapshot: three().change(facts.clusterState, (view) => ({ ...view, refreshedAgoMs: 60_000 }), 'N1'),
      targets: ['N1'],
    },
    {
      name: 'a view that was never refreshed',
      snapshot: three().change(facts.clusterState, (view) => ({ ...view, refreshedAgoMs: null }), 'N1'),
      targets: ['N1'],
    },
  ],
  skipped: [{ name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() }],
})
