import type { FindingDraft, Snapshot } from '@restate-preflight/core'
import type { Judgement } from '@restate-preflight/core/host'
import { canForbidRestarts, type PlannedCheck } from '../select/plan.ts'
import { compareForBans } from './ban-history.ts'

/** The results of a check, with the reasons against restarts that it only finds in comparison with the history. */
export const judgeWithBans = (
  { check, isOnlyForBans }: PlannedCheck,
  snapshot: Snapshot,
  evaluate: (snapshot: Snapshot) => readonly Judgement[],
): readonly Judgement[] => {
  const compared = canForbidRestarts(check) ? compareForBans(snapshot) : undefined
  if (isOnlyForBans === true) return evaluate(compared ?? snapshot).map(keepOnlyBans)
  const own = evaluate(snapshot)
  if (compared === undefined) return own
  const bans = new Map(evaluate(compared).map((one) => [one.target.id, listBans(one)]))
  return own.map((judgement) => addBans(judgement, bans.get(judgement.target.id) ?? []))
}

const keepOnlyBans = (judgement: Judgement): Judgement => {
  const { target, outcome } = judgement
  if (outcome.kind !== 'finding') return judgement
  const drafts = listBans(judgement)
  return { target, outcome: drafts.length === 0 ? { kind: 'pass' } : { ...outcome, drafts } }
}

const addBans = (judgement: Judgement, bans: readonly FindingDraft[]): Judgement => {
  if (bans.length === 0) return judgement
  const others = listDrafts(judgement).filter((own) => !bans.some(({ message }) => message === own.message))
  return { target: judgement.target, outcome: { kind: 'finding', drafts: [...bans, ...others] } }
}

const listBans = (judgement: Judgement): readonly FindingDraft[] =>
  listDrafts(judgement).filter(({ texts }) => texts.keepNodesRunning)

const listDrafts = ({ outcome }: Judgement): readonly FindingDraft[] =>
  outcome.kind === 'finding' ? outcome.drafts : []
