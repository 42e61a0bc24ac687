import { facts } from '@restate-preflight/core'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withIdent, withRegistration } from '../../../test/broken-clusters.ts'
import { nodesHaveWork } from './nodes-have-work.ts'

/** Four nodes. N4 has no replica of a partition. */
const withoutPartitions = (partitions = 24): ClusterBuilder => {
  const builder = clusterBuilder({ nodes: 4, partitions })
  for (let id = 0; id < partitions; id++)
    builder.change(
      facts.epoch,
      (epoch) =>
        epoch && { ...epoch, current: { ...epoch.current, replicaSet: [1 + (id % 3), 1 + ((id + 1) % 3)] } },
      String(id),
    )
  return builder
}

/** Four nodes. N4 stores none of the logs. */
const withoutLogs = (): ClusterBuilder =>
  clusterBuilder({ nodes: 4, partitions: 24 }).change(facts.logs, (logs) => ({
    ...logs,
    logs: logs.logs.map((log) => ({
      ...log,
      chain: log.chain.map((segment) =>
        segment.loglet.kind === 'replicated'
          ? { ...segment, loglet: { ...segment.loglet, nodeset: [1, 2, 3] } }
          : segment,
      ),
    })),
  }))

checkTester(nodesHaveWork, {
  passes: [
    { name: 'a cluster with evenly spread work', snapshot: clusterBuilder({ nodes: 4, partitions: 24 }) },
    { name: 'a small cluster, in which a node can be left out by chance', snapshot: withoutPartitions(6) },
    {
      name: 'a worker that is being drained',
      snapshot: withRegistration(withoutPartitions(), 4, { workerState: 'draining' }),
    },
    {
      name: 'a log server that accepts no new data',
      snapshot: withRegistration(withoutLogs(), 4, { storageState: 'read-only' }),
    },
  ],
  finds: [
    {
      name: 'a worker without partitions',
      snapshot: withoutPartitions(),
      findings: [
        {
          message: 'few-partitions',
          targets: ['N4'],
          data: { share: 'n4 (N4) has 0 partitions; the average is 12' },
        },
      ],
    },
    {
      name: 'a log server that was added later',
      snapshot: withoutLogs(),
      findings: [
        {
          message: 'few-logs',
          targets: ['N4'],
          data: { share: 'n4 (N4) has 0 logs; the average is 18' },
          commands: [],
        },
      ],
    },
  ],
  unknown: [
    {
      name: 'epochs that could not be read',
      snapshot: clusterBuilder({ nodes: 1 }).lose(facts.epoch, '0', 'RP3001'),
      targets: ['N1'],
    },
  ],
  skipped: [
    {
      name: 'a node that started less than an hour ago',
      snapshot: withIdent(withoutLogs(), 'N4', { ageSeconds: 3_500 }),
      targets: ['N4'],
    },
    { name: 'a node that does not answer', snapshot: clusterBuilder().down('N3'), targets: ['N3'] },
  ],
})
