import { type Check, facts, type FindingDraft } from '@restate-preflight/core'
import type { ConfirmMode, FailOn } from '@restate-preflight/core/host'
import { silentNodes } from '../sightings.ts'
import { severityOf } from '../../judge/judged-check.ts'
import { fails } from '../../report/verdict.ts'
import { listFactsToRecheck } from './derived-facts.ts'
import {
  type Confirming,
  countUndecided,
  dueAt,
  earlyMs,
  pendingIn,
  listLastingFindings,
  timesLeft,
  type TrackedFinding,
} from './rechecks.ts'

/** Which findings are worth a re-check. */
export interface ConfirmPolicy {
  readonly mode: ConfirmMode
  readonly failOn: FailOn
  /** Whether only the worst finding is shown, so that the others may stay unconfirmed. */
  readonly showsOnlyWorst?: boolean
  /** Whether a finding may be waived later, so that it cannot decide the gate. */
  readonly mayBeExcused: (check: Check, draft: FindingDraft) => boolean
}

/** The findings that fail the gate unless they turn out to be transient. */
export const failingIn = (
  confirming: Confirming,
  { failOn, mayBeExcused }: ConfirmPolicy,
): readonly TrackedFinding[] =>
  listLastingFindings(confirming).filter(
    ({ planned, draft }) =>
      planned.advisory !== true &&
      fails(severityOf(planned, draft), failOn) &&
      !mayBeExcused(planned.check, draft),
  )

/**
 * When to re-check a leader that may be stuck or busy, in milliseconds after the snapshot; null if there is no need or no time left. Failed
 * metadata writes are re-checked in every mode, because one read never shows them, and a healthy cluster rarely has recent ones.
 */
const recheckForLeaders = (confirming: Confirming, { mode }: ConfirmPolicy): number | null => {
  const isWanted = mode !== 'off' || listFactsToRecheck(confirming.snapshot).includes(facts.metadataWrites)
  return isWanted && countUndecided(confirming) > 0 ? (timesLeft(confirming)[0] ?? null) : null
}

/** When to re-check the findings that have not lasted their time; null if there are none, or if they cannot change the result. */
const recheckForFindings = (confirming: Confirming, policy: ConfirmPolicy): number | null => {
  if (policy.mode === 'off') return null
  const isDecided = failingIn(confirming, policy).some(({ state }) => state !== 'pending')
  const isOpen = isDangerOpen(confirming) || (policy.showsOnlyWorst !== true && mayDangerPass(confirming))
  if (policy.mode === 'findings' && isDecided && !isOpen) return null
  return timesLeft(confirming).find((afterMs) => dueAt(confirming, afterMs).length > 0) ?? null
}

/** Whether a finding may forbid restarts, and none does for certain with advice of its own. A repair is only printed once it is confirmed. */
const isDangerOpen = (confirming: Confirming): boolean => {
  const dangers = listLastingFindings(confirming).filter(({ draft }) => draft.texts.keepNodesRunning)
  const open = new Set(
    dangers.filter(({ state }) => state === 'pending').map(({ planned }) => planned.check.id),
  )
  return (
    open.size > 0 &&
    dangers.every(
      ({ state, draft }) => state === 'pending' || draft.follows.some(({ check }) => open.has(check)),
    )
  )
}

/** Caches lag for seconds after each write, and only time shows whether the nodes refuse the value. */
const mayDangerPass = (confirming: Confirming): boolean =>
  pendingIn(confirming).some(
    ({ draft, planned }) => draft.texts.keepNodesRunning && planned.check.transitional,
  )

/** When to re-check once although the gate has failed; null after another re-check, or if a silent node would make it slow. */
const quickRecheck = (confirming: Confirming, { mode }: ConfirmPolicy): number | null => {
  if (mode === 'off' || confirming.rechecks.length > 0 || silentNodes(confirming.snapshot).size > 0)
    return null
  // While leaders and replicas move, irregularities last for a second.
  const afterMs = pendingIn(confirming).some(({ planned }) => planned.check.transitional) ? earlyMs : 0
  return dueAt(confirming, afterMs).length > 0 ? afterMs : null
}

/** The reasons for a re-check, in the order in which a run and `can-i` try them. */
export const recheckRules = [
  // Also if the gate has failed, because the report names the partitions that execute no calls.
  { name: 'leader-undecided', afterMs: recheckForLeaders },
  { name: 'finding-too-young', afterMs: recheckForFindings },
  // Drops momentary findings from a report that fails for another reason.
  { name: 'quick-recheck', afterMs: quickRecheck },
] as const
