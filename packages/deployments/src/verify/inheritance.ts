import { type ActionText, agree, counted, preflight } from '@restate-preflight/core'
import { changedAgo, countOf, type HandlerVerdict } from '@restate-preflight/core/host'
import type { CallGroup } from '@restate-preflight/core/model'
import { handlerNames } from '../calls-text.ts'

/** What to report about the calls that had failed before the registration, and have not recovered. */
export const inheritanceIn = (
  verdicts: readonly HandlerVerdict[],
): { readonly notes: readonly string[]; readonly steps: readonly ActionText[] } => {
  const notes = [true, false].flatMap((isAgain) => {
    const own = verdicts.flatMap(({ inherited, releaseSeconds }) =>
      inherited.filter((group) => hasFailedAgain(group, releaseSeconds) === isAgain),
    )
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

/** Whether inherited calls have also failed on the new code. */
export const hasFailedAgain = (group: CallGroup, releaseSeconds: number): boolean =>
  group.resumed === 'failed' || changedAgo(group).oldest <= releaseSeconds
