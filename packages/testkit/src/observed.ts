import { compareText, type Check, type FindingDraft, type Snapshot } from '@restate-preflight/core'
import {
  deepFreeze,
  evaluateCheck,
  lifecycleOf,
  type EvaluationInput,
  type Judgement,
  type Reading,
} from '@restate-preflight/core/host'

/** The outcomes of a check for a snapshot, and the facts that it read. */
export interface Observed {
  readonly judgements: readonly Judgement[]
  /** By target ID. */
  readonly readings: ReadonlyMap<string, readonly Reading[]>
}

/**
 * Runs a check on a frozen snapshot, so that changing it causes an error. Without `outside`, the check also runs for targets that it
 * does not apply to.
 */
export const observe = (
  check: Check,
  snapshot: Snapshot,
  options: { readonly [name: string]: unknown } = {},
  outside: EvaluationInput['outside'] = () => null,
): Observed => {
  const frozen = deepFreeze(snapshot)
  const readings = new Map<string, Reading[]>()
  const judgements = evaluateCheck(check, {
    ...{ snapshot: frozen, lifecycle: lifecycleOf(frozen), options, outside },
    onRead: ({ id }, reading) => readings.getOrInsert(id, []).push(reading),
  })
  return { judgements, readings }
}

/** The findings of judgements. */
export const draftsOf = (judgements: readonly Judgement[]): readonly FindingDraft[] =>
  judgements.flatMap(({ outcome }) => (outcome.kind === 'finding' ? outcome.drafts : []))

/** The ID of the message of a finding; its text if it was reported as a text. */
export const messageIdOf = ({ message, data }: FindingDraft): string =>
  message === 'reported' && typeof data['summary'] === 'string' ? data['summary'] : message

/** A finding as text. */
export const nameOf = (draft: FindingDraft): string =>
  `${messageIdOf(draft)} for ${draft.targets
    .map(({ id }) => id)
    .sort(compareText)
    .join(', ')}`

/** Errors in the code of the check, with hints for its author. */
export const checkMistakesIn = (judgements: readonly Judgement[]): readonly string[] => [
  ...new Set(
    judgements.flatMap(({ outcome }) => (outcome.kind === 'error' ? [explained(outcome.error.message)] : [])),
  ),
]

const explained = (message: string): string =>
  /read only property|not extensible|cannot delete property/i.test(message)
    ? `${message}: a check must not change its input, which is frozen`
    : message
