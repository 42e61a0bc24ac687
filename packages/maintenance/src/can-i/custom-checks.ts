import type { Snapshot } from '@restate-preflight/core'
import type { PlannedCheck } from '@restate-preflight/engine'
import { judgeStep, type StepResults } from '@restate-preflight/engine/parts'
import { type RuleAnswer, noDetails, type Question } from '../question/question.ts'
import type { Asking } from '../question/situation.ts'

/** Undefined for a Kubernetes node without nodes of this cluster, because nothing happens to the cluster. */
export const judgeNodeStep = (
  checks: readonly PlannedCheck[],
  snapshot: Snapshot,
  { step: kind, nodes: ids, kubeNode, to }: Question,
): StepResults | undefined => {
  if (kubeNode !== undefined && ids.size === 0) return undefined
  const nodes = snapshot.nodes.flatMap(({ id, key, name }) =>
    id !== null && ids.has(id) ? { id: key, name } : [],
  )
  return judgeStep(checks, snapshot, { kind, nodes, services: [], version: to ?? null })
}

/** The refusals that are not accepted, or else the accepted ones. */
export const customCheckRefuses = ({
  custom,
  question: { accepted = [] },
}: Pick<Asking, 'custom' | 'question'>): RuleAnswer | null => {
  const all = custom?.refusals ?? []
  const open = all.filter(({ consequence }) => !accepted.includes(consequence))
  const shown = open.length > 0 ? open : all
  const [first, ...others] = shown
  if (first === undefined) return null
  return {
    ...noDetails,
    answer: first.answer,
    because: first.reason,
    notes: [...first.details, ...others.map(({ reason }) => `Also, ${reason}.`)],
    nextSteps: first.steps,
    consequences: [...new Set(shown.map(({ consequence }) => consequence))],
  }
}
