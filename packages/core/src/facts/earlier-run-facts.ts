/**
 * The built-in facts that come from earlier runs.
 * @packageDocumentation
 */

import { builtInFact } from './fact-origin.ts'
import type { ClusterState, NodeState, Stage } from '../lifecycle/state.ts'
import type {
  EpochMetadata,
  Instant,
  Json,
  Logs,
  NodesConfiguration,
  PartitionTable,
  TermSample,
  U64,
} from '../model/index.ts'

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
  /** The edits of the metadata up to the current snapshot that are not undone, the oldest first; missing in snapshots of older versions. */
  readonly edits?: readonly MetadataEdit[]
  /** The recent terms of the metadata store, the oldest first; missing in snapshots of older versions. */
  readonly terms?: readonly TermSample[]
  /** The services in the last run that saw any. Missing if none did, or if the cluster has had none for a day. */
  readonly services?: EarlierServices | undefined
}

/** A change of a metadata key that Restate never makes itself. */
export interface MetadataEdit {
  readonly key: string
  /** The first version that was seen with the change. */
  readonly version: number
  /** The last value that was seen without it. */
  readonly good: TypedMetadata
}

/** A decoded metadata value by kind. */
export type TypedMetadata =
  | { readonly kind: 'nodes-configuration'; readonly value: NodesConfiguration }
  | { readonly kind: 'partition-table'; readonly value: PartitionTable }
  | { readonly kind: 'logs'; readonly value: Logs }
  | { readonly kind: 'epoch'; readonly value: EpochMetadata }

/** The registered services in an earlier run. */
export interface EarlierServices {
  readonly seenAt: Instant
  readonly count: number
  /** The name of one of them. */
  readonly example: string
  /** Their highest number in the week before, and when it was last seen. */
  readonly peak: { readonly count: number; readonly seenAt: Instant }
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

/** The part of `facts` that comes from earlier runs. */
export const earlierRunFacts = {
  earlierSnapshot: builtInFact<EarlierSnapshot, 'cluster'>({
    id: 'run.earlier-snapshot',
    per: 'cluster',
    summary: 'the state of the cluster and its nodes in an earlier snapshot (--since FILE)',
    reads: [],
    brief: ({ takenAt, state }) => ({ takenAt, state }),
  }),
  history: builtInFact<RecordedHistory, 'cluster'>({
    id: 'run.history',
    per: 'cluster',
    summary: 'restarts, outages, elections and forecasts from earlier runs (--record)',
    reads: [],
  }),
} as const
