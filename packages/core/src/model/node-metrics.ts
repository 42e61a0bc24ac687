import type { WriteCounts } from './metadata-writes.ts'
import type { NodeTimings, RecentWrites, UploadCounts } from './members.ts'

/**
 * The metrics that are read from a node. They depend on the version of Restate, and some exist only after a certain event. Null means
 * that the metric is missing, not that it is zero.
 */
export interface NodeMetrics {
  /** Size of the whole response. */
  readonly bytes: number
  readonly databases: readonly DatabaseMetrics[] | null
  readonly raft: RaftMetrics | null
  readonly failureDetector: FailureDetectorMetrics | null
  /** Partitions that this node cannot run, with the reason. Restate exports them only while a partition is blocked. */
  readonly blockedPartitions: readonly { readonly partition: string; readonly reason: string }[]
  /** How often the replica of each partition has stopped with an error since the start of the process. Missing if none has. */
  readonly replicaErrors?: { readonly [partition: string]: number }
  /** How many downloads of a partition snapshot have failed since the start of the process. Missing if none has. */
  readonly failedDownloads?: number
  /** Missing until an upload of a partition snapshot has ended. */
  readonly uploads?: UploadCounts
  /** The events that the process has read from Kafka for each subscription. Missing if it consumes for none. */
  readonly kafkaEvents?: readonly { readonly subscription: string; readonly count: number }[]
  readonly memoryPools: readonly MemoryPoolMetrics[] | null
  /**
   * The median age of the latest partition snapshots, over the partitions of this node whose latest snapshot it knows. Null if there are none;
   * missing in snapshots of older versions of this tool.
   */
  readonly snapshotAgeSeconds?: number | null
  /** Null until the node has tried to write; missing in snapshots of older versions of this tool. */
  readonly metadataWrites?: WriteCounts | null
  /** Missing in snapshots of older versions of this tool. */
  readonly timings?: NodeTimings
  /** Missing if the log server has written nothing in the last minute. */
  readonly recentWrites?: RecentWrites
  /** The median of its reads of the store in the last minute. Missing without several reads. */
  readonly recentReadMs?: number
  /** Names of wanted metrics that this node does not export. */
  readonly absent: readonly string[]
}

/** A replica that does not run, and has stopped with an error several times. */
export interface CrashingReplica {
  /** The key of its node. */
  readonly node: string
  readonly partition: number
  /** Since the start of the node. */
  readonly errors: number
  /** The failed downloads of partition snapshots on its node, for all partitions. Missing if there are none. */
  readonly failedDownloads?: number
}

/** One RocksDB database of a node. */
export interface DatabaseMetrics {
  readonly name: string
  readonly isWriteStopped: boolean | null
  /** Write limit while writes are delayed; 0 if they are not. */
  readonly delayedWriteBytesPerSecond: number | null
  readonly pendingCompactionBytes: number | null
  /** Size of its data files, without the write-ahead log. Missing in snapshots of older versions of this tool. */
  readonly fileBytes?: number | null
  /** Since the start of the process. */
  readonly backgroundErrors: number | null
  /** Total time of write stalls since the start of the process. */
  readonly writeStallSeconds: number | null
}

/** The state of the metadata server of a node, from its metrics. */
export interface RaftMetrics {
  /** Plain node ID; null if unknown. */
  readonly leader: number | null
  readonly applied: number | null
  readonly committed: number | null
  readonly firstIndex: number | null
  readonly lastIndex: number | null
}

/** What the gossip of a node reports about the other nodes, from its metrics. */
export interface FailureDetectorMetrics {
  /** Number of nodes in each state, as seen by this node: `alive`, `dead`, … */
  readonly nodes: { readonly [state: string]: number }
  /** Whether it receives no gossip from other nodes. */
  readonly lonely: boolean | null
}

/** The usage of a memory pool of a node. */
export interface MemoryPoolMetrics {
  readonly name: string
  readonly usedBytes: number
  /** Null if the pool has no limit. */
  readonly capacityBytes: number | null
}
