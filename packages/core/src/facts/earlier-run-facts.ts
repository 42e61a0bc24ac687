/**
 * The built-in facts that come from earlier runs.
 * @packageDocumentation
 */

import { builtInFact } from './fact-origin.ts'
import type { ClusterState, NodeState, Stage } from '../model/state.ts'
import type { MetadataChange } from '../model/change.ts'
import type {
  Deployment,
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
  /** The cluster that another one has replaced, and when it was last seen. It is kept for a day after `reportedAt`. */
  readonly replaced?:
    | { readonly fingerprint: U64; readonly seenAt: Instant; readonly reportedAt?: Instant | undefined }
    | undefined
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
  /** What the metadata has lost while all nodes started again, the newest first. Each is kept for a day after its first report. */
  readonly setbacks?: readonly Setback[]
  /** The recent terms of the metadata store, the oldest first; missing in snapshots of older versions. */
  readonly terms?: readonly TermSample[]
  /** The services in the last run that saw any. Missing if none did, or if their loss was reported a day ago. */
  readonly services?: EarlierServices | undefined
  /** Whether the events of each Kafka subscription have become calls, up to the current snapshot. Missing if none is followed. */
  readonly subscriptions?: readonly SubscriptionProgress[] | undefined
  /** The losses that the run of the current snapshot has reported. Set once it has ended; missing in snapshots of older versions. */
  readonly reported?: { readonly setbacks: boolean; readonly replaced: boolean; readonly services: boolean }
}

/** A change of a metadata key that Restate never makes itself. */
export interface MetadataEdit {
  readonly key: string
  /** The first version that was seen with the change. */
  readonly version: number
  /** The last value that was seen without it. */
  readonly good: TypedMetadata
  /** The processes that ran with `good`; missing in snapshots of older versions. */
  readonly witnesses?: Witnesses | undefined
  /** The processes that ran when the edit was first seen. Each may be older than the edit. Missing in snapshots of older versions. */
  readonly noticed?: Witnesses | undefined
  /** Earlier edits that `good` still contains, and that were undone since. Their repair is not a part of this edit. */
  readonly undone?: readonly Pick<MetadataEdit, 'version' | 'good'>[]
}

/** The processes that ran when a value was seen. A value from the history is only known to be right while one of them runs. */
export interface Witnesses {
  readonly seenAt: Instant
  readonly processes: readonly ServerProcess[]
  /** Whether the value is older than `seenAt`, because an older version has recorded it without its processes. */
  readonly areAssumed?: true
  /** Which nodes have started between `seenAt` and the current snapshot. With `all`, some may be down instead, but none has the value. */
  readonly started: 'none' | 'some' | 'all' | 'unclear'
}

/** A running restate-server. */
export interface ServerProcess {
  readonly node: string
  readonly generation: number
  /** Its address in nodes_config. */
  readonly address: string | null
  readonly ageSeconds: number
  /** In milliseconds since the epoch, by the clock of the machine that has read it. */
  readonly startedMs: number
  /** How far the clock of the node was ahead of that clock; null if unknown. */
  readonly aheadMs: number | null
}

/** Lost metadata that no running process has ever had. A restored backup and an edit before a restart both look like this. */
export interface Setback {
  /** When the lost values were last seen. */
  readonly seenAt: Instant
  /** Whether the values are older than `seenAt`, because an older version has recorded them without a time. */
  readonly isOlder?: true
  readonly noticedAt: Instant
  /** The first earlier run that has reported it. */
  readonly reportedAt?: Instant | undefined
  /** The keys with a lower version. 0 is a missing key. */
  readonly fallen: readonly { readonly key: string; readonly before: number; readonly after: number }[]
  /** The other keys with changes that Restate never makes, and the first of these changes. */
  readonly edited: readonly {
    readonly key: string
    readonly before: number
    readonly after: number
    readonly changes: readonly MetadataChange[]
  }[]
  /** The deployments that are no longer registered, as far as they were read. */
  readonly deployments: readonly Pick<Deployment, 'address' | 'services'>[]
  /** The deployments from before the loss, until a run has read which of them are left. */
  readonly earlierDeployments?: EarlierMetadata['deployments']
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
  /** The first earlier run that has reported their loss. */
  readonly reportedAt?: Instant | undefined
}

/** What a Kafka subscription has read since its last call. */
export interface SubscriptionProgress {
  readonly id: string
  /** When its newest call was created, by the clock of the server; null if no run has seen one. */
  readonly lastCallAt: Instant | null
  /** The events that it has read since then, as far as they were counted. */
  readonly events: number
  /** The number of intervals between two runs in which it has read them. */
  readonly intervals: number
  /** The counters with which the next run is compared. Missing until they were read some seconds after the last call. */
  readonly counted?: { readonly at: Instant; readonly counters: readonly EventCounter[] }
}

/** The events that one process has read for a subscription since its start. */
export interface EventCounter {
  readonly node: string
  readonly generation: number
  readonly events: number
}

/** The parts of the metadata that are compared with a later snapshot, if they were ever read. */
export interface EarlierMetadata {
  /** The highest version of each key in the store so far. */
  readonly versions: { readonly [key: string]: number }
  /** The processes that last ran with these versions; missing in snapshots of older versions. */
  readonly sightings?: readonly { readonly keys: readonly string[]; readonly witnesses: Witnesses }[]
  /** When these versions were first seen, for the keys that nodes cache; missing in snapshots of older versions. */
  readonly firstSeenAt?: { readonly [key: string]: Instant }
  /** The deployments that were registered with these versions, or seen since; missing in snapshots of older versions. */
  readonly deployments?: readonly Pick<Deployment, 'id' | 'address' | 'services'>[] | undefined
  /** All features that `nodes_config` has had; null if it never contained a list of features. */
  readonly features: readonly string[] | null
  /** The features that running nodes may have started with; missing in snapshots of older versions. */
  readonly featureSighting?: FeatureSighting | undefined
  /** The policies of partitions, by partition ID. */
  readonly policies: { readonly [partition: string]: PartitionPolicies }
}

/** A list of features, which nodes only read when they start. */
export interface FeatureSighting {
  /** Missing in snapshots of older versions, in which it is the same as `EarlierMetadata.features`. */
  readonly features?: readonly string[]
  /** The processes that last ran while `nodes_config` had this list. */
  readonly witnesses: Witnesses
  /** The list that has replaced it, and the processes that ran when that list was first seen. */
  readonly change?: { readonly features: readonly string[]; readonly noticed: Witnesses } | undefined
}

/** Settings of operators for a partition; null if not set. */
export interface PartitionPolicies {
  readonly leadership: Json
  readonly placement: Json
}

/** What earlier runs of the same cluster have recorded. */
export interface RecordedHistory {
  /** The last 24 hours of each node, by node ID. `restartsInHour` are known to be from the last hour, and are missing if there are none. */
  readonly nodes: {
    readonly [node: string]: {
      readonly restarts: number
      readonly outages: number
      readonly restartsInHour?: number
    }
  }
  /** How often the whole cluster stopped answering in the last 24 hours; missing in snapshots of older versions. */
  readonly lostContacts?: number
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
