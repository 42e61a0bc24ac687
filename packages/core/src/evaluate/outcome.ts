import type { FindingDraft } from '../checks/check.ts'
import type { Target } from '../checks/finding.ts'
import type { ErrorRecord } from '../model/error-record.ts'
import type { Lifecycle } from '../model/state.ts'
import type { Snapshot } from '../snapshot/snapshot.ts'

/** The outcome of one check for one target. */
export type Outcome =
  | { readonly kind: 'pass' }
  | { readonly kind: 'finding'; readonly drafts: readonly FindingDraft[] }
  | { readonly kind: 'unknown'; readonly error: ErrorRecord }
  | { readonly kind: 'error'; readonly error: ErrorRecord }
  /** `outOfReach`: the check needs a node that is alive, but that this machine cannot reach. */
  | {
      readonly kind: 'skipped'
      readonly reason: string
      readonly outOfReach?: true
    }

/** The outcome of a check for one target. */
export interface Judgement {
  readonly target: Target
  readonly outcome: Outcome
}

/** The input for evaluating a check. */
export interface EvaluationInput {
  readonly snapshot: Snapshot
  readonly lifecycle: Lifecycle
  /** The configured options. Undeclared options were already rejected. */
  readonly options: { readonly [name: string]: unknown }
  /** The outcome if the check does not apply to a target, or if this is unknown; null if it applies. */
  readonly outside?: (target: Target) => Outcome | null
  /** Called for each fact that the check reads. */
  readonly onRead?: ((target: Target, reading: Reading) => void) | undefined
}

/** A fact that a check asked for. */
export interface Reading {
  /** Its name in the check. */
  readonly name: string
  /** The subject; null if the check asked for all subjects. */
  readonly subject: string | null
  /** Whether there was a value. */
  readonly gave: boolean
  /** Whether the check asked for the value in the earlier snapshot. */
  readonly previous?: true
}
