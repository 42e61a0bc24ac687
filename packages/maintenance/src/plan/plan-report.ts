import type { Action } from '@restate-preflight/core'
import type { HistoryComparison } from '@restate-preflight/engine'
import type { ReportSchemaVersion } from '@restate-preflight/engine/parts'
import type { PlannedNode } from './rolling-plan.ts'

/** The order in which nodes restart, and how far a run of the plan has come. */
export interface PlanReport {
  readonly schemaVersion: ReportSchemaVersion
  readonly tool: { readonly name: string; readonly version: string }
  readonly plan: 'rolling-restart' | 'upgrade'
  /** The new version; null for a restart. */
  readonly to: string | null
  /** The history in which it has looked for a reason against restarts. Missing without a history. */
  readonly comparedWith?: HistoryComparison
  /** The remaining nodes, in order. */
  readonly nodes: readonly PlannedNode[]
  /** IDs of the nodes that have restarted. */
  readonly done: readonly string[]
  /** Why the plan cannot start or continue; null if it can, or is complete. */
  readonly stoppedBy: string | null
  readonly notes: readonly string[]
  readonly nextSteps: readonly Action[]
  /** 0 planned or complete, 3 unknown, 4 not now, 5 no, 1 a command failed, 130 or 143 interrupted. */
  readonly exitCode: number
}
