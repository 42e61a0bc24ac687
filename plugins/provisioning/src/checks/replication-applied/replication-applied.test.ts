import { facts } from '@restate-preflight/core'
import { clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { replicationApplied } from './replication-applied.ts'

/** A cluster with these copies of logs and partitions, and with `default-replication` on N2 and N3. */
const keeping = (logs: number, partitions: number, setting: string) => {
  const builder = clusterBuilder()
    .change(facts.logs, (own) => ({
      ...own,
      defaultProvider: { kind: 'replicated' as const, replication: { node: logs }, targetNodesetSize: 0 },
    }))
    .change(facts.partitionTable, (table) => ({ ...table, replication: { node: partitions } }))
  for (const node of ['N2', 'N3'])
    builder.change(facts.settings, (settings) => ({ ...settings, 'default-replication': setting }), node)
  return builder
}

checkTester(replicationApplied, {
  passes: [
    { name: 'the configured replication', snapshot: keeping(2, 2, '2') },
    { name: 'more copies than configured', snapshot: keeping(3, 3, '2') },
    {
      name: 'the deprecated replication to all nodes',
      snapshot: keeping(3, 2, '3').change(facts.partitionTable, (table) => ({ ...table, replication: null })),
    },
  ],
  finds: [
    {
      name: 'copies that may all be in one zone, although the setting requires two',
      snapshot: keeping(3, 2, '{zone: 2}'),
      findings: [
        {
          message: 'ignored',
          targets: ['cluster', 'N2', 'N3'],
          data: {
            used: 'the replication of logs is 3 and the replication of partitions is 2',
          },
        },
      ],
    },
    {
      name: 'a setting that was changed after the cluster was provisioned',
      snapshot: keeping(1, 2, '2'),
      findings: [
        {
          message: 'ignored',
          severity: 'low',
          targets: ['cluster', 'N2', 'N3'],
          data: {
            nodes: ['N2', 'N3'],
            wanted: '2',
            used: 'the replication of logs is 1',
          },
          commands: [
            'restate-preflight check health/survives-node-loss',
            'restate-preflight explain provisioning/replication-applied',
          ],
        },
      ],
    },
    {
      name: 'a single copy of logs and partitions',
      snapshot: keeping(1, 1, '2'),
      findings: [
        {
          message: 'ignored',
          targets: ['cluster', 'N2', 'N3'],
          data: {
            nodes: ['N2', 'N3'],
            wanted: '2',
            used: 'the replication of logs is 1 and the replication of partitions is 1',
          },
        },
      ],
    },
    {
      name: 'a single copy of logs, next to the deprecated replication of partitions to all nodes',
      snapshot: keeping(1, 2, '2').change(facts.partitionTable, (table) => ({ ...table, replication: null })),
      findings: [
        {
          message: 'ignored',
          targets: ['cluster', 'N2', 'N3'],
          data: { nodes: ['N2', 'N3'], wanted: '2', used: 'the replication of logs is 1' },
        },
      ],
    },
    {
      name: 'more copies than there are log servers',
      snapshot: keeping(2, 2, '4'),
      findings: [{ message: 'ignored', targets: ['cluster', 'N2', 'N3'] }],
    },
    {
      name: 'copies in several zones although the nodes have no location',
      snapshot: keeping(2, 2, '{zone: 2, node: 3}'),
      findings: [{ message: 'ignored', targets: ['cluster', 'N2', 'N3'] }],
    },
  ],
  unknown: [
    {
      name: 'a node that does not report its settings',
      snapshot: keeping(2, 2, '2').lose(facts.settings, 'N2', 'RP3002'),
      targets: ['cluster'],
    },
  ],
  skipped: [
    { name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() },
    { name: 'a version that does not report its settings', snapshot: clusterBuilder({ version: '1.6.2' }) },
  ],
})
