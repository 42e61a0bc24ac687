/**
 * The built-in facts.
 * @packageDocumentation
 */

import { declareFact } from './fact.ts'
import type { ClusterState, NodeState, Stage } from './lifecycle/state.ts'
import {
  formatNodeId,
  type CallProbes,
  type ClusterStateView,
  type DecodeFailure,
  type EpochMetadata,
  type GenerationalNodeId,
  type GossipView,
  type Ident,
  type Instant,
  type Json,
  type LogletTails,
  type Logs,
  type MetadataKey,
  type MetadataServerView,
  type NodeMetrics,
  type NodeSettings,
  type NodesConfiguration,
  type PartitionTable,
  type Pods,
  type U64,
} from './model/index.ts'
import { serviceFacts } from './service-facts.ts'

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

/** A metadata value from one source without its body, for comparison. */
export interface MetadataDigest {
  /**
   * In the store, the version of the envelope. In a cache, the version in the body, or null if it cannot be decoded. An empty cache
   * has version 0.
   */
  readonly version: number | null
  /** The version in the body; null if it cannot be decoded. */
  readonly bodyVersion: number | null
  readonly bytes: number
  readonly codec: number | null
  /** SHA-256 of the canonical body; null if it cannot be decoded. */
  readonly digest: string | null
  readonly failure: DecodeFailure | null
  readonly unknownFields: readonly string[]
}

/** A linearizable read of `nodes_config` through one node. */
export interface LinearizableRead {
  /** Null if the key does not exist: the store is provisioned, but empty. */
  readonly version: number | null
  readonly clusterFingerprint: U64 | null
  readonly tookMs: number
}

/** The state of the cluster and its nodes in an earlier snapshot, for comparison. */
export interface EarlierSnapshot {
  readonly takenAt: Instant
  readonly state: ClusterState
  /** The furthest stage of the lifecycle up to then, over all earlier snapshots. */
  readonly reached: Stage
  readonly fingerprint: U64 | null
  /** The cluster that another one has replaced within the last day, and when it was last seen. */
  readonly replaced?: { readonly fingerprint: U64; readonly seenAt: Instant } | undefined
  readonly nodes: readonly {
    readonly key: string
    readonly address: string
    readonly state: NodeState
    readonly reached: Stage
    readonly generation: number | null
  }[]
  /** The metadata at that time; missing in snapshots of older versions. */
  readonly metadata?: EarlierMetadata
}

/** The parts of the metadata that are compared with a later snapshot, if they were ever read. */
export interface EarlierMetadata {
  /** The highest version of each key in the store so far. */
  readonly versions: { readonly [key: string]: number }
  /** All features that `nodes_config` has had; null if it never contained a list of features. */
  readonly features: readonly string[] | null
  /** The policies of partitions, by partition ID. */
  readonly policies: { readonly [partition: string]: PartitionPolicies }
}

/** Settings of operators for a partition; null if not set. */
export interface PartitionPolicies {
  readonly leadership: Json
  readonly placement: Json
}

/** What earlier runs of the same cluster have recorded. */
export interface RecordedHistory {
  /** The last 24 hours of each node, by node ID. */
  readonly nodes: { readonly [node: string]: { readonly restarts: number; readonly outages: number } }
  /** Leader elections of the metadata store; null if unknown. */
  readonly elections: DailyCount | null
  /** Leader changes of all partitions together; null if unknown. */
  readonly leaderChanges: DailyCount | null
  /** When growing numbers reach their limits, by the name of the metric. */
  readonly limits: { readonly [metric: string]: readonly LimitArrival[] }
  /** The IDs of the logs that grow fastest, at most three. */
  readonly growingLogs: readonly string[]
}

/** How often something happened in the last 24 hours, and on a usual day before. */
export interface DailyCount {
  readonly lastDay: number
  readonly usual: number
}

/** When a number is expected to reach its limit. */
export interface LimitArrival {
  /** The node ID; null for the cluster. */
  readonly node: string | null
  readonly at: Instant
  /** It is reached between `earliest` and `latest` in 80 % of the cases. */
  readonly earliest: Instant
  /** Null if it may never be reached. */
  readonly latest: Instant | null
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

/** Versions of the cached keys, read from the store again at the end; null for a key that does not exist. */
export type StoredVersions = { readonly [key in MetadataKey]: number | null } & {
  /** Missing in snapshots of older versions. */
  readonly schema_registry?: number | null
}

const briefDigest = (value: MetadataDigest) => ({
  version: value.version,
  bytes: value.bytes,
  ...(value.failure === null ? {} : { failure: `${value.failure.path}: ${value.failure.reason}` }),
})

/** Only unusual values, because a node has about a dozen databases and two dozen memory pools. */
const briefMetrics = ({ bytes, databases, failureDetector, blockedPartitions, absent }: NodeMetrics) => ({
  bytes,
  stalled: (databases ?? []).filter(({ isWriteStopped }) => isWriteStopped === true).map(({ name }) => name),
  backgroundErrors: (databases ?? []).reduce((sum, { backgroundErrors }) => sum + (backgroundErrors ?? 0), 0),
  lonely: failureDetector?.lonely ?? null,
  blockedPartitions: (blockedPartitions ?? [])
    .slice(0, 5)
    .map(({ partition, reason }) => `${partition}: ${reason}`),
  absent: absent.length,
})

/** The built-in facts. Reports and snapshots refer to them by ID. */
export const facts = {
  addressContact: declareFact<AddressContact, 'address'>({
    id: 'address.contact',
    per: 'address',
    summary: 'the node that answers on a given address',
  }),
  ident: declareFact<Ident, 'node'>({
    id: 'node.ident',
    per: 'node',
    summary: 'the identity and status of the node (GetIdent)',
    brief: (ident) => ({
      status: ident.status,
      nodeId: ident.nodeId === null ? null : formatNodeId(ident.nodeId),
      metadataServer: ident.metadataServerStatus,
      ageSeconds: ident.ageSeconds,
    }),
  }),
  advertised: declareFact<AdvertisedContact, 'node'>({
    id: 'node.advertised',
    per: 'node',
    summary: 'the node that answers on the registered address of the node',
    brief: ({ address, nodeId, certificate }) => ({
      address,
      nodeId: nodeId === null ? null : formatNodeId(nodeId),
      ...(certificate === undefined ? {} : { certificateValidTo: certificate.validTo }),
    }),
  }),
  cachedNodesConfiguration: declareFact<MetadataDigest, 'node'>({
    id: 'node.cached-nodes-config',
    per: 'node',
    summary: "nodes_config in the node's cache (GetMetadata)",
    costly: true,
    brief: briefDigest,
  }),
  cachedPartitionTable: declareFact<MetadataDigest, 'node'>({
    id: 'node.cached-partition-table',
    per: 'node',
    summary: "partition_table in the node's cache (GetMetadata)",
    costly: true,
    brief: briefDigest,
  }),
  cachedLogs: declareFact<MetadataDigest, 'node'>({
    id: 'node.cached-logs',
    per: 'node',
    summary: "bifrost_config in the node's cache (GetMetadata)",
    costly: true,
    brief: briefDigest,
  }),
  fingerprint: declareFact<U64 | null, 'node'>({
    id: 'node.fingerprint',
    per: 'node',
    summary:
      "the fingerprint of the node's cluster, from nodes_config in its cache or in its metadata store; null if there is none",
  }),
  metadataServer: declareFact<MetadataServerView, 'node'>({
    id: 'node.metadata-server',
    per: 'node',
    summary: 'the Raft status of the metadata server (MetadataServerSvc.Status)',
    brief: (view) => ({
      status: view.status,
      leader: view.leader === null ? null : `N${view.leader}`,
      members: Object.keys(view.configuration?.members ?? {}).map((id) => `N${id}`),
      term: view.raft?.term ?? null,
    }),
  }),
  clusterState: declareFact<ClusterStateView, 'node'>({
    id: 'node.cluster-state',
    per: 'node',
    summary: "an admin node's view of the cluster (GetClusterState)",
    brief: (view) => ({
      refreshedAgoMs: view.refreshedAgoMs,
      alive: view.nodes.filter(({ state }) => state === 'alive').map(({ id }) => `N${id}`),
      dead: view.nodes.filter(({ state }) => state === 'dead').map(({ id }) => `N${id}`),
    }),
  }),
  linearizableRead: declareFact<LinearizableRead, 'node'>({
    id: 'node.linearizable-read',
    per: 'node',
    summary: 'a linearizable read of nodes_config through the node (MetadataProxySvc.Get)',
  }),
  metrics: declareFact<NodeMetrics, 'node'>({
    id: 'node.metrics',
    per: 'node',
    summary: 'selected metrics of the node (GET /metrics)',
    costly: true,
    brief: briefMetrics,
  }),
  gossip: declareFact<GossipView, 'node'>({
    id: 'node.gossip',
    per: 'node',
    summary:
      'the nodes that are alive according to the gossip of an admin node (ClusterCtrlSvc.Query of the table nodes)',
    costly: true,
    brief: ({ nodes }) => Object.fromEntries(nodes.map(({ id, state }) => [`N${id}`, state])),
  }),
  settings: declareFact<NodeSettings, 'node'>({
    id: 'node.settings',
    per: 'node',
    summary: 'a fixed list of node settings without secrets (ClusterCtrlSvc.Query of the table config)',
    brief: (settings) => ({ settings: Object.keys(settings).length }),
  }),
  probes: declareFact<CallProbes, 'cluster'>({
    id: 'calls.probes',
    per: 'cluster',
    summary: 'which partitions answer through which ingress (GET /restate/invocation/ID/output)',
    brief: ({ ingresses }) =>
      ingresses.slice(0, 10).map(({ node, answered, unanswered, error }) => ({
        node,
        answered: answered.length,
        unanswered: unanswered.length,
        error: error?.code ?? null,
      })),
  }),
  pods: declareFact<Pods, 'cluster'>({
    id: 'kubernetes.pods',
    per: 'cluster',
    summary: 'the pods of the nodes, with their states, Kubernetes nodes and zones (--namespace)',
    brief: ({ pods }) =>
      pods.slice(0, 10).map(({ name, status, kubeNode, zone }) => ({ name, status, kubeNode, zone })),
  }),
  earlierSnapshot: declareFact<EarlierSnapshot, 'cluster'>({
    id: 'run.earlier-snapshot',
    per: 'cluster',
    summary: 'the state of the cluster and its nodes in an earlier snapshot (--since FILE)',
    brief: ({ takenAt, state }) => ({ takenAt, state }),
  }),
  history: declareFact<RecordedHistory, 'cluster'>({
    id: 'run.history',
    per: 'cluster',
    summary: 'restarts, outages, elections and forecasts from earlier runs (--record)',
  }),
  stuckLeaders: declareFact<readonly string[], 'partition'>({
    id: 'run.stuck-leaders',
    per: 'partition',
    summary:
      'the nodes that lead the partition, have records to apply, and applied none for 6 seconds; derived from the re-checks of the run',
  }),
  brokenLogLinks: declareFact<readonly BrokenLogLinks[], 'cluster'>({
    id: 'run.broken-log-links',
    per: 'cluster',
    summary:
      'the log servers that receive nothing from a sequencer; derived from the tails of the loglets and the re-checks of the run',
    brief: (links) => links.slice(0, 10).map(({ sequencer, servers }) => ({ sequencer, servers })),
  }),
  stored: declareFact<MetadataDigest | null, 'metadata-key'>({
    id: 'metadata.stored',
    per: 'metadata-key',
    summary: 'the value of a key in the metadata store; null if the key does not exist',
    brief: (value) => (value === null ? null : briefDigest(value)),
  }),
  storedAfter: declareFact<StoredVersions, 'cluster'>({
    id: 'metadata.stored-after',
    per: 'cluster',
    summary: 'the versions in the metadata store after all nodes have reported theirs',
  }),
  nodesConfiguration: declareFact<NodesConfiguration, 'cluster'>({
    id: 'metadata.nodes-config',
    per: 'cluster',
    summary:
      'the node configuration (nodes_config) from the metadata store or, if it cannot be read, from the newest cache',
    brief: ({ version, nodes }) => ({ version, nodes: nodes.map(({ id }) => `N${id}`) }),
  }),
  partitionTable: declareFact<PartitionTable, 'cluster'>({
    id: 'metadata.partition-table',
    per: 'cluster',
    summary:
      'the partition table (partition_table) from the metadata store or, if it cannot be read, from the newest cache',
    brief: ({ version, partitions }) => ({ version, partitions: partitions.length }),
  }),
  logs: declareFact<Logs, 'cluster'>({
    id: 'metadata.logs',
    per: 'cluster',
    summary:
      'the log configuration (bifrost_config) from the metadata store or, if it cannot be read, from the newest cache',
    brief: ({ version, logs }) => ({ version, logs: logs.length }),
  }),
  epoch: declareFact<EpochMetadata | null, 'partition'>({
    id: 'partition.epoch',
    per: 'partition',
    summary:
      'the epoch metadata of the partition (pp_epoch_N) from the metadata store; null if the key does not exist',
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
  trimPoint: declareFact<U64, 'partition'>({
    id: 'partition.trim-point',
    per: 'partition',
    summary:
      'the last LSN that was trimmed from the log of the partition; 0 if none was (ClusterCtrlSvc.Query of the table loglet_workers)',
  }),
  logletTails: declareFact<LogletTails, 'cluster'>({
    id: 'logs.loglet-tails',
    per: 'cluster',
    summary:
      'how far each log server has received the loglets that are in use (ClusterCtrlSvc.Query of the table loglet_workers)',
    brief: ({ copies, unanswered }) => ({ copies: copies.length, unanswered }),
  }),
  ...serviceFacts,
} as const
