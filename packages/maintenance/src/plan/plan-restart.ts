import type { Snapshot } from '@restate-preflight/core'
import { lifecycleOf, partsOf } from '@restate-preflight/core/host'
import { exitCodes, reportSchemaVersion } from '@restate-preflight/engine'
import { type Asked, askCluster, type AskInput } from '../can-i/ask.ts'
import type { PlanReport } from './plan-report.ts'
import { customCheckRefuses, judgeNodeStep } from '../can-i/custom-checks.ts'
import { type RuleAnswer, type Question, unlessAccepted } from '../question/question.ts'
import { finishAnswerSteps } from '../can-i/rules.ts'
import { refuseIfUnknown, refuseUnderBan } from '../question/danger.ts'
import type { KnownSituation } from '../question/situation.ts'
import { nodeWouldExit } from '../can-i/would-exit.ts'
import { type PlannedNode, planQuestion, restartOrder } from './rolling-plan.ts'
import { judgeDelayedSends, judgeUnreadSends } from '../upgrade/delayed-sends.ts'
import { migrationTooLong } from '../upgrade/migration.ts'
import { changeNotes, upgradeNotes } from '../upgrade/notes.ts'
import { stillNeedsRestart } from '../upgrade/path.ts'
import { versionUnsupported } from '../upgrade/refusals.ts'
import { waysToRun } from '../can-i/ways-to-run.ts'

export interface PlanInput
  extends
    Pick<AskInput, 'source' | 'history' | 'checks' | 'signal' | 'clock' | 'onWait'>,
    Pick<Question, 'to' | 'downtimeMs' | 'accepted'> {
  readonly tool: PlanReport['tool']
}

/** The plan for a cluster, without running it, and the snapshot that it rests on. */
export const planRestart = async (
  input: PlanInput,
): Promise<{ readonly report: PlanReport; readonly snapshot: Snapshot }> => {
  const asked = await askCluster({
    ...input,
    waitMs: 0,
    questionFor: (snapshot) => planQuestion(nodesLeft(snapshot, input.to)[0], input),
  })
  return { report: buildPlanReport(asked, input), snapshot: asked.situation.snapshot }
}

/** `asked` is the answer for the first node. */
const buildPlanReport = (asked: Asked, { tool, checks }: PlanInput): PlanReport => {
  const { situation, answer, because, nextSteps } = asked
  const { question, history, snapshot } = situation
  const { to } = question
  const comparedWith = history?.comparison
  const base = {
    schemaVersion: reportSchemaVersion,
    tool,
    plan: to === undefined ? ('rolling-restart' as const) : ('upgrade' as const),
    to: to ?? null,
    ...(comparedWith && { comparedWith }),
    done: [],
    nodes: [],
    notes: [],
    nextSteps: [],
  }
  if ('unread' in situation)
    return { ...base, stoppedBy: because, nextSteps, exitCode: exitCodes.inconclusive }
  const ban = refuseUnderBan(situation)
  const refusal =
    (ban?.answer === 'no' ? ban : null) ??
    exitingNode(situation) ??
    versionUnsupported(situation) ??
    migrationTooLong(situation) ??
    unlessAccepted(judgeDelayedSends(situation), question) ??
    forbiddenNode(checks, situation)
  if (refusal !== null)
    return {
      ...base,
      stoppedBy: refusal.because,
      notes: refusal.blockers.slice(1).map(({ reason }) => `Also, ${reason}.`),
      nextSteps: finishAnswerSteps(refusal, situation),
      exitCode: exitCodes.unsafe,
    }
  const nodes = nodesLeft(snapshot, to)
  if (nodes.length === 0) return { ...base, stoppedBy: null, exitCode: exitCodes.passed }
  const doubt = refuseIfUnknown(situation) ?? judgeUnreadSends(situation)
  if (doubt !== null)
    return {
      ...base,
      stoppedBy: doubt.because,
      nextSteps: finishAnswerSteps(doubt, situation),
      exitCode: exitCodes.inconclusive,
    }
  const notes = to === undefined ? [] : [...upgradeNotes(situation, to), ...changeNotes(situation, to)]
  return {
    ...base,
    nodes,
    stoppedBy: null,
    notes: [...notes, ...(answer === 'yes' ? [] : [`The first node has to wait: ${because}.`])],
    nextSteps: [...nextSteps, ...(ban === null ? waysToRun(question, snapshot) : [])],
    exitCode: exitCodes.passed,
  }
}

/** Also a later node, which would stop the plan halfway. */
const exitingNode = (situation: KnownSituation): RuleAnswer | null => {
  const { snapshot, question } = situation
  const nodes = new Set(nodesLeft(snapshot, question.to).map(({ plainId }) => plainId))
  return unlessAccepted(nodeWouldExit({ ...situation, question: { ...question, nodes } }), question)
}

/** A custom check that forbids a later node would stop the plan halfway. */
const forbiddenNode = (
  checks: PlanInput['checks'],
  { snapshot, question }: Asked['situation'],
): RuleAnswer | null => {
  const refusals = nodesLeft(snapshot, question.to)
    .flatMap((node) => judgeNodeStep(checks, snapshot, planQuestion(node, question))?.refusals ?? [])
    .filter(({ answer, consequence }) => answer === 'no' && question.accepted?.includes(consequence) !== true)
  return customCheckRefuses({ custom: { refusals, notes: [] }, question })
}

const nodesLeft = (snapshot: Snapshot, to: string | undefined): readonly PlannedNode[] => {
  const parts = partsOf(snapshot, lifecycleOf(snapshot))
  return 'unread' in parts ? [] : restartOrder(parts).filter(({ version }) => stillNeedsRestart(to, version))
}
