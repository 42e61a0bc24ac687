import { facts } from '@restate-preflight/core'
import type { FailureDetectorMetrics } from '@restate-preflight/core/model'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withStranger } from '../../../test/broken-clusters.ts'
import { failureDetectorSeesPeers } from './failure-detector-sees-peers.ts'

const seeing = (
  builder: ClusterBuilder,
  node: string,
  failureDetector: FailureDetectorMetrics | null,
): ClusterBuilder => builder.change(facts.metrics, (metrics) => ({ ...metrics, failureDetector }), node)

const alive = (count: number, dead: number): FailureDetectorMetrics => ({
  nodes: { alive: count, dead, suspect: 0 },
  lonely: false,
})
const lonely: FailureDetectorMetrics = { nodes: { alive: 1, dead: 2 }, lonely: true }

checkTester(failureDetectorSeesPeers, {
  passes: [
    { name: 'nodes that see each other', snapshot: clusterBuilder() },
    { name: 'the registered nodes, not a stranger', snapshot: withStranger(clusterBuilder()) },
  ],
  finds: [
    {
      name: 'a node with a wrong clock, and a node that misses it, with the clock as the cause',
      snapshot: seeing(seeing(clusterBuilder(), 'N3', lonely), 'N1', alive(2, 1)).set(
        facts.clock,
        { minAheadMs: -30_005, maxAheadMs: -29_995 },
        'N3',
      ),
      findings: [
        {
          message: 'too-few-alive',
          targets: ['N1'],
          severity: 'medium',
          follows: ['health/clocks-agree N3'],
        },
        { message: 'lonely', targets: ['N3'], follows: ['health/clocks-agree N3'] },
      ],
    },
    {
      name: 'a node that sees no peers although all of them answer',
      snapshot: seeing(clusterBuilder(), 'N2', lonely),
      findings: [{ message: 'lonely', targets: ['N2'], severity: 'high', follows: [] }],
    },
    {
      name: 'the last node, which sees no peers because they are dead',
      snapshot: seeing(clusterBuilder().down('N2').down('N3'), 'N1', lonely),
      findings: [
        {
          message: 'lonely',
          targets: ['N1'],
          follows: ['health/node-alive N2', 'health/node-alive N3'],
        },
      ],
    },
    {
      name: 'a node that sees an answering peer as dead',
      snapshot: seeing(clusterBuilder(), 'N2', alive(2, 1)),
      findings: [
        {
          message: 'too-few-alive',
          targets: ['N2'],
          severity: 'medium',
          magnitude: 1,
          follows: [],
          data: { alive: 2, registered: 3, states: '2 alive, 1 dead' },
        },
      ],
    },
    {
      name: 'peers of a dead node, with that node as the cause',
      snapshot: seeing(seeing(clusterBuilder().down('N3'), 'N1', alive(2, 1)), 'N2', alive(2, 1)),
      findings: [
        { message: 'too-few-alive', targets: ['N1'], severity: 'medium', follows: ['health/node-alive N3'] },
        { message: 'too-few-alive', targets: ['N2'], severity: 'medium', follows: ['health/node-alive N3'] },
      ],
    },
    {
      name: 'a node that sees more dead peers than there are, without a cause',
      snapshot: seeing(clusterBuilder({ nodes: 4 }).down('N4'), 'N2', alive(2, 2)),
      findings: [
        { message: 'too-few-alive', targets: ['N2'], severity: 'medium', magnitude: 2, follows: [] },
      ],
    },
    {
      name: 'a node that misses its only peer',
      snapshot: seeing(seeing(clusterBuilder({ nodes: 2 }), 'N1', alive(2, 0)), 'N2', alive(1, 1)),
      findings: [{ message: 'too-few-alive', targets: ['N2'], severity: 'medium' }],
    },
  ],
  unknown: [
    {
      name: 'a node that exports no metrics of its failure detector',
      snapshot: seeing(clusterBuilder(), 'N2', null),
      targets: ['N2'],
    },
    {
      name: 'a failure detector without a count of live nodes',
      snapshot: seeing(clusterBuilder(), 'N2', { nodes: {}, lonely: false }),
      targets: ['N2'],
    },
  ],
  skipped: [{ name: 'a cluster of one node', snapshot: clusterBuilder({ nodes: 1 }) }],
})
