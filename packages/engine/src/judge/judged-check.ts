import type { Check, FindingDraft, Severity, Target } from '@restate-preflight/core'
import { compareSeverity, type Confirmation, type Outcome } from '@restate-preflight/core/host'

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
  /** The configured severities of single messages. */
  readonly messages?: { readonly [id: string]: Severity } | undefined
  readonly required: boolean
  /** Set if the check is not part of the profile, and only ran to explain an outage. */
  readonly onlyInOutage?: true
  /** Set if only its findings that forbid restarts were kept. */
  readonly isOnlyForBans?: true | undefined
  /** Set if the selection or the configuration excludes the check. */
  readonly isLeftOut?: true
  /** Whether its findings are shown without counting. */
  readonly advisory?: true | undefined
  readonly durationMs: number
  readonly judgements: readonly { readonly target: Target; readonly outcome: ConfirmedOutcome }[]
}

type Configured = Pick<JudgedCheck, 'check' | 'severity' | 'messages'>

/**
 * The configured severity of a message always applies. That of a check replaces its default. If it is at least that default, it also
 * raises the milder findings.
 */
export const severityOf = (configured: Configured, draft: FindingDraft): Severity => {
  const { check, severity } = configured
  const ofMessage = severityOfMessage(configured, draft)
  if (ofMessage !== undefined || severity === undefined) return ofMessage ?? draft.severity
  const raises = [check.severity, draft.severity].every((own) => compareSeverity(severity, own) >= 0)
  return raises || draft.severity === check.severity ? severity : draft.severity
}

/** The severity that a waiver accepts unless it names another. */
export const usualSeverityOf = (configured: Configured, draft: FindingDraft): Severity =>
  severityOfMessage(configured, draft) ?? configured.severity ?? configured.check.severity

/** The severity that the configuration sets for the message of a finding. */
export const severityOfMessage = (
  { messages = {} }: Configured,
  { message }: FindingDraft,
): Severity | undefined => (Object.hasOwn(messages, message) ? messages[message] : undefined)

/** The setting that gives a finding the configured severity of its check; undefined if none is needed. */
export const severitySettingFor = (configured: Configured, draft: FindingDraft): string | undefined => {
  const { check, severity } = configured
  if (severity === undefined || severityOf(configured, draft) === usualSeverityOf(configured, draft))
    return undefined
  const key = /^[a-z][\w-]*$/i.test(draft.message) ? draft.message : JSON.stringify(draft.message)
  return `checks: { ${check.id}: { messages: { ${key}: ${severity} } } }`
}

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
