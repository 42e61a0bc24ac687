import type { ReportSchemaVersion } from '../report/report.ts'
import type { Instant } from '@restate-preflight/core/model'
import type { Letter } from '../report/grade.ts'
import type { HistoryEvent } from '../report/history-report.ts'
import type { ChangeKind, ChangeLine, DifferenceArea } from './change.ts'

/** One difference. */
export interface Difference {
  readonly kind: ChangeKind
  readonly area: DifferenceArea
  /** `cluster`, `N3`, a partition, a log, a metadata key, a deployment, a service or the fingerprint of a finding. */
  readonly id: string
  /** The property, for example `state`, `storage state` or `segment 3`; for a finding, its title. */
  readonly what: string
  /** The earlier value, as human-readable text. Null if it did not exist. */
  readonly before: string | null
  /** The later value. Null if it no longer exists. */
  readonly after: string | null
}

/** One of the two compared states. */
export interface ComparedSide {
  /** A description for people. */
  readonly name: string
  readonly kind: 'report' | 'snapshot' | 'cluster'
  readonly takenAt: Instant
  readonly cluster: { readonly name: string | null; readonly fingerprint: string | null }
  readonly verdict: string
  /** Null if the run has no grade. In a history, it is also null if the run has only selected some checks. */
  readonly grade: Letter | null
}

/** The time that a summary is about. */
export interface ComparedPeriod {
  readonly since: Instant
  readonly until: Instant
  /** False if no run was recorded in this time. Both sides are then the last run before it. */
  readonly isWatched: boolean
  /** The parts in which at least one of the usual runs is missing. */
  readonly unwatched: readonly { readonly since: Instant; readonly until: Instant }[]
}

/** The differences between two reports, snapshots or clusters. Within a major version, fields are only added. */
export interface DiffReport {
  readonly schemaVersion: ReportSchemaVersion
  readonly before: ComparedSide
  readonly after: ComparedSide
  /** Compared by fingerprint; null if a fingerprint is unknown. */
  readonly sameCluster: boolean | null
  /** The nodes of both sides with their latest names; empty if the names cannot be compared. */
  readonly nodes: readonly { readonly id: string; readonly name: string | null; readonly address: string }[]
  /** At most 1000, the most important first. */
  readonly differences: readonly Difference[]
  /** The same for people, with one line for each event. */
  readonly lines: readonly ChangeLine[]
  /** Number of changes that Restate makes on its own, such as new log segments and leader epochs. They are not listed. */
  readonly routineChanges: number
  /** The outages that the runs in between have recorded. Only `history diff` sets it. */
  readonly outages?: readonly HistoryEvent[]
  /** The name of the cluster in the configuration, or else its address. Only `history diff` sets it. */
  readonly cluster?: string
  /** Only `history diff` with a time sets it. */
  readonly period?: ComparedPeriod
  /** Number of differences that are not listed. */
  readonly omitted: number
  /** What was not compared, and why. */
  readonly notCompared: readonly string[]
}
