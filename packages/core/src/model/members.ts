import type { Instant } from './scalar.ts'

/** How often a node has done something since its process started, and how long that has taken altogether. */
export interface Timing {
  readonly count: number
  readonly seconds: number
}

/** What a node measures itself. Null if it does not export the metric. */
export interface NodeTimings {
  /** Of the write-ahead logs of its log server and its metadata server. */
  readonly fsync: Timing | null
  /** Its requests to the metadata store, as a client. */
  readonly reads: Timing | null
  readonly writes: Timing | null
}

/** How long the writes of a log server took in the last 40 to 60 s, with their fsync. Restate 1.7 and later time about every third write. */
export interface RecentWrites {
  /** Null if all figures can be those of a single write. */
  readonly medianMs: number | null
  readonly longestMs: number
}

/** How many uploads of partition snapshots a node has ended since its process started. */
export interface UploadCounts {
  readonly succeeded: number
  readonly failed: number
}

/** One read of the counters of all registered nodes. Only the difference between two reads describes the present. */
export interface MemberRead {
  readonly takenAt: Instant
  readonly endedAt: Instant
  readonly nodes: readonly MemberCounters[]
  /** Set if the next run continues the series, as the frequent checks of `serve` do. */
  readonly isFrequent?: true
}

/** The counters of one node. Null stands for what was not read. */
export interface MemberCounters extends NodeTimings {
  /** The key of the node. */
  readonly node: string
  readonly role: MemberRole
  readonly isDown: boolean
  /** Counters start again with each generation. */
  readonly generation: number | null
  readonly ageSeconds: number | null
  readonly failedWrites: number | null
  /** Indexes of the Raft log, which a server refreshes every 5 s. */
  readonly applied: number | null
  readonly committed: number | null
  readonly storeBytes: number | null
  /** Whether it is known to get the records of every log, so that it has to sync whenever its peers do. */
  readonly storesAllLogs: boolean
  /** Missing without such writes. */
  readonly recentWrites?: RecentWrites | undefined
  /** The median of its reads of the store in the last minute. Missing without several reads. */
  readonly recentReadMs?: number | undefined
  /** Missing until an upload has ended. */
  readonly uploads?: UploadCounts | undefined
  /** Set if the node stores logs or metadata, and RocksDB does not time its fsyncs. */
  readonly lacksStatistics?: true | undefined
  /** Why the node was weak before this read. It stays weak until it is measured as quick. */
  readonly weakBefore?: Slowness | undefined
}

/** The part of a node in the metadata store. A `client` has no vote, like all nodes that use etcd or an object store. */
export type MemberRole = 'leader' | 'follower' | 'client'

/** How a node does as a member or a client of the metadata store. Figures without samples are null. */
export interface Member {
  /** The key of the node. */
  readonly node: string
  readonly role: MemberRole
  /** `weak`: slow, also compared with its peers. `stuck`: behind, and not advancing. */
  readonly state: 'sound' | 'weak' | 'stuck' | 'down' | 'unknown'
  /** Why it is weak. */
  readonly slowness: Slowness | null
  /** Set if the reads do not show whether its disk is quick. `suspect`: it was slow once. */
  readonly unmeasuredDisk?: 'no-samples' | 'no-statistics' | 'suspect'
  /** The longest write of its log server in the last minute. Missing without such writes. */
  readonly longestWriteMs?: number
  /** The number of committed entries that it has not applied. */
  readonly behind: number | null
  /** Whether it keeps up with the Raft log, or catches up. Null for a client, and until the reads show it. */
  readonly advances: boolean | null
  /** Mean times between the last two reads that have samples between them. */
  readonly fsyncMs: number | null
  readonly readMs: number | null
  readonly writeMs: number | null
  /** Between the last two reads. Includes writes that lost a race against another node. */
  readonly failedWrites: number | null
  /** The data files of its metadata server; null until RocksDB has written any. */
  readonly storeBytes: number | null
}

/** A time that was too long more than once, or a stall. */
export interface Slowness {
  /** `disk`: the time of an fsync. `network`: the time of a read of the store. */
  readonly cause: 'disk' | 'network'
  readonly ms: number
  /** The time of the fastest other node in the same seconds; null if there is none. */
  readonly othersMs: number | null
  /** Set if the times are those of the longest write. `repeatedly`: in separate minutes. */
  readonly stalls?: 'once' | 'repeatedly' | undefined
  /** The first and the last read that showed a stall; missing without a recent stall. */
  readonly stalled?: { readonly firstAt: Instant; readonly lastAt: Instant } | undefined
}

/** The Raft term at one time, and the sum of the generations of the members, which rises with each restart. */
export interface TermSample {
  readonly at: Instant
  readonly term: number
  readonly starts: number
}

/** Elections of the metadata store that no restart explains. */
export interface RepeatedElections {
  readonly count: number
  /** The time in which they were held. */
  readonly seconds: number
}
