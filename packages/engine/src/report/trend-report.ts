import type { Instant } from '@restate-preflight/core/model'
import type { ReportSchemaVersion } from './report.ts'

/** How a recorded number is shown. `total`: a count that only grows, until a process restarts. `grade`: a score from 0 to 100. */
export type MetricUnit = 'count' | 'total' | 'bytes' | 'milliseconds' | 'seconds' | 'percent' | 'grade'

/** A recorded number. */
export interface MetricReport {
  readonly id: string
  readonly title: string
  readonly unit: MetricUnit
}

/** A recorded number over time. Within a major version, fields are only added. */
export interface TrendReport {
  readonly schemaVersion: ReportSchemaVersion
  /** Its name, or else the address that was checked. */
  readonly cluster: string
  readonly metric: MetricReport
  /** The start of the requested time. */
  readonly from: Instant
  /** The time of the last run. */
  readonly until: Instant
  /**
   * One series for each node, for each of the longest logs, for each of the services with the most waiting calls, or a single one for
   * the cluster. Empty if the number was not recorded.
   */
  readonly series: readonly TrendSeries[]
}

/** The values of a node, a log, a service or the cluster. */
export interface TrendSeries {
  /** The ID of the node; null in other series. */
  readonly node: string | null
  readonly name: string | null
  /** The ID of the log; null in other series. */
  readonly log: string | null
  /** The name of the service; missing in other series. */
  readonly service?: string
  /** The error code; only for `error-codes`, which has a series for each node and code. */
  readonly code?: string
  /** How many there were in this time; only for a `total`, and for `error-codes`. */
  readonly count?: number
  readonly minimum: number
  readonly maximum: number
  readonly latest: number
  /** When the level changed suddenly. */
  readonly changedAt: readonly Instant[]
  /** The earliest first. If there are more than 500, each is the median of a period, or its maximum for `error-codes`. */
  readonly samples: readonly { readonly at: Instant; readonly value: number }[]
}

/** When recorded numbers reach their limits. Within a major version, fields are only added. */
export interface ForecastReport {
  readonly schemaVersion: ReportSchemaVersion
  readonly cluster: string
  /** The time of the last run. */
  readonly until: Instant
  /**
   * All recorded numbers with a limit, the first to reach it first. Then the size of the databases of each node, and the logs that grow
   * fastest.
   */
  readonly forecasts: readonly LimitForecast[]
}

/** When a number reaches its limit. */
export interface LimitForecast {
  readonly metric: MetricReport
  /** The ID of the node; null for the cluster and for logs. */
  readonly node: string | null
  readonly name: string | null
  /** The ID of the log; null for the cluster and for nodes. */
  readonly log: string | null
  readonly latest: number
  /** With etcd: whether its limit is stated, assumed or unknown, in sentences. */
  readonly limitNote?: string
  /** Null for logs, and for the size of the databases if the configuration has no `diskCapacity`. */
  readonly limit: number | null
  /** Null if there is not enough data yet. */
  readonly growthPerDay: number | null
  /** Set if there is not enough data yet: the days of runs that are missing, and the sudden change before which the runs do not count. */
  readonly waitsFor?: { readonly days: number; readonly changedAt: Instant | null }
  /** Null if the number does not move towards the limit, if there is none, or if there is not enough data yet. */
  readonly limitReached: {
    readonly at: Instant
    /** The limit is reached between `earliest` and `latest` in 80 % of the cases. */
    readonly earliest: Instant
    /** Null if it may never be reached. */
    readonly latest: Instant | null
  } | null
}
