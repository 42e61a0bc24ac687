import type { Check, FindingDraft, Severity, Target } from '@restate-preflight/core'
import type { Confirmation, Outcome } from '@restate-preflight/core/host'

/** A finding with its confirmation. */
export interface ConfirmedDraft {
  readonly draft: FindingDraft
  readonly confirmation: Confirmation
}

/** An outcome after the re-checks. */
export type ConfirmedOutcome =
  | Exclude<Outcome, { kind: 'finding' }>
  | { readonly kind: 'finding'; readonly drafts: readonly ConfirmedDraft[] }

/** A check with the outcomes of its targets. */
export interface JudgedCheck {
  readonly check: Check
  /** The severity from the configuration, which replaces the severity of the check. */
  readonly severity?: Severity
  readonly required: boolean
  /** Set if the check is not part of the profile, and only ran to explain an outage. */
  readonly onlyInOutage?: true
  /** Set if the selection or the configuration excludes the check. */
  readonly isLeftOut?: true
  /** Whether its findings are shown without counting. */
  readonly advisory?: true | undefined
  readonly durationMs: number
  readonly judgements: readonly { readonly target: Target; readonly outcome: ConfirmedOutcome }[]
}

/** The configuration replaces the default severity of a check, but not a severity that depends on the data. */
export const severityOf = (
  { check, severity }: Pick<JudgedCheck, 'check' | 'severity'>,
  draft: FindingDraft,
): Severity => (severity !== undefined && draft.severity === check.severity ? severity : draft.severity)

/** Targets that were not skipped. */
export const applicableCount = ({ judgements }: JudgedCheck): number =>
  judgements.filter(({ outcome }) => outcome.kind !== 'skipped').length

/** Targets that passed or have a finding. */
export const judgedCount = ({ judgements }: JudgedCheck): number =>
  judgements.filter(({ outcome }) => outcome.kind === 'pass' || outcome.kind === 'finding').length

/** A check that did not run. */
export const skipped = (check: Check, reason: string): JudgedCheck => ({
  check,
  required: false,
  isLeftOut: true,
  durationMs: 0,
  judgements: [{ target: { kind: check.per, id: '*' }, outcome: { kind: 'skipped', reason } }],
})
