import type { Report } from '@restate-preflight/engine'
import type { Problem } from '../rules/problems.ts'

/** What `serve` keeps besides the runs. All processes with the same history share it. `cluster` is the name by which `serve` knows a cluster. */
export interface Watch {
  /** The last run of each schedule of each cluster. `History.report` has its report. */
  latestRuns(): Promise<readonly LatestRun[]>
  /** The alert state of each cluster that has one. */
  states(): Promise<ReadonlyMap<string, unknown>>
  /** Changes the alert state of a cluster without a run, for example because its last run is too old. */
  change(cluster: string, decide: (state: unknown, fleet: FleetParts) => Decision): Promise<void>
  /** Changes what is stored about the processes, one at a time, and returns the result. */
  changeFleet<Parts extends FleetParts>(change: (fleet: FleetParts) => Parts): Promise<Parts>
  /** The time by the clock of the database. */
  now(): Promise<number>
  /** Alerts, the newest first. To continue a list, pass the position of its last alert as `before`. */
  alerts(query: AlertsQuery): Promise<readonly StoredAlert[]>
  /** Incidents with their alerts, the last opened first. To continue a list, pass the position of its last incident as `before`. */
  incidents(query: IncidentsQuery): Promise<readonly StoredIncident[]>
  /** The alerts that a receiver has not accepted yet, the oldest first. */
  pending(receiver: string, limit: number): Promise<readonly PendingAlert[]>
  /** Removes alerts from the outbox of a receiver. */
  delivered(receiver: string, positions: readonly number[]): Promise<void>
  /** Notes that an attempt to send alerts has failed. They stay in the outbox. */
  failed(receiver: string, positions: readonly number[], failure: FailedDelivery): Promise<void>
}

/** What changes together with a run of `serve`. */
export interface WatchedRun {
  readonly cluster: string
  readonly schedule: string
  /**
   * Receives the alert state, null at first, and the report with the history of its findings. It is not called if the run is already
   * recorded.
   */
  readonly decide?: (state: unknown, report: Report, fleet: FleetParts, record: ProblemRecord) => Decision
}

/** What the history has about the problems of a cluster after a run. */
export interface ProblemRecord {
  /** Those that were seen or have ended since an hour before `previousRunAt`. */
  readonly problems: readonly Problem[]
  /** The run of the same schedule before this one; null if there is none. */
  readonly previousRunAt: number | null
}

/** What is stored about the processes that share a history, as plain JSON; null at first. A part is only written when it changes. */
export interface FleetParts {
  readonly workers: unknown
  readonly configurations: unknown
}

/** The next alert state of a cluster, and the alerts about the change. Both are plain JSON. */
export interface Decision {
  readonly state: object
  readonly alerts: readonly NewAlert[]
}

export interface NewAlert {
  /** `INCIDENT-REVISION`. An alert with a known ID is not added again. */
  readonly id: string
  readonly body: object
  /** Whose outbox it enters. These names are stored, so they must not contain secrets. */
  readonly receivers: readonly string[]
}

export interface StoredAlert {
  /** Increases with each alert. */
  readonly position: number
  readonly id: string
  readonly cluster: string
  readonly body: object
}

export interface StoredIncident {
  /** The position of its first alert. */
  readonly position: number
  /** The newest first. */
  readonly alerts: readonly StoredAlert[]
}

export interface PendingAlert extends StoredAlert {
  /** Number of failed attempts. */
  readonly attempts: number
  readonly failure: FailedDelivery | null
}

export interface FailedDelivery {
  readonly error: string
  /** When to try again. */
  readonly retryAt: number
}

export interface LatestRun {
  readonly cluster: string
  readonly schedule: string
  readonly run: string
  /** Its end. */
  readonly at: number
}

export interface IncidentsQuery {
  /** Default: all clusters. */
  readonly cluster?: string | undefined
  readonly before?: number | undefined
  readonly limit: number
}

export interface AlertsQuery extends IncidentsQuery {
  /** Only the alerts of this incident. */
  readonly incident?: string
}
