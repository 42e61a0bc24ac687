import { type ActionText, agree, counted, preflight, type Snapshot, valueOf } from '@restate-preflight/core'
import { deploymentCalls } from '@restate-preflight/core/host'
import { countOf, handlerNames } from '../can-i/deployments/calls-text.ts'

/** What to report about the calls that had failed before the registration, and have not recovered. */
export const inheritanceIn = (
  snapshot: Snapshot,
): { readonly notes: readonly string[]; readonly steps: readonly ActionText[] } => {
  const all = valueOf(snapshot, deploymentCalls)?.inherited ?? []
  const notes = [true, false].flatMap((isAgain) => {
    const own = all.filter(({ hasFailedAgain }) => hasFailedAgain === isAgain)
    const count = countOf(own)
    const fate = isAgain ? 'failed on this deployment too' : 'not recovered yet'
    return count === 0
      ? []
      : `${counted(count, 'call')} that had failed before the registration ${agree(count, 'has', 'have')} ${fate}: ${handlerNames(own)}.`
  })
  const step = {
    text: 'Calls that had failed before do not count against this deployment. To see their errors, and how to repair those that are still open:',
    command: preflight('check'),
  }
  return { notes, steps: notes.length === 0 ? [] : [step] }
}
