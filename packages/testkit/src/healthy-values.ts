import type { MetadataDigest } from '@restate-preflight/core'
import type {
  CallProbes,
  ClusterStateView,
  EpochMetadata,
  GossipView,
  Ident,
  LogletTails,
  Logs,
  MetadataServerView,
  NodeMetrics,
  NodeSettings,
  NodesConfiguration,
  PartitionTable,
} from '@restate-preflight/core/model'

/** The fingerprint of built clusters. It exceeds 2^53, so it would lose digits as a number. */
export const testFingerprint = '12345678901234567891'

/** The fabric address of a node in built snapshots. */
export const addressOf = (id: number): string => `http://127.0.0.1:${5000 + id}`

const roles = ['admin', 'http-ingress', 'log-server', 'metadata-server', 'worker']
const longAgo = '2026-01-01T08:00:00.000Z'

export const ident = (id: number): Ident => ({
  status: 'alive',
  nodeId: { id, generation: 1 },
  clusterName: 'test',
  roles,
  ageSeconds: 3600,
  adminStatus: 'ready',
  workerStatus: 'ready',
  logServerStatus: 'ready',
  metadataServerStatus: 'member',
  cachedVersions: { nodesConfiguration: 5, partitionTable: 5, logs: 5, schema: 0 },
  advertisedAddresses: [`http://127.0.0.1:${5000 + id}`],
})

/** All values have version 5. Equal keys have equal digests. */
export const metadataDigest = (key: string): MetadataDigest => ({
  version: 5,
  bodyVersion: 5,
  bytes: 500,
  codec: 2,
  digest: `digest of ${key} v5`,
  failure: null,
  unknownFields: [],
})

export const metadataServerView = (ids: readonly number[]): MetadataServerView => ({
  status: 'member',
  configuration: {
    version: 3,
    members: Object.fromEntries(ids.map((id) => [String(id), `17000000000${id}`])),
  },
  leader: ids[0] ?? null,
  raft: { term: '2', applied: '100', committed: '100', firstIndex: '1', lastIndex: '100' },
  snapshot: null,
})

/** The metrics of 1.8.1. */
export const nodeMetrics = (ids: readonly number[]): NodeMetrics => ({
  bytes: 250_000,
  databases: ['db', 'log-server', 'replicated-metadata-server'].map((name) => ({
    name,
    isWriteStopped: false,
    delayedWriteBytesPerSecond: 0,
    pendingCompactionBytes: 0,
    fileBytes: 0,
    backgroundErrors: 0,
    writeStallSeconds: 0,
  })),
  raft: { leader: ids[0] ?? null, applied: 100, committed: 100, firstIndex: 1, lastIndex: 100 },
  failureDetector: { nodes: { alive: ids.length, dead: 0, failing_over: 0, suspect: 0 }, lonely: false },
  blockedPartitions: [],
  recentWrites: { medianMs: 4, longestMs: 12 },
  memoryPools: [
    { name: 'fabric-default', usedBytes: 0, capacityBytes: 67_108_864 },
    { name: 'log-server-data', usedBytes: 1_048_576, capacityBytes: 114_085_072 },
  ],
  snapshotAgeSeconds: null,
  absent: [],
})

/** Every partition answers through every ingress. A large cluster has probes only for its first partitions. */
export const callProbes = (ids: readonly number[], partitions: readonly number[]): CallProbes => {
  const answered = partitions.slice(0, Math.ceil(1_024 / ids.length))
  return {
    partitions: answered.map((id) => ({ id, node: `N${leaderOf(id, ids)}` })),
    ingresses: ids.map((id) => ({
      node: `N${id}`,
      address: `http://127.0.0.1:${8000 + id}`,
      answered,
      unanswered: [],
      error: null,
    })),
    leftOut: { partitions: partitions.length - answered.length, links: 0 },
  }
}

/** Each log server has all records of every log. A query returns at most 20,000 rows. */
export const logletTails = (partitions: readonly number[], ids: readonly number[]): LogletTails => ({
  copies: partitions.slice(0, 20_000 / ids.length).flatMap((logId) =>
    ids.map((node) => ({
      logId,
      segment: 0,
      node,
      tail: 43,
      globalTail: 43,
      isSealed: false,
      silentSeconds: 5,
    })),
  ),
  unanswered: [],
})

export const gossipView = (ids: readonly number[]): GossipView => ({
  nodes: ids.map((id) => ({ id, state: 'alive' })),
})

/** Some of the defaults of 1.8.1. */
export const nodeSettings: NodeSettings = {
  'bifrost.replicated-loglet.sequencer-inactivity-timeout': '15s',
  'cluster-name': 'test',
  'default-replication': '1',
  'gossip-tick-interval': '100ms',
  'metadata-client.addresses': 'http:#111111111111 http:#222222222222',
  'networking.http2-keep-alive-interval': '1s',
  'rocksdb-total-memory-size': '2.0 GiB',
}

export const clusterStateView = (
  ids: readonly number[],
  partitions: readonly number[],
): ClusterStateView => ({
  refreshedAgoMs: 500,
  nodes: ids.map((id) => ({
    state: 'alive',
    id,
    nodeId: { id, generation: 1 },
    lastHeartbeatAt: '2026-01-01T11:59:59.000Z',
    uptimeSeconds: 3600,
    partitions: partitions
      .filter((partition) => replicaSetOf(partition, ids).includes(id))
      .map((partitionId) => {
        const mode = leaderOf(partitionId, ids) === id ? 'leader' : 'follower'
        return {
          partitionId,
          updatedAt: '2026-01-01T11:59:59.000Z',
          plannedMode: mode,
          effectiveMode: mode,
          replayStatus: 'active',
          lastObservedLeaderEpoch: '3',
          lastObservedLeaderNode: { id: leaderOf(partitionId, ids), generation: 1 },
          lastAppliedLsn: '42',
          durableLsn: '40',
          archivedLsn: null,
          targetTailLsn: null,
          appliedSchemaVersion: 0,
          enabledFeatures: ['journal_v2', 'vqueues', 'unique_random_seeds'],
          brokenReason: null,
        } as const
      }),
  })),
})

export const nodesConfiguration = (
  ids: readonly number[],
  names: readonly string[],
  version = '1.8.1',
): NodesConfiguration => ({
  version: 5,
  clusterName: 'test',
  clusterFingerprint: testFingerprint,
  nodes: ids.map((id, index) => ({
    id,
    name: names[index] ?? '',
    currentGeneration: { id, generation: 1 },
    address: `http://127.0.0.1:${5000 + id}`,
    roles,
    location: '',
    storageState: 'read-write',
    metadataServerState: 'member',
    workerState: 'active',
    binaryVersion: version,
  })),
  tombstones: [],
  nameLookup: Object.fromEntries(ids.map((id, index) => [names[index] ?? '', id])),
  modifiedAt: longAgo,
  features: ['controlled-idempotent-sharding'],
})

/** The 64-bit key range in equal parts. */
export const partitionTable = (partitions: readonly number[], ids: readonly number[]): PartitionTable => {
  const width = 2n ** 64n / BigInt(Math.max(partitions.length, 1))
  return {
    version: 5,
    numPartitions: partitions.length,
    partitions: partitions.map((id, index) => ({
      id,
      start: String(width * BigInt(index)),
      end: String(index === partitions.length - 1 ? 2n ** 64n - 1n : width * BigInt(index + 1) - 1n),
      logId: id,
    })),
    replication: { node: copies(ids) },
  }
}

export const logs = (partitions: readonly number[], ids: readonly number[]): Logs => ({
  version: 5,
  defaultProvider: { kind: 'replicated', replication: { node: copies(ids) }, targetNodesetSize: 0 },
  logs: partitions.map((id) => ({
    id,
    chain: [
      {
        baseLsn: '1',
        index: 0,
        createdAt: longAgo,
        loglet: {
          kind: 'replicated',
          logletId: String(BigInt(id) << 32n),
          sequencer: { id: leaderOf(id, ids), generation: 1 },
          replication: { node: copies(ids) },
          nodeset: ids,
        },
      },
    ],
  })),
  modifiedAt: longAgo,
})

export const epochMetadata = (partition: number, ids: readonly number[]): EpochMetadata => ({
  version: 5,
  epoch: '3',
  leader: { nodeId: { id: leaderOf(partition, ids), generation: 1 }, partitionId: partition },
  current: {
    version: 2,
    replication: { node: copies(ids) },
    replicaSet: replicaSetOf(partition, ids),
    modifiedAt: longAgo,
  },
  next: null,
  leadershipPolicy: null,
  placementPolicy: null,
})

const copies = (ids: readonly number[]): number => Math.min(2, ids.length)

const leaderOf = (partition: number, ids: readonly number[]): number => ids[partition % ids.length] ?? 1

const replicaSetOf = (partition: number, ids: readonly number[]): readonly number[] =>
  Array.from({ length: copies(ids) }, (_, offset) => ids[(partition + offset) % ids.length] ?? 1)
