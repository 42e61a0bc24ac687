import type { Action } from '@restate-preflight/core'
import { actionsFor, keepSafeSteps, toAction } from '@restate-preflight/core/host'
import { isForbidden, unreadText } from '@restate-preflight/engine/parts'
import { judgeHangingCalls } from './calls.ts'
import { customCheckRefuses } from './custom-checks.ts'
import { nodeDisputed } from './disputed.ts'
import { noteReplacedPods } from './last-steps.ts'
import { isPauseAccepted, pauseAccepted } from './pause.ts'
import {
  noteAcceptedRestarts,
  refuseIfUnknown,
  refuseUnderBan,
  refuseUnknownStart,
} from '../question/danger.ts'
import { type RuleAnswer, noDetails, stepToAccept } from '../question/question.ts'
import { largestOutOfReach, nodeHidden, nodeOutOfReach } from './reach.ts'
import * as removal from './removal.ts'
import type { KnownSituation, NodeSituation } from '../question/situation.ts'
import { judgePartitionSnapshotsAhead } from './snapshots-ahead.ts'
import * as steadiness from './steadiness.ts'
import * as stopping from './stopping.ts'
import { judgeDelayedSends, judgeUnreadSends } from '../upgrade/delayed-sends.ts'
import { migrationTooLong } from '../upgrade/migration.ts'
import { withUpgradeNotes } from '../upgrade/notes.ts'
import { callsUnread, versionUnsupported } from '../upgrade/refusals.ts'
import { judgeFailedWrites, writesRefused } from './writes.ts'
import { othersTakeOver } from './yes.ts'
import { recordsStuck } from './progress.ts'
import { versionUnknown } from '../upgrade/path.ts'
import { memberSlow, memberStuck } from './weak-members.ts'
import { findOutWhy } from './ways-out.ts'
import { nodeWouldExit, withExitWarning } from './would-exit.ts'

/** An answer with the name of the rule that gave it. */
export interface AnswerWithRule extends RuleAnswer {
  readonly rule: string
}

/** The answer of the first rule that applies, and whose consequences are not accepted. */
export const applyRules = (situation: NodeSituation): AnswerWithRule => {
  const { accepted = [] } = situation.question
  const overridden = [...noteAcceptedRestarts(situation)]
  for (const { name, judge } of rules) {
    const given = judge(situation)
    if (given === null) continue
    const judged =
      given.answer === 'yes' && !('unread' in situation) ? withExitWarning(given, situation) : given
    const { consequences } = judged
    if (consequences?.every((one) => accepted.includes(one)) === true) {
      overridden.push(`Accepted: ${judged.because}.`)
      continue
    }
    const stopsNodes = judged.answer === 'yes' && !('unread' in situation) && !situation.areDown
    const unread = stopsNodes ? unreadText(situation.snapshot) : null
    return {
      ...judged,
      rule: name,
      notes: [
        ...overridden,
        ...noteReplacedPods(situation),
        ...judged.notes,
        ...(situation.custom?.notes ?? []),
        ...(unread === null ? [] : [unread]),
      ],
      nextSteps: finishAnswerSteps(judged, situation),
    }
  }
  throw new Error('the last rule of can-i always applies')
}

/** The steps of an answer that may be printed. */
export const finishAnswerSteps = (judged: RuleAnswer, situation: NodeSituation): readonly Action[] => {
  const { snapshot, lifecycle, question, restarts } = situation
  const leaving = question.step === 'remove' ? question.nodes : undefined
  if (leaving !== undefined && !isForbidden(restarts) && lifecycle.state === 'metadata-unavailable')
    return [
      findOutWhy('No node can join or leave until the metadata store answers. To see how to bring it back:'),
    ]
  const safe = keepSafeSteps(judged.nextSteps, snapshot, { leaving })
  return [...safe.map(toAction), ...stepToAccept(judged, question)]
}

/** Whether the answer is no, by a rule that comes before those about the disks of the members. */
export const isRefusedWhateverDisks = (situation: NodeSituation): boolean => {
  const { answer, rule } = applyRules(situation)
  const names = rules.map(({ name }) => name)
  return answer === 'no' && names.indexOf(rule) < names.indexOf('member-stuck')
}

interface NodeRule<Input> {
  readonly name: string
  /** The answer; null if the rule does not apply. */
  readonly judge: (situation: Input) => RuleAnswer | null
}

/** Rules that need the components of the cluster. */
const withKnownCluster = (own: readonly NodeRule<KnownSituation>[]): readonly NodeRule<NodeSituation>[] =>
  own.map(({ name, judge }) => ({
    name,
    judge: (situation) => ('unread' in situation ? null : judge(situation)),
  }))

/** Rules that only prevent a pause, which `--downtime` can accept. */
const unlessPaused = (own: readonly NodeRule<KnownSituation>[]): readonly NodeRule<KnownSituation>[] =>
  own.map(({ name, judge }) => ({
    name,
    judge: (situation) => (isPauseAccepted(situation) ? null : judge(situation)),
  }))

/** Rules that say yes. For a Kubernetes node without nodes of this cluster, that is their reason. */
const namingFreeKubeNode = (own: readonly NodeRule<KnownSituation>[]): readonly NodeRule<KnownSituation>[] =>
  own.map(({ name, judge }) => ({
    name,
    judge: (situation) => {
      const judged = judge(situation)
      const { kubeNode, nodes } = situation.question
      if (judged === null || kubeNode === undefined || nodes.size > 0) return judged
      return { ...judged, because: `no node of this cluster runs on ${kubeNode}` }
    },
  }))

const metadataUnread = (situation: NodeSituation): RuleAnswer | null =>
  'unread' in situation
    ? {
        ...noDetails,
        answer: 'unknown',
        because: `the metadata could not be read: ${situation.unread.message}`,
        nextSteps: actionsFor(situation.unread),
      }
    : null

/** A node that is down can do no harm until it starts, and then only with the damage that the history would show. */
const judgeGaps = (situation: KnownSituation): RuleAnswer | null => {
  const { step } = situation.question
  if (!situation.areDown) return refuseIfUnknown(situation)
  return step === 'stop' || step === 'remove' ? null : refuseUnknownStart(situation)
}

/** In the order in which they are tried. The rules that say yes come last, so a yes means that no rule objects. */
export const rules: readonly NodeRule<NodeSituation>[] = [
  { name: 'node-may-not-start-again', judge: refuseUnderBan },
  { name: 'metadata-unread', judge: metadataUnread },
  ...withKnownCluster([
    { name: 'version-unsupported', judge: versionUnsupported },
    { name: 'version-unknown', judge: versionUnknown },
    { name: 'migration-too-long', judge: migrationTooLong },
    { name: 'delayed-sends', judge: judgeDelayedSends },
    { name: 'node-would-exit', judge: nodeWouldExit },
    { name: 'no-node-left', judge: removal.noNodeLeft },
    { name: 'too-few-nodes-left', judge: removal.tooFewNodesLeft },
    { name: 'metadata-writes-refused', judge: writesRefused },
    ...unlessPaused([
      { name: 'only-node', judge: stopping.onlyNode },
      { name: 'component-stops', judge: stopping.componentStops },
    ]),
    // After the components, because a lost quorum explains more.
    { name: 'metadata-store-silent', judge: stopping.metadataStoreSilent },
    { name: 'metadata-writes-in-doubt', judge: judgeFailedWrites },
    ...unlessPaused([
      { name: 'node-hidden', judge: nodeHidden },
      { name: 'node-unread', judge: stopping.nodeUnread },
      { name: 'node-disputed', judge: nodeDisputed },
      { name: 'replica-crashing', judge: stopping.replicaCrashing },
      { name: 'member-stuck', judge: memberStuck },
      { name: 'node-not-ready', judge: stopping.nodeNotReady },
      { name: 'connection-broken', judge: stopping.connectionBroken },
      { name: 'node-out-of-reach', judge: nodeOutOfReach },
      { name: 'repository-needed', judge: stopping.repositoryNeeded },
      { name: 'member-slow', judge: memberSlow },
    ]),
    // Before the steps of a removal, which would begin what the check forbids.
    { name: 'custom-check', judge: customCheckRefuses },
    { name: 'snapshots-ahead', judge: judgePartitionSnapshotsAhead },
    { name: 'snapshots-missing', judge: removal.partitionSnapshotsMissing },
    { name: 'node-still-used', judge: removal.nodeStillUsed },
    { name: 'replicas-unread', judge: removal.replicasUnread },
    { name: 'check-without-result', judge: judgeGaps },
    { name: 'largest-out-of-reach', judge: largestOutOfReach },
    { name: 'calls-hang', judge: judgeHangingCalls },
    { name: 'leaders-changing', judge: steadiness.leadersChanging },
    { name: 'records-stuck', judge: recordsStuck },
    { name: 'read-once', judge: steadiness.readOnce },
    { name: 'view-overdue', judge: steadiness.viewOverdue },
    { name: 'placement-moving', judge: steadiness.placementMoving },
    // After the rules about leaders, because calls cannot be read while a partition has none.
    { name: 'calls-unread', judge: callsUnread },
    { name: 'sends-unread', judge: judgeUnreadSends },
    ...namingFreeKubeNode([
      { name: 'nothing-left-on-node', judge: removal.nothingLeftOnNode },
      { name: 'pause-accepted', judge: withUpgradeNotes(pauseAccepted) },
      { name: 'others-take-over', judge: withUpgradeNotes(othersTakeOver) },
    ]),
  ]),
]
