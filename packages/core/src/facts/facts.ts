/**
 * The built-in facts.
 * @packageDocumentation
 */

import { briefMetrics } from './brief-metrics.ts'
import { builtInFact, estimateBytes, rarely } from './fact-origin.ts'
import {
  type CallProbes,
  type ClusterStateView,
  type CrashingReplica,
  type EpochMetadata,
  formatNodeId,
  type GenerationalNodeId,
  type GossipView,
  type Ident,
  type Instant,
  type LogletTails,
  type Logs,
  type MetadataServerView,
  type MetadataWrites,
  type NodeClock,
  type NodeMetrics,
  type NodesConfiguration,
  type NodeSettings,
  type PartitionTable,
  type Pods,
  type StoreHealth,
  type U64,
  type WritesOfNode,
} from '../model/index.ts'
import { earlierRunFacts } from './earlier-run-facts.ts'
import { lastRoundFacts } from './last-round-facts.ts'
import { briefDigest, type MetadataDigest } from './metadata-digest.ts'
import { restarts } from './restarts-fact.ts'
import { serviceFacts } from './service-facts.ts'
import {
  getIdent,
  getMetadata,
  logsBytes,
  nodesBytes,
  proxyGet,
  query,
  reads,
  tableBytes,
} from './shared-reads.ts'
import { givenFacts } from './given-facts.ts'
import { memberReads } from './member-reads-fact.ts'

/** The node that answered on a given address. */
export interface AddressContact {
  /** The key of the node in the snapshot. */
  readonly node: string
}

/** The process that answers on the advertised address of a registered node. */
export interface AdvertisedContact {
  readonly address: string
  /** Null if the process has not joined a cluster. */
  readonly nodeId: GenerationalNodeId | null
  /** Missing if the address does not use TLS. */
  readonly certificate?: CertificateValidity
}

/** When the certificate of a node is valid. */
export interface CertificateValidity {
  readonly validFrom: Instant
  readonly validTo: Instant
}

/** A linearizable read of `nodes_config` through one node. */
export interface LinearizableRead {
  /** Null if the key does not exist: the store is provisioned, but empty. */
  readonly version: number | null
  readonly clusterFingerprint: U64 | null
  readonly tookMs: number
}

/** The log servers that receive nothing from a sequencer. Nodes are given by their keys. */
export interface BrokenLogLinks {
  readonly sequencer: string
  readonly servers: readonly string[]
  /** IDs of the logs of the sequencer that have one of these servers in their nodeset. */
  readonly logs: readonly number[]
  /** Those of them that have no write quorum without these servers. */
  readonly stalledLogs: readonly number[]
}

export type { StoredVersions } from './last-round-facts.ts'
export type { MetadataDigest } from './metadata-digest.ts'

const readFacts = {
  addressContact: builtInFact<AddressContact, 'address'>({
    id: 'address.contact',
    per: 'address',
    summary: 'the node that answers on a given address',
    // From the given address, assuming that there is only one.
    reads: [reads.ident, { per: 'run', rpcs: 1, bytes: nodesBytes, calls: [getMetadata] }],
  }),
  ident: builtInFact<Ident, 'node'>({
    id: 'node.ident',
    per: 'node',
    summary: 'the identity and status of the node (GetIdent)',
    reads: [reads.ident],
    brief: (ident) => ({
      status: ident.status,
      nodeId: ident.nodeId === null ? null : formatNodeId(ident.nodeId),
      metadataServer: ident.metadataServerStatus,
      ageSeconds: ident.ageSeconds,
    }),
  }),
  advertised: builtInFact<AdvertisedContact, 'node'>({
    id: 'node.advertised',
    per: 'node',
    summary: 'the node that answers on the registered address of the node',
    // Only if a given address is not the registered one.
    reads: [reads.ident, { per: 'run', rpcs: 1, bytes: estimateBytes(260), calls: [getIdent], isRare: true }],
    brief: ({ address, nodeId, certificate }) => ({
      address,
      nodeId: nodeId === null ? null : formatNodeId(nodeId),
      ...(certificate === undefined ? {} : { certificateValidTo: certificate.validTo }),
    }),
  }),
  cachedNodesConfiguration: builtInFact<MetadataDigest, 'node'>({
    id: 'node.cached-nodes-config',
    per: 'node',
    summary: "nodes_config in the node's cache (GetMetadata)",
    reads: [{ per: 'node', rpcs: 1, bytes: nodesBytes, calls: [getMetadata] }],
    costly: true,
    brief: briefDigest,
  }),
  cachedPartitionTable: builtInFact<MetadataDigest, 'node'>({
    id: 'node.cached-partition-table',
    per: 'node',
    summary: "partition_table in the node's cache (GetMetadata)",
    reads: [{ per: 'node', rpcs: 1, bytes: tableBytes, calls: [getMetadata] }],
    costly: true,
    brief: briefDigest,
  }),
  cachedLogs: builtInFact<MetadataDigest, 'node'>({
    id: 'node.cached-logs',
    per: 'node',
    summary: "bifrost_config in the node's cache (GetMetadata)",
    reads: [{ per: 'node', rpcs: 1, bytes: logsBytes, calls: [getMetadata] }],
    costly: true,
    brief: briefDigest,
  }),
  cachedRegistry: builtInFact<MetadataDigest, 'node'>({
    id: 'node.cached-registry',
    per: 'node',
    summary: "schema_registry in the node's cache (GetMetadata)",
    // The size is that for a few services.
    reads: [{ per: 'node', rpcs: 1, bytes: estimateBytes(3_000), calls: [getMetadata] }],
    costly: true,
    brief: briefDigest,
  }),
  fingerprint: builtInFact<U64 | null, 'node'>({
    id: 'node.fingerprint',
    per: 'node',
    summary:
      "the fingerprint of the node's cluster, from nodes_config in its cache or in its metadata store; null if there is none",
    reads: [reads.linearizable],
  }),
  metadataServer: builtInFact<MetadataServerView, 'node'>({
    id: 'node.metadata-server',
    per: 'node',
    summary: 'the Raft status of the metadata server (MetadataServerSvc.Status)',
    reads: [reads.metadataServerStatus],
    brief: (view) => ({
      status: view.status,
      leader: view.leader === null ? null : `N${view.leader}`,
      members: Object.keys(view.configuration?.members ?? {}).map((id) => `N${id}`),
      term: view.raft?.term ?? null,
    }),
  }),
  clusterState: builtInFact<ClusterStateView, 'node'>({
    id: 'node.cluster-state',
    per: 'node',
    summary: "an admin node's view of the cluster (GetClusterState)",
    reads: [reads.view],
    brief: (view) => ({
      refreshedAgoMs: view.refreshedAgoMs,
      alive: view.nodes.filter(({ state }) => state === 'alive').map(({ id }) => `N${id}`),
      dead: view.nodes.filter(({ state }) => state === 'dead').map(({ id }) => `N${id}`),
    }),
  }),
  linearizableRead: builtInFact<LinearizableRead, 'node'>({
    id: 'node.linearizable-read',
    per: 'node',
    summary: 'a linearizable read of nodes_config through the node (MetadataProxySvc.Get)',
    reads: [reads.linearizable],
  }),
  metrics: builtInFact<NodeMetrics, 'node'>({
    id: 'node.metrics',
    per: 'node',
    summary: 'selected metrics of the node (GET /metrics)',
    reads: [reads.metrics],
    costly: true,
    brief: briefMetrics,
  }),
  writeCounts: builtInFact<readonly WritesOfNode[], 'cluster'>({
    id: 'metadata.write-counts',
    per: 'cluster',
    summary:
      'how many metadata writes of each node have succeeded and failed; only read for an external store',
    reads: [rarely(reads.metrics)],
    brief: (counts) => counts.slice(0, 10).map((own) => ({ ...own })),
  }),
  crashingReplicas: builtInFact<readonly CrashingReplica[], 'cluster'>({
    id: 'partitions.crashing-replicas',
    per: 'cluster',
    summary:
      'the replicas that are starting after several errors; only read from nodes with a replica that is not active',
    reads: [reads.view, rarely(reads.metrics)],
    brief: (replicas) => replicas.slice(0, 10).map((own) => ({ ...own })),
  }),
  storeHealth: builtInFact<StoreHealth, 'cluster'>({
    id: 'metadata.store-health',
    per: 'cluster',
    summary: 'what etcd reports about itself at the addresses in the settings of the nodes (GET /health)',
    reads: [reads.storeHealth],
  }),
  clock: builtInFact<NodeClock, 'node'>({
    id: 'node.clock',
    per: 'node',
    summary: 'how far the clock of the node is ahead of this machine, from the times in its replies',
    // If clocks differ, imprecise ones are measured again.
    reads: [
      reads.ident,
      reads.view,
      { per: 'node', rpcs: 6, bytes: estimateBytes(1_560), calls: [getIdent], isRare: true },
    ],
  }),
  gossip: builtInFact<GossipView, 'node'>({
    id: 'node.gossip',
    per: 'node',
    summary:
      'the nodes that are alive according to the gossip of an admin node (ClusterCtrlSvc.Query of the table nodes)',
    reads: [{ per: 'node', rpcs: 1, bytes: estimateBytes(810, { perNode: 12 }), calls: [query] }],
    costly: true,
    brief: ({ nodes }) => Object.fromEntries(nodes.map(({ id, state }) => [`N${id}`, state])),
  }),
  settings: builtInFact<NodeSettings, 'node'>({
    id: 'node.settings',
    per: 'node',
    summary: 'a fixed list of node settings without secrets (ClusterCtrlSvc.Query of the table config)',
    reads: [{ per: 'run', rpcs: 1, bytes: estimateBytes(200, { perNode: 2_600 }), calls: [query] }],
    brief: (settings) => ({ settings: Object.keys(settings).length }),
  }),
  probes: builtInFact<CallProbes, 'cluster'>({
    id: 'calls.probes',
    per: 'cluster',
    summary: 'which partitions answer through which ingress (GET /restate/invocation/ID/output)',
    // Large clusters get fewer.
    reads: [
      { per: 'node', rpcs: 1, bytes: estimateBytes(60), calls: ['GET /restate/health'] },
      reads.partitionProbes,
    ],
    brief: ({ ingresses }) =>
      ingresses.slice(0, 10).map(({ node, answered, unanswered, error }) => ({
        node,
        answered: answered.length,
        unanswered: unanswered.length,
        error: error?.code ?? null,
      })),
  }),
  pods: builtInFact<Pods, 'cluster'>({
    id: 'kubernetes.pods',
    per: 'cluster',
    summary:
      'the pods of the nodes, with their states, Kubernetes nodes and zones, and the resources of restate-operator (--namespace)',
    reads: [],
    brief: ({ pods }) =>
      pods.slice(0, 10).map(({ name, status, kubeNode, zone }) => ({ name, status, kubeNode, zone })),
  }),
  stored: builtInFact<MetadataDigest | null, 'metadata-key'>({
    id: 'metadata.stored',
    per: 'metadata-key',
    summary: 'the value of a key in the metadata store; null if the key does not exist',
    // The size of the optional keys is that for a few services.
    reads: [
      reads.table,
      reads.logs,
      { per: 'run', rpcs: 2, bytes: estimateBytes(3_000), calls: [proxyGet] },
      reads.epochs,
    ],
    brief: (value) => (value === null ? null : briefDigest(value)),
  }),
  ...lastRoundFacts,
  nodesConfiguration: builtInFact<NodesConfiguration, 'cluster'>({
    id: 'metadata.nodes-config',
    per: 'cluster',
    summary:
      'the node configuration (nodes_config) from the metadata store or, if it cannot be read, from the newest cache',
    reads: [reads.linearizable],
    brief: ({ version, nodes }) => ({ version, nodes: nodes.map(({ id }) => `N${id}`) }),
  }),
  partitionTable: builtInFact<PartitionTable, 'cluster'>({
    id: 'metadata.partition-table',
    per: 'cluster',
    summary:
      'the partition table (partition_table) from the metadata store or, if it cannot be read, from the newest cache',
    reads: [reads.table],
    brief: ({ version, partitions }) => ({ version, partitions: partitions.length }),
  }),
  logs: builtInFact<Logs, 'cluster'>({
    id: 'metadata.logs',
    per: 'cluster',
    summary:
      'the log configuration (bifrost_config) from the metadata store or, if it cannot be read, from the newest cache',
    reads: [reads.logs],
    brief: ({ version, logs }) => ({ version, logs: logs.length }),
  }),
  epoch: builtInFact<EpochMetadata | null, 'partition'>({
    id: 'partition.epoch',
    per: 'partition',
    summary:
      'the epoch metadata of the partition (pp_epoch_N) from the metadata store; null if the key does not exist',
    reads: [reads.table, reads.epochs],
    brief: (epoch) =>
      epoch === null
        ? null
        : {
            version: epoch.version,
            epoch: epoch.epoch,
            leader: epoch.leader === null ? null : formatNodeId(epoch.leader.nodeId),
            replicaSet: epoch.current.replicaSet.map((id) => `N${id}`),
          },
  }),
  trimPoint: builtInFact<U64, 'partition'>({
    id: 'partition.trim-point',
    per: 'partition',
    summary:
      'the last LSN that was trimmed from the log of the partition; 0 if none was (ClusterCtrlSvc.Query of the table loglet_workers)',
    // Logs that the log servers have not used since they started need a request each, as do all logs before 1.7.
    reads: [reads.table, reads.logs, reads.logDescription],
  }),
  logletTails: builtInFact<LogletTails, 'cluster'>({
    id: 'logs.loglet-tails',
    per: 'cluster',
    summary:
      'how far each log server has received the loglets that are in use (ClusterCtrlSvc.Query of the table loglet_workers)',
    reads: [
      { per: 'run', rpcs: 1, bytes: estimateBytes(600, { perNode: 600, perPartition: 120 }), calls: [query] },
    ],
    brief: ({ copies, unanswered }) => ({ copies: copies.length, unanswered }),
  }),
} as const

/** The built-in facts. Reports and snapshots refer to them by ID. */
export const facts = {
  ...readFacts,
  ...earlierRunFacts,
  stuckLeaders: builtInFact<readonly string[], 'partition'>({
    id: 'run.stuck-leaders',
    per: 'partition',
    summary:
      'the nodes that lead the partition, have records to apply, and applied none for 6 seconds; derived from the re-checks of the run',
    compares: [readFacts.clusterState],
    uses: [readFacts.partitionTable],
  }),
  brokenLogLinks: builtInFact<readonly BrokenLogLinks[], 'cluster'>({
    id: 'run.broken-log-links',
    per: 'cluster',
    summary:
      'the log servers that receive nothing from a sequencer; derived from the tails of the loglets and the re-checks of the run',
    compares: [readFacts.logs, readFacts.logletTails],
    uses: [readFacts.settings],
    brief: (links) => links.slice(0, 10).map(({ sequencer, servers }) => ({ sequencer, servers })),
  }),
  metadataWrites: builtInFact<MetadataWrites, 'cluster'>({
    id: 'run.metadata-writes',
    per: 'cluster',
    summary: 'whether an external metadata store accepts writes; derived from the re-checks of the run',
    compares: [readFacts.writeCounts],
    uses: [readFacts.storeHealth, readFacts.settings],
  }),
  restarts,
  memberReads,
  ...serviceFacts,
  ...givenFacts,
} as const
