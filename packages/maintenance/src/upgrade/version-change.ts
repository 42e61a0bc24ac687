import { facts, type Snapshot } from '@restate-preflight/core'
import { lifecycleOf, partsOf } from '@restate-preflight/core/host'
import type { SnapshotSource } from '@restate-preflight/engine'
import { everyRunReads, fullRequest } from '@restate-preflight/engine/parts'
import type { RuleAnswer, Question } from '../question/question.ts'
import { findCrashRisk, judgeDelayedSends, judgeUnreadSends } from './delayed-sends.ts'
import { type VersionSituation, versionUnknown } from './path.ts'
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

type Refusal = Pick<RuleAnswer, 'answer' | 'because' | 'nextSteps'>

/** The refusal of the rules of `can-i upgrade` that are about versions, whatever the state of the nodes; null if they have none. */
export const judgeVersionChange = (change: VersionChange): Promise<Refusal | null> =>
  judgeChange(
    change,
    { step: 'upgrade', nodes: change.nodes, to: change.to },
    (situation) =>
      versionUnsupported(situation) ??
      versionUnknown(situation) ??
      judgeDelayedSends(situation) ??
      callsUnread(situation) ??
      judgeUnreadSends(situation),
  )

/** The refusal of the rules about delayed sends, if nodes with the version `to` turn on this setting; null if they have none. */
export const judgeSettingChange = async (
  change: VersionChange & { readonly setting: string },
): Promise<Refusal | null> => {
  const question = { step: 'restart', nodes: change.nodes, to: change.to, turnsOn: [change.setting] } as const
  if (findCrashRisk(change.snapshot, question)?.startedBy !== 'setting') return null
  return judgeChange(
    change,
    question,
    (situation) => judgeDelayedSends(situation) ?? judgeUnreadSends(situation),
  )
}

const judgeChange = async (
  change: VersionChange,
  question: Question,
  judge: (situation: VersionSituation) => Refusal | null,
): Promise<Refusal | null> => {
  const { source, signal } = change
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
  return judge({ parts, snapshot, question })
}

const request = fullRequest([...everyRunReads, facts.adminApi, facts.deployments, facts.services])
