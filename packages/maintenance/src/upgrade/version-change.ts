import { facts, type Snapshot } from '@restate-preflight/core'
import { lifecycleOf, partsOf } from '@restate-preflight/core/host'
import type { SnapshotSource } from '@restate-preflight/engine'
import { everyRunReads, fullRequest } from '@restate-preflight/engine/parts'
import type { RuleAnswer, Question } from '../question/question.ts'
import { judgeDelayedSends, judgeUnreadSends } from './delayed-sends.ts'
import { versionUnknown } from './path.ts'
import { callsUnread, versionUnsupported } from './refusals.ts'
import { withStoredCalls } from './with-stored-calls.ts'

/** Some nodes get another version. */
interface VersionChange extends Pick<Question, 'nodes'> {
  readonly to: string
  /** The source, and what was read from it. A saved snapshot cannot be read again. */
  readonly source: SnapshotSource
  readonly snapshot: Snapshot
  readonly signal: AbortSignal
}

/** The refusal of the rules of `can-i upgrade` that are about versions, whatever the state of the nodes; null if they have none. */
export const judgeVersionChange = async (
  change: VersionChange,
): Promise<Pick<RuleAnswer, 'answer' | 'because' | 'nextSteps'> | null> => {
  const { source, signal, nodes, to } = change
  const question = { step: 'upgrade', nodes, to } as const
  const snapshot = source.live
    ? await withStoredCalls(source, question).collect({ ...request, signal })
    : change.snapshot
  const parts = partsOf(snapshot, lifecycleOf(snapshot))
  if ('unread' in parts)
    return {
      answer: 'unknown',
      because: `the metadata could not be read: ${parts.unread.message}`,
      nextSteps: [],
    }
  const situation = { parts, snapshot, question }
  return (
    versionUnsupported(situation) ??
    versionUnknown(situation) ??
    judgeDelayedSends(situation) ??
    callsUnread(situation) ??
    judgeUnreadSends(situation)
  )
}

const request = fullRequest([...everyRunReads, facts.adminApi, facts.deployments, facts.services])
