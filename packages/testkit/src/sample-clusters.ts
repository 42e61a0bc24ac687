import { facts, type Snapshot } from '@restate-preflight/core'
import { errorCodes, withEarlierSnapshot } from '@restate-preflight/core/host'
import { cachedAt } from './cached-at.ts'
import { clusterBuilder, unprovisionedBuilder, type ClusterBuilder } from './cluster-builder.ts'
import { seeingDead } from './seeing-dead.ts'

/**
 * Snapshots for testing any check: healthy clusters of several sizes, with silent nodes, without a quorum, while starting, compared
 * with an earlier snapshot, not provisioned, a split cluster, and two with many problems. They only cover common findings, so add
 * `recorded` ones for your checks.
 */
export const sampleClusters = (): readonly Snapshot[] => [
  clusterBuilder().build(),
  clusterBuilder().down('N3').build(),
  withoutQuorum(clusterBuilder({ addresses: 3 })).build(),
  clusterBuilder({ nodes: 1, partitions: 1 }).build(),
  clusterBuilder({ nodes: 5, addresses: 5 }).build(),
  starting(clusterBuilder()).build(),
  withEarlierSnapshot(starting(clusterBuilder()).build(), clusterBuilder().build()),
  unprovisionedBuilder().build(),
  disordered(clusterBuilder().waiting(4)).build(),
  cutOff(clusterBuilder()).build(),
  clusterBuilder({ nodes: 2 }).set(facts.fingerprint, '99', 'N2').build(),
]

const withoutQuorum = (builder: ClusterBuilder): ClusterBuilder =>
  builder
    .down('N2', errorCodes.noAnswer)
    .down('N3')
    .lose(facts.linearizableRead, 'N1', errorCodes.noMetadataLeader)

const starting = (builder: ClusterBuilder): ClusterBuilder =>
  builder.change(
    facts.ident,
    (ident) => ({
      ...ident,
      status: 'starting-up' as const,
      workerStatus: 'starting-up' as const,
      ageSeconds: 3,
    }),
    'N2',
  )

/**
 * Inconsistent metadata, a reconfiguration that does not end, a lost disk, all nodes in one location, and a node without a cluster.
 */
const disordered = (builder: ClusterBuilder): ClusterBuilder =>
  builder
    .change(facts.nodesConfiguration, (configuration) => ({
      ...configuration,
      nodes: configuration.nodes.map((node) => ({
        ...node,
        location: 'here.1',
        storageState: node.id === 3 ? ('data-loss' as const) : node.storageState,
      })),
    }))
    .change(facts.partitionTable, (table) => ({ ...table, replication: { zone: 2 } }))
    .change(facts.logs, (logs) => ({
      ...logs,
      logs: logs.logs.map((log) => ({
        ...log,
        chain: log.chain.map((segment) =>
          segment.loglet.kind === 'replicated'
            ? { ...segment, loglet: { ...segment.loglet, replication: { zone: 2 } } }
            : segment,
        ),
      })),
    }))
    .change(
      facts.epoch,
      (epoch) =>
        epoch === null
          ? null
          : {
              ...epoch,
              next: { ...epoch.current, version: 3, replicaSet: [2, 3] },
              leadershipPolicy: { affinity: { Node: 1 } },
            },
      '0',
    )
    .change(facts.ident, cachedAt('bifrost_config', 9), 'N2')
    .change(facts.cachedPartitionTable, (cached) => ({ ...cached, digest: 'another' }), 'N2')
    .change(
      facts.metadataServer,
      (server) => ({
        ...server,
        configuration: { version: 3, members: { ...server.configuration?.members, 3: '17000000000999' } },
      }),
      'N2',
    )

/** Other nodes cannot reach N2, and N3 cannot reach any node, so some partitions have no leader. */
const cutOff = (builder: ClusterBuilder): ClusterBuilder => {
  builder
    .lose(facts.advertised, 'N2')
    .lose(facts.clusterState, 'N2', errorCodes.serviceNotReady)
    .lose(facts.linearizableRead, 'N3', errorCodes.noMetadataLeader)
    .change(facts.metadataServer, (server) => ({ ...server, leader: null }), 'N3')
  for (const admin of ['N1', 'N3']) builder.change(facts.clusterState, seeingDead(2), admin)
  return builder
}
