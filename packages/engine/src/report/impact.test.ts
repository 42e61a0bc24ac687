import { buildStatus } from './build-report.ts'
import { facts } from '@restate-preflight/core'
import type { Segment } from '@restate-preflight/core/model'
import { lifecycleOf } from '@restate-preflight/core/host'
import type { Impact } from './report.ts'
import { describe, expect, it } from 'vitest'
import { clusterBuilder, unprovisionedBuilder, type ClusterBuilder } from '@restate-preflight/testkit'

const impactOf = (builder: ClusterBuilder): Impact => {
  const snapshot = builder.build()
  const { cluster } = buildStatus({
    tool: { name: 'restate-preflight', version: '0.1.0', plugins: [] },
    run: { id: 'r', profile: 'default', abortedBy: null },
    snapshot,
    lifecycle: lifecycleOf(snapshot),
  })
  return cluster.impact
}

/** No admin node sees a leader for these partitions. */
const withoutLeader = (builder: ClusterBuilder, ...ids: readonly number[]): ClusterBuilder =>
  ['N1', 'N2', 'N3'].reduce(
    (all, key) =>
      all.change(
        facts.clusterState,
        (view) => ({
          ...view,
          nodes: view.nodes.map((node) =>
            node.state === 'alive'
              ? {
                  ...node,
                  partitions: node.partitions.filter(({ partitionId }) => !ids.includes(partitionId)),
                }
              : node,
          ),
        }),
        key,
      ),
    builder,
  )

const seal: Segment = {
  baseLsn: '40',
  index: 1,
  createdAt: null,
  loglet: { kind: 'sealed', permanent: false, params: {} },
}

const sealedLog = (builder: ClusterBuilder): ClusterBuilder =>
  builder.change(facts.logs, (logs) => ({
    ...logs,
    logs: logs.logs.map((log) => (log.id === 2 ? { ...log, chain: [...log.chain, seal] } : log)),
  }))

describe('the impact of the state of a cluster', () => {
  it.each<readonly [string, ClusterBuilder, string | null, string]>([
    [
      'a healthy cluster',
      clusterBuilder(),
      null,
      'All 4 partitions answer through 3 ingresses. Survives the loss of any one node.',
    ],
    [
      'one partition',
      clusterBuilder({ partitions: 1 }),
      null,
      'The only partition answers through 3 ingresses. Survives the loss of any one node.',
    ],
    [
      'two partitions',
      clusterBuilder({ partitions: 2 }),
      null,
      'Both partitions answer through 3 ingresses. Survives the loss of any one node.',
    ],
    [
      'a node down that has no leaders',
      clusterBuilder({ partitions: 2 }).down('N3'),
      null,
      'Both partitions answer through 2 ingresses. The next failure can stop the metadata store.',
    ],
    [
      'a node down, with enough others to survive another failure',
      clusterBuilder({ nodes: 7, partitions: 1 })
        .change(facts.logs, (logs) => ({ ...logs, logs: [] }))
        .down('N7'),
      null,
      'The only partition answers through 6 ingresses. Survives the loss of any one node.',
    ],
    [
      'nodes that were not asked',
      clusterBuilder().down('N2', 'RP6005').down('N3', 'RP6005'),
      null,
      'All 4 partitions answer through 1 ingress.',
    ],
    [
      'a leader that hangs',
      clusterBuilder({ partitions: 8 }).down('N2', 'RP3001'),
      '3 of 8 partitions are stalled because n2 (N2) hangs',
      'Calls to their keys wait.',
    ],
    [
      'one partition whose leader is down',
      clusterBuilder().down('N3'),
      '1 of 4 partitions is stalled because n3 (N3) is unreachable',
      'Calls to their keys wait.',
    ],
    [
      'a lost majority',
      clusterBuilder().down('N1').down('N2').lose(facts.linearizableRead, 'N3', 'RP4003'),
      'all 4 partitions are stalled because n1 (N1) and n2 (N2) are unreachable',
      'All calls wait. The metadata store has no quorum.',
    ],
    [
      'a partition without a leader',
      withoutLeader(clusterBuilder(), 1),
      '1 of 4 partitions is stalled because it has no leader',
      'Calls to their keys wait.',
    ],
    [
      'partitions without a leader',
      withoutLeader(clusterBuilder(), 1, 2),
      '2 of 4 partitions are stalled because they have no leader',
      'Calls to their keys wait.',
    ],
    [
      'a sealed log that cannot get a new segment',
      sealedLog(clusterBuilder()).change(facts.nodesConfiguration, (configuration) => ({
        ...configuration,
        nodes: configuration.nodes.map((node) => ({ ...node, storageState: 'read-only' as const })),
      })),
      '1 of 4 partitions is stalled because its log does not accept writes',
      'Calls to their keys wait.',
    ],
    [
      'a sealed log that gets a new segment with the next record',
      sealedLog(clusterBuilder()),
      null,
      'All 4 partitions answer through 3 ingresses. Survives the loss of any one node.',
    ],
    [
      'a metadata store that cannot be read',
      ['N1', 'N2', 'N3'].reduce(
        (all, key) => all.lose(facts.linearizableRead, key, 'RP4003'),
        clusterBuilder(),
      ),
      'the metadata store does not answer',
      'Partitions keep their leaders. No partition can get a new leader, and deployments fail.',
    ],
    [
      'nodes that belong to no cluster',
      unprovisionedBuilder(),
      'the cluster is not provisioned yet',
      'Calls get no answer until then.',
    ],
    [
      'no node that answers',
      clusterBuilder({ nodes: 1 }).down('N1').lose(facts.nodesConfiguration),
      'no node answers',
      'Nothing is known about the cluster.',
    ],
  ])('of %s', (_, builder, problem, effect) => {
    expect(impactOf(builder)).toMatchObject({ problem, effect })
  })

  it('counts the partitions that are stalled, and names the nodes that cause it', () => {
    expect(impactOf(clusterBuilder({ partitions: 8 }).down('N2', 'RP3001'))).toMatchObject({
      stoppedPartitions: 3,
      nodes: ['N2'],
    })
  })
})

it('names a broken link, and the ingresses that work', () => {
  expect(impactOf(clusterBuilder().unanswered('N2', [2]))).toEqual({
    problem: 'calls through n2 (N2) do not reach n3 (N3)',
    effect: '1 of 4 partitions does not answer through n2 (N2). It answers through n1 (N1) and n3 (N3).',
    nodes: ['N2', 'N3'],
    stoppedPartitions: 0,
  })
})

it.each([
  [['w1', 'w2', 'w1'], 'Survives the loss of one pod, but stops if the Kubernetes node w1 fails.'],
  [['w1', 'w2', 'w3'], 'Survives the loss of any one node.'],
  [['w1', null, null], 'Survives the loss of any one node.'],
])('counts the machines %j', (machines, sentence) => {
  const state = { status: 'Running', message: null, restarts: 0, lastExit: null, zone: null }
  const pods = machines.map((kubeNode, index) => ({
    ...state,
    name: `restate-${index}`,
    node: `N${index + 1}`,
    kubeNode,
  }))
  expect(impactOf(clusterBuilder().set(facts.pods, { pods, error: null })).effect).toBe(
    `All 4 partitions answer through 3 ingresses. ${sentence}`,
  )
})
