import type { Rhythm, ServeSettings } from '@restate-preflight/config'
import type { Finding } from '@restate-preflight/core'
import type { Report, StatusReport } from '@restate-preflight/engine'
import type { WatchedRun } from '@restate-preflight/history'

/** What a configuration asks `serve` to do. It is replaced when the configuration changes. */
export interface Setup {
  readonly clusters: readonly WatchedCluster[]
  readonly settings: ServeSettings
  /** The documentation of a check as Markdown; null for an unknown check. */
  readonly explain: (check: string) => Promise<string | null>
}

/** A cluster that is checked regularly. */
export interface WatchedCluster {
  /** Its name in the configuration, or `default`. */
  readonly name: string
  /** Its name in the history. Clusters that are selected by their address have that instead. */
  readonly key: string
  /** Only processes with this label check it; null for any process. */
  readonly label: string | null
  /** The most frequent one first. That one decides whether the cluster is healthy. */
  readonly schedules: readonly [Schedule, ...Schedule[]]
  /** Makes the commands in a recorded report reach this cluster. */
  complete(report: Report): Report
}

/** A profile with which a cluster is checked regularly. */
export interface Schedule extends Rhythm {
  readonly profile: string
  /** The longest time that a check can take. */
  readonly timeoutMs: number
  /** A hash of all settings that can change the result of a check. */
  readonly variant: string
  /** Whether its checks would fail because of a finding that another schedule has. */
  readonly failsOn: (finding: Finding) => boolean
  /** Checks the cluster once and records the run, unless the signal has fired. */
  check(request: RunRequest): Promise<Report>
}

export interface RunRequest {
  readonly runId: string
  readonly signal: AbortSignal
  /** What changes in the history together with the run. */
  readonly watched: WatchedRun
  /** Receives the state of the nodes if the check pauses, for example to re-check findings. */
  readonly onStatus: (status: StatusReport) => void
  /** Called if the run was not recorded. */
  readonly onUnrecorded: (error: unknown) => void
}

/** The age from which the last result of a cluster is outdated, because its checks no longer end. */
export const maxAgeOf = ({ schedules: [{ intervalMs, timeoutMs }] }: WatchedCluster): number =>
  2 * intervalMs + timeoutMs
