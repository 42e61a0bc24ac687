import type { Snapshot } from '@restate-preflight/core'
import { lifecycleOf, partsOf } from '@restate-preflight/core/host'
import { reportSchemaVersion } from '../report/report.ts'
import { exitCodes } from '../report/verdict.ts'
import { type Asked, askCluster, type AskInput } from './ask.ts'
import type { PlanReport } from './plan-report.ts'
import type { Question } from './question.ts'
import { type PlannedNode, planQuestion, restartOrder } from './rolling-plan.ts'
import { irreversibleChange, rejectionProblem, upgradeProblem } from './upgrade.ts'
import { waysToRun } from './ways-to-run.ts'

export interface PlanInput
  extends
    Pick<AskInput, 'source' | 'checks' | 'signal' | 'clock' | 'onWait'>,
    Pick<Question, 'to' | 'downtimeMs'> {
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
  return { report: buildPlanReport(asked, input.tool), snapshot: asked.situation.snapshot }
}

/** `asked` is the answer for the first node. */
const buildPlanReport = (asked: Asked, tool: PlanReport['tool']): PlanReport => {
  const { situation, answer, because, nextSteps } = asked
  const { question, danger, snapshot } = situation
  const { to } = question
  const base = {
    schemaVersion: reportSchemaVersion,
    tool,
    plan: to === undefined ? ('rolling-restart' as const) : ('upgrade' as const),
    to: to ?? null,
    done: [],
    nodes: [],
    notes: [],
    nextSteps: [],
  }
  if ('unread' in situation)
    return { ...base, stoppedBy: because, nextSteps, exitCode: exitCodes.inconclusive }
  const { parts } = situation
  const change = to === undefined ? null : irreversibleChange(parts.configuration, to)
  const notes = change === null ? [] : [change]
  const refused = to === undefined ? null : (upgradeProblem(parts, to) ?? rejectionProblem(snapshot, to))
  if (refused !== null) return { ...base, notes, stoppedBy: refused, exitCode: exitCodes.unsafe }
  const nodes = nodesLeft(snapshot, to)
  if (nodes.length === 0) return { ...base, notes, stoppedBy: null, exitCode: exitCodes.passed }
  return {
    ...base,
    nodes,
    stoppedBy: null,
    notes: [...notes, ...(answer === 'yes' ? [] : [`The first node has to wait: ${because}.`])],
    nextSteps: [...nextSteps, ...(danger === null ? waysToRun(question, snapshot) : [])],
    exitCode: exitCodes.passed,
  }
}

const nodesLeft = (snapshot: Snapshot, to: string | undefined): readonly PlannedNode[] => {
  const parts = partsOf(snapshot, lifecycleOf(snapshot))
  return 'unread' in parts
    ? []
    : restartOrder(parts).filter(({ version }) => to === undefined || version !== to)
}
