import type { ReportSchemaVersion } from './report.ts'
import type { Action, ClusterState, NodeState } from '@restate-preflight/core'
import type { Instant } from '@restate-preflight/core/model'

/**
 * The state of a cluster during `wait`. `provisioned` instead of `serving` if the wait did not read the partition epochs. This takes
 * a call for each partition, so it is done only when waiting for a state.
 */
export type WaitState = ClusterState | 'provisioned'

/** The result of `wait`. Within a major version, fields are only added. */
export interface WaitReport {
  readonly schemaVersion: ReportSchemaVersion
  readonly tool: { readonly name: string; readonly version: string }
  readonly met: boolean
  /** Why the wait ended: all conditions are met, an operator must act first, the time is over, or the wait was interrupted. */
  readonly end: 'met' | 'hopeless' | 'deadline' | 'interrupted'
  readonly exitCode: number
  /** Why the conditions are not met; null if they are. */
  readonly reason: string | null
  readonly conditions: readonly { readonly for: string; readonly met: boolean; readonly because: string }[]
  /** What was not examined, although `serving` is met. Missing if there is nothing. */
  readonly notes?: readonly string[]
  readonly startedAt: Instant
  readonly endedAt: Instant
  readonly durationMs: number
  readonly polls: number
  readonly rpcs: number
  /** The cluster in the last snapshot. */
  readonly cluster: {
    readonly name: string | null
    readonly state: WaitState
    readonly because: string
    readonly waitsFor: readonly string[]
    readonly nextSteps: readonly Action[]
    readonly nodes: readonly {
      readonly id: string
      readonly name: string | null
      readonly address: string
    }[]
    /** Time since the last change. */
    readonly unchangedMs: number
  }
  /** The snapshots with changes, at most 1000. */
  readonly timeline: readonly WaitStep[]
}

/** A snapshot of `wait`. */
export interface WaitStep {
  readonly at: Instant
  readonly afterMs: number
  readonly state: WaitState
  readonly because: string
  readonly waitsFor: readonly string[]
  readonly nodes: { readonly [key: string]: NodeState }
  /** Conditions that are not met yet, with the reason. */
  readonly pending: readonly { readonly for: string; readonly because: string }[]
  /** Whether the lifecycle went back: this state cannot follow the previous ones. */
  readonly illegal: boolean
}
