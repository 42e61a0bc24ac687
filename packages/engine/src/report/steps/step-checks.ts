import {
  type Action,
  type Answer,
  type ErrorRecord,
  facts,
  nodeNames,
  type Snapshot,
} from '@restate-preflight/core'
import {
  actionsFor,
  collectedAt,
  compareSeverity,
  isAboutStep,
  lifecycleOf,
  ofCluster,
  renderMessage,
  withFacts,
} from '@restate-preflight/core/host'
import type { PlannedStep } from '@restate-preflight/core/model'
import { listFoundDrafts, type JudgedPlan, judgeSnapshot } from '../../judge/judge.ts'
import { severityOf } from '../../judge/judged-check.ts'
import type { PlannedCheck } from '../../select/plan.ts'

/** What the checks that declare `facts.step` have against a step. */
export interface StepResults {
  /** "No" first, then "not now", then "unknown". */
  readonly refusals: readonly StepRefusal[]
  /** The findings below `medium`, which refuse nothing. */
  readonly notes: readonly string[]
}

interface StepRefusal {
  readonly answer: Exclude<Answer, 'yes'>
  readonly consequence: `check:${string}`
  readonly reason: string
  readonly details: readonly string[]
  readonly steps: readonly Action[]
  readonly error?: ErrorRecord
}

/** The lowest severity of a finding that refuses a step. */
export const refusesFrom = 'medium'

export const checksOfStep = (checks: readonly PlannedCheck[] = []): readonly PlannedCheck[] =>
  checks.filter(({ check }) => isAboutStep(check))

/** Runs the checks that declare `facts.step`. */
export const judgeStep = (
  all: readonly PlannedCheck[] | undefined,
  snapshot: Snapshot,
  step: Omit<PlannedStep, 'at'>,
): StepResults => {
  const checks = checksOfStep(all)
  if (checks.length === 0) return { refusals: [], notes: [] }
  const judged = askAbout({ ...step, at: snapshot.endedAt }, checks, snapshot)
  const found = listFoundDrafts(judged).map(({ planned, draft }) => {
    const { summary, details, impact, actions } = renderMessage(
      draft.texts,
      [draft.data],
      nodeNames(snapshot.nodes),
    )
    return {
      answer: draft.notNow ? 'not-now' : 'no',
      consequence: `check:${planned.check.id}`,
      reason: `${summary.replace(/\.$/, '')} (${planned.check.id})`,
      details: [details, impact].filter((text) => text !== ''),
      steps: actions,
      counts: compareSeverity(severityOf(planned, draft), refusesFrom) >= 0,
    } as const
  })
  const unknown = judged.flatMap(({ planned: { check, required }, judgements }): StepRefusal | [] => {
    const [error] = judgements.flatMap(({ outcome }) => ('error' in outcome ? outcome.error : []))
    if (error === undefined || !required) return []
    return {
      answer: 'unknown',
      consequence: `check:${check.id}`,
      reason: `${check.id} has no result, and could forbid this: ${error.message}`,
      details: [],
      steps: actionsFor(error),
      error,
    }
  })
  const refusing = (answer: Answer) => found.filter((one) => one.counts && one.answer === answer)
  return {
    refusals: [...refusing('no'), ...refusing('not-now'), ...unknown],
    notes: found
      .filter(({ counts }) => !counts)
      .map(({ reason }) => `${reason}. This does not change the answer.`),
  }
}

/** The outcomes of checks that are given this step as `facts.step`. */
export const askAbout = (
  step: PlannedStep,
  checks: readonly PlannedCheck[],
  snapshot: Snapshot,
): readonly JudgedPlan[] =>
  judgeSnapshot(
    checks,
    withFacts(snapshot, ofCluster(facts.step, collectedAt(step, step.at))),
    lifecycleOf(snapshot),
  )
