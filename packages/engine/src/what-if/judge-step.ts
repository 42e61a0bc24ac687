import { type ClusterParts, type Lifecycle, facts, type Snapshot, valuesOf } from '@restate-preflight/core'
import { actionsFor, partsOf, beforeStep } from '@restate-preflight/core/host'
import { type Judged, type Question, silent } from './question.ts'
import { judgeRemoval } from './removal.ts'
import { judgeStop, stopWithoutMetadata } from './stopping.ts'
import { judgeVersions } from './upgrade.ts'

/** Whether the step is safe, from one snapshot. */
export const judgeStep = (snapshot: Snapshot, lifecycle: Lifecycle, question: Question): Judged => {
  const known = partsOf(snapshot, lifecycle)
  if ('unread' in known) {
    const { unread } = known
    const because = `the metadata could not be read: ${unread.message}`
    return { ...silent, answer: 'unknown', because, nextSteps: actionsFor(unread) }
  }
  const parts = beforeStep({ ...known, alreadyDown: question.alreadyDown })
  return question.step === 'remove'
    ? judgeRemoval(parts, valuesOf(snapshot, facts.settings), lifecycle, question)
    : (judgeVersions(parts, question) ?? judgeStopNow(parts, lifecycle, question))
}

/** A lost quorum explains more than a metadata store that does not answer. */
const judgeStopNow = (parts: ClusterParts, lifecycle: Lifecycle, question: Question): Judged => {
  const judged = judgeStop(parts, lifecycle, question)
  return judged.answer === 'no' ? judged : (stopWithoutMetadata(parts, lifecycle, question) ?? judged)
}
