import type { Instant } from '@restate-preflight/core/model'
import type { RegistrationReport } from './overview/services.ts'
import type { ReportSchemaVersion } from './report.ts'
import type { Letter } from './grade.ts'

/** What recorded runs show about a cluster over time. Within a major version, fields are only added. */
export interface HistoryReport {
  readonly schemaVersion: ReportSchemaVersion
  /** Its name, or else the address that was checked. */
  readonly cluster: string
  /** The start of the shown time, or the first run if it was later. */
  readonly from: Instant
  /** The time of the last run. */
  readonly until: Instant
  /** The lists contain only events and runs before this time; null if they end with the last ones. */
  readonly before: Instant | null
  readonly nodes: readonly {
    readonly id: string
    readonly name: string | null
    /** Number of restarts since `from`. */
    readonly restarts: number
  }[]
  /** The latest 100 events, in the order in which they began. There are more if the first ones began at the same time. */
  readonly events: readonly HistoryEvent[]
  /** Number of earlier events that are not included. */
  readonly omitted: number
  /** Number of metadata changes since `from` that Restate makes on its own, such as new log segments and leader epochs. They are not events. */
  readonly routineChanges?: number
  /** The last 10 runs, the earliest first. */
  readonly runs: readonly HistoryRun[]
  /** Whether there are earlier runs since `from`. */
  readonly hasEarlierRuns: boolean
}

/**
 * What runs follow over time. `cluster` and `node`: the state. `process`: the generation of a node, which increases with each start.
 * `finding`: a problem of a node, or of the cluster. `fingerprint`: the identity of the cluster, which changes if it is provisioned again.
 * `outage`: something that did not work for callers. `deployment`: the registration of a deployment. `metadata`: a changed value in the metadata store.
 */
export type HistoryEventKind =
  | 'cluster'
  | 'node'
  | 'process'
  | 'version'
  | 'metadata-leader'
  | 'finding'
  | 'fingerprint'
  | 'outage'
  | 'deployment'
  | 'metadata'

/** A change of the cluster, or a state that is not its normal one. */
export interface HistoryEvent {
  readonly kind: HistoryEventKind
  /** The ID of the node; null if the event is about the cluster. */
  readonly node: string | null
  /** The state, generation, version, leader, fingerprint or ID of the deployment; for a finding, an outage or metadata, its title. */
  readonly value: string
  /** The value before; null for states, findings, outages, deployments and metadata. */
  readonly before: string | null
  /** Only for a deployment: its services and their revisions. */
  readonly registration?: RegistrationReport | undefined
  /** Only for metadata: the old and the new value. */
  readonly change?: MetadataEvent
  /**
   * The first run that showed it. For the outage of a handler, its first bad call. For a deployment, the time of its registration, like the
   * other two times.
   */
  readonly since: Instant
  /** The last successive run that showed it. */
  readonly lastSeenAt: Instant
  /** The first run that no longer showed it; null if the last run still did. */
  readonly until: Instant | null
  /** The ID of the first run that showed it, for `history show`; null if its report has expired. */
  readonly run: string | null
}

/** A property in the metadata store that has changed between two recorded runs. */
export interface MetadataEvent {
  readonly key: string
  /** The versions of the key in the two runs; null if a run did not read it. */
  readonly fromVersion: number | null
  readonly toVersion: number | null
  /** `cluster`, `n1 (N1)`, `partition 3`, a deployment, a service or a handler. */
  readonly subject: string
  /** The property, for example `roles`. */
  readonly what: string
  /** The values as text for people; null if there was none, or is none. */
  readonly before: string | null
  readonly after: string | null
}

/** A recorded run. `history show` prints its report. */
export interface HistoryRun {
  readonly id: string
  readonly endedAt: Instant
  readonly profile: string
  readonly verdict: string
  /** Null if the run has no grade, or its report is no longer kept. Only the command `history` sets it. */
  readonly grade?: Letter | null
  readonly state: string
  /** Number of findings that count. */
  readonly findings: number
}
