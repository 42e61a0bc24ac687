import type { ErrorRecord, FactDefinition, Snapshot } from '@restate-preflight/core'
import type { ConfirmMode, Recording } from '@restate-preflight/core/host'
import type { Clock } from '../clock.ts'
import type { Report } from '../report/report.ts'
import type { GatePolicy } from '../report/verdict.ts'
import type { BanHistorySource } from '../select/ban-history.ts'
import type { Plan } from '../select/plan.ts'
import type { SnapshotSource } from '../source.ts'
import type { WaiverSet } from '../waive/waiver.ts'

export interface RunInput {
  readonly source: SnapshotSource
  readonly plan: Plan
  /** Facts that are read in addition to those that the checks need. */
  readonly also?: readonly FactDefinition<unknown>[]
  /** Whether the report includes the metadata store as seen by each node. Default: if its members are read. */
  readonly withStore?: boolean
  /** Whether the counters of the nodes are compared with those of the previous run, which saves reading them twice. Default false. */
  readonly isFrequent?: boolean | undefined
  readonly policy: GatePolicy
  /** Given in a recorded run: returns why the earlier runs could not be read, or null. */
  readonly findHistoryError?: (() => ErrorRecord | null) | undefined
  /** The history of a run that is not recorded. Only `maintenance` lets it change the result, and other runs use it for their advice. */
  readonly history?: BanHistorySource | undefined
  /** Accepted problems. */
  readonly waivers?: WaiverSet | undefined
  readonly confirm: ConfirmMode
  /** How long to wait for a changing cluster to settle, in milliseconds; 0 checks it immediately. Default 0. */
  readonly settleMs?: number
  readonly tool: Report['tool']
  readonly profile: string
  /** The name of the cluster in the configuration. */
  readonly cluster?: string | null
  /** Unique for each run. */
  readonly runId: string
  /** Fires on interruption and on the run timeout, with the cause as reason. Collection then ends with the data that it has. */
  readonly signal: AbortSignal
  readonly clock?: Clock | undefined
  readonly onWait?: ((pending: number, ms: number) => void) | undefined
  /** Called before each pause while the run waits for the cluster to settle, with what it is waiting for. */
  readonly onSettling?: ((awaited: readonly string[], remainingMs: number) => void) | undefined
  /** Called before each pause, with the snapshot that is being checked. */
  readonly onPause?: ((snapshot: Snapshot) => void) | undefined
  /** Repeats the run until the gate passes or the signal fires. The result is that of the last complete attempt. */
  readonly untilPassed?: UntilPassed | undefined
}

export interface UntilPassed {
  /** The time limit of each attempt, in milliseconds. */
  readonly attemptTimeoutMs: number
  /** Called after each attempt that did not pass, with whether anything has changed since the previous one. */
  readonly onNotPassed: (report: Report, hasChanged: boolean) => void
}

export interface RunResult {
  readonly report: Report
  /** The snapshot that was checked, with its re-checks. Checking them again gives the same report. */
  readonly recording: Recording
}
