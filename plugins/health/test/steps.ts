import { type Check, nodeNames, type Snapshot } from '@restate-preflight/core'
import { actionText, evaluateCheck, lifecycleOf, renderMessage } from '@restate-preflight/core/host'

/** The steps of each finding of a check, as a report shows them. */
export const stepsIn = (check: Check, snapshot: Snapshot): readonly (readonly string[])[] =>
  evaluateCheck(check, { snapshot, lifecycle: lifecycleOf(snapshot), options: {} })
    .flatMap(({ outcome }) => (outcome.kind === 'finding' ? outcome.drafts : []))
    .map(({ texts, data }) => renderMessage(texts, [data], nodeNames([])).actions.map(actionText))
