import { PreflightError, type Snapshot } from '@restate-preflight/core'
import { lifecycleOf } from '@restate-preflight/core/host'
import { abortCause, describeComparison } from '@restate-preflight/engine'
import { repeatAfterStrayError } from '@restate-preflight/engine/parts'
import { withAdvisoryNotes } from './advisory-notes.ts'
import { askCluster, type AskInput } from './ask.ts'
import { buildCanIReport } from './build-can-i-report.ts'
import type { CanIReport } from '../question/can-i-report.ts'
import { nodesMatching, nodesNamed, type NodeWords } from './nodes-named.ts'
import type { Question } from '../question/question.ts'
import { isRefusedWhateverDisks } from './rules.ts'
import { situationOf } from '../question/situation.ts'
import { noteUnmeasuredDisks } from './weak-members.ts'

export interface CanIInput
  extends
    Pick<
      AskInput,
      'source' | 'history' | 'checks' | 'signal' | 'clock' | 'onWait' | 'onAnswer' | 'weakMembers'
    >,
    Pick<Question, 'step' | 'to' | 'turnsOn' | 'downtimeMs' | 'accepted' | 'withLargest'> {
  readonly tool: CanIReport['tool']
  readonly nodes: NodeWords
  /**
   * Names, IDs or addresses of other nodes that count as down even if they still answer, for example because their eviction was just
   * allowed. Those that are not in the cluster are ignored, because nothing depends on them.
   */
  readonly alreadyDown?: readonly string[] | undefined
  /** How long to wait until the answer is yes, in milliseconds. Default 0. */
  readonly waitMs?: number | undefined
}

interface CanIResult {
  readonly report: CanIReport
  readonly snapshot: Snapshot
  /** The notes about what a yes relies on without having measured it. */
  readonly caveats: readonly string[]
}

/**
 * Whether nodes can be stopped, restarted, removed or upgraded, and the snapshot that the answer rests on.
 * @throws PreflightError RP1007 if one of the `nodes` is not in the cluster.
 */
export const canI = async (input: CanIInput): Promise<CanIResult> => {
  const { tool, signal, waitMs = 0 } = input
  const { source, notes } = withAdvisoryNotes(input.source, input.checks)
  const asked = await repeatAfterStrayError(input.checks, () =>
    askCluster({
      ...input,
      source,
      waitMs,
      questionFor: (snapshot) => resolveQuestion(snapshot, input),
      isDecided: (snapshot) => isRefusedAtOnce(snapshot, input),
    }),
  )
  const report = buildCanIReport(asked, { tool, abortedBy: abortCause(signal) })
  const unmeasured = 'unread' in asked.situation ? [] : noteUnmeasuredDisks(asked.situation)
  const uncompared = report.comparedWith?.error ? [describeComparison(report.comparedWith)] : []
  return {
    report: { ...report, notes: [...report.notes, ...notes()] },
    snapshot: asked.situation.snapshot,
    caveats: [...unmeasured, ...uncompared],
  }
}

/** The largest sets that can stop depend on the disks, whatever the answer is. */
const isRefusedAtOnce = (snapshot: Snapshot, input: CanIInput): boolean => {
  if (input.withLargest === true || 'problem' in nodesNamed(snapshot, input.nodes)) return false
  const reading = { snapshot, lifecycle: lifecycleOf(snapshot), evidence: { ban: null, gaps: [] } }
  const question = resolveQuestion(snapshot, input)
  const startedMs = Date.parse(snapshot.takenAt)
  return isRefusedWhateverDisks(
    situationOf({ ...reading, question, earlier: [], startedMs, hasWaited: false }),
  )
}

const resolveQuestion = (
  snapshot: Snapshot,
  { step, nodes: words, alreadyDown = [], to, turnsOn, downtimeMs, accepted, withLargest }: CanIInput,
): Question => {
  const found = nodesNamed(snapshot, words)
  if ('problem' in found)
    throw new PreflightError('RP1007', found.problem, { target: found.unknownNode ?? null })
  const { nodes, ambiguities } = found
  return {
    step,
    nodes,
    kubeNode: words.kubeNode,
    ambiguities,
    alreadyDown: nodesMatching(snapshot, alreadyDown).difference(nodes),
    to,
    turnsOn,
    downtimeMs,
    accepted,
    withLargest,
  }
}
