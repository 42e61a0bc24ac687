import type { PreflightError, Snapshot } from '@restate-preflight/core'
import type { Recording } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import type { MetricId, Numbers } from '../metrics/metrics.ts'
import type { Identity } from '../rules/identity.ts'
import type { Period, PeriodKind } from '../rules/period.ts'
import type { Watch, WatchedRun } from './watch.ts'

/**
 * Recorded runs of all clusters. Runs that are dated in the future are kept, but not shown until their time has come.
 * Every method can reject with RP1221 to RP1223, or RP1241 to RP1243, and tries again when it is called again.
 */
export interface History extends AsyncDisposable {
  /**
   * Saves a run, and returns its report with the history of its findings. When it returns, the run is on the disk. A run that is already
   * recorded changes nothing. Once an hour, it also deletes what has expired.
   */
  record(run: NewRun): Promise<Report>
  /** All clusters, the last checked first. */
  clusters(): Promise<readonly RecordedCluster[]>
  /** The cluster that a run of these settings belongs to; undefined if none was recorded. */
  find(identity: Identity): Promise<RecordedCluster | undefined>
  /** The newest runs first. `before` continues an earlier list. */
  runs(cluster: number, query: RunsQuery): Promise<readonly RecordedRun[]>
  /** The profiles of the runs that still have their report. */
  profiles(cluster: number): Promise<readonly string[]>
  /** The times in which no run was recorded, the earliest first. */
  pauses(cluster: number, query: PausesQuery): Promise<readonly RunGap[]>
  /** The times in which the runs of a profile failed, the earliest first. */
  failures(cluster: number, query: FailuresQuery): Promise<readonly FailingSpan[]>
  /** The IDs of the runs that ended at these times and still have their report. */
  runsAt(cluster: number, times: readonly number[]): Promise<ReadonlyMap<number, string>>
  /**
   * The report of a run with the history of its findings, by its ID or the unique beginning of it; null if it is unknown or only its
   * numbers are kept.
   * @throws PreflightError RP1240 if the report is damaged.
   */
  report(run: string): Promise<Report | null>
  /** A JSON line for each run, the earliest first, with `endedAt`, `numbers` and `report`, which is null if it has expired or is damaged. */
  export(cluster: number): AsyncIterable<Buffer>
  /** The snapshot of the last run with this fingerprint, or else of the last run; null if there is none, or it is damaged. */
  latest(cluster: number, query?: LatestQuery): Promise<Snapshot | null>
  /** Periods that ended after `from`, the earliest first. */
  periods(cluster: number, query: PeriodsQuery): Promise<readonly Period[]>
  /** The numbers of some metrics in the selected runs, the oldest first. */
  numbers(cluster: number, query: NumbersQuery): Promise<readonly RecordedNumbers[]>
  /**
   * The last numbers in each hour since the cluster was provisioned, the oldest first. A number that the last run did not read is from an earlier
   * one. This is much faster than reading all runs.
   */
  hourlyNumbers(cluster: number, from: number): Promise<readonly RecordedNumbers[]>
  /** What `serve` keeps besides the runs. */
  readonly watch: Watch
}

/** A run that is to be recorded. */
export interface NewRun {
  readonly report: Report
  readonly recording?: Recording
  /** Given by `serve`: its state changes in the same transaction. */
  readonly watched?: WatchedRun | undefined
}

/** A cluster with recorded runs. */
export interface RecordedCluster {
  readonly id: number
  /** The name in the configuration, or else the address of the last run. */
  readonly name: string
  /** The last fingerprint that was read. */
  readonly fingerprint: string | null
  /** The addresses of the nodes in the last run that read the fingerprint. */
  readonly addresses: readonly string[]
  readonly firstRunAt: number
  readonly lastRunAt: number
}

/** A recorded run without its report. */
export interface RecordedRun {
  readonly id: string
  /** End of the run in milliseconds since the epoch, like all times of the history. */
  readonly at: number
  readonly profile: string
  readonly verdict: Report['verdict']
  readonly state: Report['cluster']['lifecycle']['state']
  /** Number of counted findings. */
  readonly findings: number
}

/** Numbers of a run. */
export interface RecordedNumbers {
  readonly at: number
  readonly numbers: Numbers
}

/** A recorded number. */
export interface Sample {
  readonly at: number
  readonly value: number
}

export interface LatestQuery {
  readonly fingerprint?: string | null
  readonly onDamage?: (error: PreflightError) => void
}

export interface RunsQuery {
  readonly from: number
  readonly before?: number | undefined
  /** Only the runs of this profile that still have their report. */
  readonly reportsOf?: string
  /** Default false. */
  readonly isEarliestFirst?: boolean
  readonly limit: number
}

/** The time between two runs. */
export interface RunGap {
  readonly since: number
  readonly until: number
}

export interface PausesQuery {
  readonly from: number
  readonly longerThanMs: number
}

/** From a run that failed until the next one that did not, or until the last run. */
export interface FailingSpan {
  readonly since: number
  readonly until: number
}

export interface FailuresQuery {
  readonly from: number
  readonly profile: string
}

export interface PeriodsQuery {
  readonly from: number
  readonly kinds?: readonly PeriodKind[]
}

export interface NumbersQuery {
  readonly metrics: readonly MetricId[]
  /** Default: the runs of all profiles. */
  readonly profile?: string | undefined
  readonly from: number
  /** The nodes, logs or services. Default: all, and the cluster. */
  readonly subjects?: readonly string[] | undefined
  /** Only the runs with this verdict. */
  readonly verdict?: Report['verdict']
  /** For charts: a time of more than a day is divided into 400 parts, and only the run with the most findings of each part and profile is read. */
  readonly isSampled?: boolean
}
