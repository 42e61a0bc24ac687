import { facts } from '@restate-preflight/core'
import type {
  EpochMetadata,
  Loglet,
  RegisteredNode,
  ReplicationProperty,
} from '@restate-preflight/core/model'
import type { ClusterBuilder } from '@restate-preflight/testkit'

/** Changes entries of the nodes configuration, by node ID. */
export const changeNodes = (
  builder: ClusterBuilder,
  changes: { readonly [id: number]: Partial<RegisteredNode> },
): ClusterBuilder =>
  builder.change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node) => ({ ...node, ...changes[node.id] })),
  }))

/** Changes the stored epoch of a partition. */
export const changeEpoch = (
  builder: ClusterBuilder,
  partition: number,
  changes: Partial<EpochMetadata>,
): ClusterBuilder =>
  builder.change(facts.epoch, (epoch) => epoch && { ...epoch, ...changes }, String(partition))

/** Only the leader of the partition can then lead it. */
export const freezeElection = (builder: ClusterBuilder, partition: number): ClusterBuilder =>
  changeEpoch(builder, partition, { leadershipPolicy: { freeze: { reason: 'test' } } })

/** Gives each log one segment for each of its loglets. */
export const setChains = (
  builder: ClusterBuilder,
  listLoglets: (log: number) => readonly Loglet[],
): ClusterBuilder =>
  builder.change(facts.logs, (value) => ({
    ...value,
    logs: value.logs.map((log) => ({
      ...log,
      chain: listLoglets(log.id).map((loglet, index) => ({
        baseLsn: String(index + 1),
        index,
        createdAt: null,
        loglet,
      })),
    })),
  }))

/** A loglet with two copies on these log servers. The first one is its sequencer. */
export const storedOn = (first: number, ...others: readonly number[]): Loglet => ({
  kind: 'replicated',
  logletId: '0',
  sequencer: { id: first, generation: 1 },
  replication: { node: 2 },
  nodeset: [first, ...others],
})

/** Sets the replication of new log segments, and of partitions. */
export const replicate = (
  builder: ClusterBuilder,
  ofLogs: ReplicationProperty,
  ofPartitions: ReplicationProperty = { node: 2 },
): ClusterBuilder =>
  builder
    .change(facts.logs, (logs) => ({
      ...logs,
      defaultProvider: { kind: 'replicated' as const, replication: ofLogs, targetNodesetSize: 0 },
    }))
    .change(facts.partitionTable, (table) => ({ ...table, replication: ofPartitions }))
