import type { Action, Answer } from '@restate-preflight/core'
import type { LargestSets } from '@restate-preflight/core/host'
import type { Instant } from '@restate-preflight/core/model'
import type { HistoryComparison } from '@restate-preflight/engine'
import type { Blocker, ReportSchemaVersion } from '@restate-preflight/engine/parts'

/** What is to be done with the nodes. */
export const steps = ['stop', 'restart', 'remove', 'upgrade'] as const
/** An operation on nodes. */
export type Step = (typeof steps)[number]

/** Whether nodes can be stopped, restarted, removed or upgraded. */
export interface CanIReport {
  readonly schemaVersion: ReportSchemaVersion
  readonly tool: { readonly name: string; readonly version: string }
  readonly step: Step
  /** The nodes that were asked for. */
  readonly nodes: readonly NodeOfReport[]
  readonly cluster: {
    readonly name: string | null
    /** The distinct versions of the registered nodes. */
    readonly versions: readonly string[]
    readonly nodes: readonly NodeOfReport[]
  }
  readonly takenAt: Instant
  /** The history in which it has looked for a reason against restarts. Missing without a history. */
  readonly comparedWith?: HistoryComparison
  readonly answer: Answer
  /** The name of the rule that gave the answer, for example `component-stops`. */
  readonly rule: string
  /** 0 yes, 3 unknown, 4 not now, 5 no, 130 or 143 interrupted. */
  readonly exitCode: number
  /** The answer in a sentence. */
  readonly because: string
  /** What the step would stop. Empty if the answer is yes. */
  readonly blockers: readonly Blocker[]
  /** The names with which `--accept` overrides this refusal. Missing if it cannot be overridden. */
  readonly consequences?: readonly string[]
  /** What does not work already, and does not use these nodes. */
  readonly alreadyBroken: readonly Blocker[]
  /** What the answer depends on, if it is `not-now`. */
  readonly waitFor: readonly string[]
  /** What stops until the nodes are back; null unless this is accepted with `--downtime`. */
  readonly pause: Pause | null
  /** Set for a yes to stopping a node that would exit when it starts again. */
  readonly wouldNotStart?: true
  /** What happens during and after the step, and what to consider. */
  readonly notes: readonly string[]
  readonly nextSteps: readonly Action[]
  /** The largest sets of nodes that can stop together; null unless requested with `--max`. */
  readonly largest: LargestSets | null
}

/** A node in the question. */
export interface NodeOfReport {
  readonly id: string
  readonly name: string | null
  readonly address: string
}

/** What stops while nodes restart. */
export interface Pause {
  /** The longest time that is accepted, in milliseconds. */
  readonly maxMs: number
  readonly stops: readonly Blocker[]
}
