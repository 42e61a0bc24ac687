import type { FindingDraft, Snapshot } from '@restate-preflight/core'
import type { Judgement } from '@restate-preflight/core/host'
import type { PlannedCheck } from '../select/plan.ts'
import { compareForBans } from '../select/ban-history.ts'

/** The results of a check, with the reasons against restarts that it only finds in comparison with the history. */
export const judgeWithBans = (
  { history, isOnlyForBans }: PlannedCheck,
  snapshot: Snapshot,
  evaluate: (snapshot: Snapshot) => readonly Judgement[],
): readonly Judgement[] => {
  const compared = compareForBans(snapshot, history)
  if (isOnlyForBans === true) return evaluate(compared ?? snapshot).map(keepOnlyBans)
  const own = evaluate(snapshot)
  if (compared === undefined) return own
  const banned = evaluate(compared).filter((judgement) => listBans(judgement).length > 0)
  if (banned.length === 0) return own
  // Without the history, a check can have one result for all of its targets.
  const byTarget = new Map(own.map((judgement) => [judgement.target.id, judgement]))
  for (const judgement of banned)
    byTarget.set(judgement.target.id, joinBans(judgement, byTarget.get(judgement.target.id)))
  return [...byTarget.values()]
}

const keepOnlyBans = (judgement: Judgement): Judgement => {
  const { target, outcome } = judgement
  if (outcome.kind !== 'finding') return judgement
  const drafts = listBans(judgement)
  return { target, outcome: drafts.length === 0 ? { kind: 'pass' } : { ...outcome, drafts } }
}

const joinBans = (compared: Judgement, own: Judgement | undefined): Judgement => {
  const bans = listBans(compared)
  const isOther = (draft: FindingDraft): boolean => !bans.some(({ message }) => message === draft.message)
  const others = own === undefined ? [] : listDrafts(own).filter(isOther)
  return { target: compared.target, outcome: { kind: 'finding', drafts: [...bans, ...others] } }
}

const listBans = (judgement: Judgement): readonly FindingDraft[] =>
  listDrafts(judgement).filter(({ texts }) => texts.keepNodesRunning)

const listDrafts = ({ outcome }: Judgement): readonly FindingDraft[] =>
  outcome.kind === 'finding' ? outcome.drafts : []
