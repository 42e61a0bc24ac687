import { type Check, facts, type FindingDraft, type Snapshot, type Target } from '@restate-preflight/core'
import {
  errorCodes,
  factOf,
  lifecycleOf,
  neededFacts,
  type Outcome,
  type Recording,
} from '@restate-preflight/core/host'
import { withoutExplained } from '../../judge/explained.ts'
import { listFoundDrafts, type FoundDraft, judgeSnapshot, type JudgedPlan } from '../../judge/judge.ts'
import { type JudgedCheck, severityOf } from '../../judge/judged-check.ts'
import { withDerivedFacts } from './derived-facts.ts'
import { needsRecheck } from './undecided.ts'
import { isSameFinding } from './same-finding.ts'
import { stuckAfterMs } from './stuck-leaders.ts'
import { withUnreadAsBefore } from './unread-again.ts'
import type { PlannedCheck } from '../../select/plan.ts'

/** The results of one snapshot, and what its re-checks have shown about them. */
export interface Confirming {
  /** The snapshot whose results are reported, with the facts that are derived from the re-checks. */
  readonly snapshot: Snapshot
  readonly judged: readonly JudgedPlan[]
  readonly findings: readonly TrackedFinding[]
  /** When re-checks are due, in milliseconds after the snapshot. */
  readonly schedule: readonly number[]
  readonly rechecks: readonly Recheck[]
}

export interface TrackedFinding extends FoundDraft {
  readonly state: 'pending' | 'confirmed' | 'transient' | 'not-needed'
}

export interface Recheck {
  readonly snapshot: NonNullable<Recording['rereads']>[number]
  /** The time in the schedule for which it stands, in milliseconds after the first snapshot. */
  readonly afterMs: number
}

/** Most transient findings are gone after this time, so the run can end early. */
export const earlyMs = 2_000

/** Starts to confirm the findings of a snapshot. `ageMs` is how long a finding has already lasted. */
export const startConfirming = (
  snapshot: Snapshot,
  judged: readonly JudgedPlan[],
  ageMs: (found: FoundDraft) => number = () => 0,
): Confirming => {
  const findings = listFoundDrafts(judged).map((found) => track(found, ageMs(found)))
  const times = new Set(
    findings.flatMap(({ state, planned }) => (state === 'pending' ? planned.check.settleMs : [])),
  )
  if (countUndecided({ judged }) > 0) times.add(stuckAfterMs)
  if ([...times].some((ms) => ms > earlyMs)) times.add(earlyMs)
  return { snapshot, judged, findings, schedule: [...times].sort((a, b) => a - b), rechecks: [] }
}

/** A finding that a re-check shows to be over is transient. One that is still there after its time is confirmed. */
export const afterRecheck = (before: Confirming, recheck: Recheck): Confirming => {
  // A recording may only have an earlier snapshot, which can end a finding, but not confirm it.
  const { dueAfterMs = recheck.afterMs } = recheck.snapshot
  const snapshot = { ...recheck.snapshot, dueAfterMs }
  const afterMs = Math.max(recheck.afterMs, dueAfterMs)
  const due = new Set(dueAt(before, afterMs))
  const plan = [...new Set([...due].map(({ planned }) => planned))]
  const outcomes = outcomesOf(plan, snapshot)
  const filled = withUnreadAsBefore(before.snapshot, snapshot, neededFacts(plan.map(({ check }) => check)))
  const ifUnchanged = filled === null ? outcomes : outcomesOf(plan, filled)
  const findings = before.findings.map((finding): TrackedFinding => {
    if (!due.has(finding)) return finding
    const { planned, target, draft } = finding
    const [seen, assumed] = [outcomes, ifUnchanged].map((all) =>
      compare(planned.check, draft, all.get(planned)?.get(keyOf(target))),
    )
    if (seen === 'gone' && assumed !== 'there') return { ...finding, state: 'transient' }
    return seen === 'there' && dueAfterMs >= planned.check.settleMs
      ? { ...finding, state: 'confirmed' }
      : finding
  })
  const after = { ...before, findings, rechecks: [...before.rechecks, { snapshot, afterMs }] }
  return countUndecided(after) === 0 ? after : judgeUndecidedAgain(after, dueAfterMs)
}

/** The findings that are still there. One that only shows an outage is among them while no other explains it. */
export const listLastingFindings = ({ findings }: Pick<Confirming, 'findings'>): readonly TrackedFinding[] =>
  withoutExplained(findings.filter(({ state }) => state !== 'transient'))

/** The findings that have not lasted their time yet. */
export const pendingIn = (confirming: Pick<Confirming, 'findings'>): readonly TrackedFinding[] =>
  listLastingFindings(confirming).filter(({ state }) => state === 'pending')

/** The findings that a re-check at this time looks at. Costly facts are read again only at the time of their check. */
export const dueAt = (confirming: Confirming, afterMs: number): readonly TrackedFinding[] =>
  pendingIn(confirming).filter(
    ({ planned: { check } }) =>
      (check.settleMs <= afterMs && timesLeft(confirming).includes(check.settleMs)) ||
      !neededFacts([check]).some(({ costly }) => costly === true),
  )

/** The times of the re-checks that are still to come. */
export const timesLeft = ({ schedule, rechecks }: Confirming): readonly number[] =>
  schedule.filter((afterMs) => rechecks.every((recheck) => recheck.afterMs < afterMs))

/** The number of outcomes that are unknown until a later read shows whether a leader or a log server is stuck or busy. */
export const countUndecided = ({ judged }: Pick<Confirming, 'judged'>): number =>
  judged.reduce((count, { judgements }) => count + judgements.filter(isUndecided).length, 0)

/** The results with the confirmation of each finding. A finding that could not be re-checked is unconfirmed, and counts. */
export const confirmedChecks = ({ judged, findings }: Confirming): readonly JudgedCheck[] => {
  const states = new Map(findings.map(({ draft, state }) => [draft, state]))
  const confirmed = (draft: FindingDraft) => {
    const state = states.get(draft) ?? 'pending'
    return { draft, confirmation: state === 'pending' ? 'unconfirmed' : state } as const
  }
  const standing = new Set(listLastingFindings({ findings }).map(({ draft }) => draft))
  const isShown = (draft: FindingDraft) => draft.shows === undefined || standing.has(draft)
  return judged.map(
    ({
      planned: { check, required, advisory, isOnlyForBans, severity, messages },
      judgements,
      durationMs,
    }) => ({
      check,
      // A pass must not depend on whether the run came a minute too early.
      required: required || (advisory !== true && judgements.some(isNotKnownYet)),
      advisory,
      isOnlyForBans,
      durationMs,
      // The others are not copied, because a large cluster has millions of them.
      judgements: judgements.map((judgement) => {
        const { target, outcome } = judgement
        if (outcome.kind !== 'finding') return judgement as JudgedCheck['judgements'][number]
        const drafts = outcome.drafts.filter(isShown).map(confirmed)
        return { target, outcome: drafts.length === 0 ? { kind: 'pass' } : { kind: 'finding', drafts } }
      }),
      ...(severity === undefined ? {} : { severity }),
      ...(messages && { messages }),
    }),
  )
}

/** Whether an outcome is unknown only because a node has just started. */
export const isNotKnownYet = ({ outcome }: { readonly outcome: Outcome }): boolean =>
  outcome.kind === 'unknown' && outcome.error.code === errorCodes.notKnownYet

const track = (found: FoundDraft, ageMs: number): TrackedFinding => {
  const { settleMs } = found.planned.check
  if (settleMs === 0 || severityOf(found.planned, found.draft) === 'info')
    return { ...found, state: 'not-needed' }
  return { ...found, state: ageMs >= settleMs ? 'confirmed' : 'pending' }
}

/** Compares a finding with the later outcome of its check. `unseen` if the check could not run again. */
const compare = (
  check: Check,
  draft: FindingDraft,
  later: Outcome | undefined,
): 'there' | 'gone' | 'unseen' => {
  if (later === undefined || later.kind === 'unknown' || later.kind === 'error') return 'unseen'
  if (later.kind === 'skipped' && later.outOfReach === true) return 'unseen'
  if (later.kind !== 'finding') return 'gone'
  return later.drafts.some((candidate) => isSameFinding(check, draft, candidate)) ? 'there' : 'gone'
}

/** Derives facts from the re-checks, and judges again what was undecided. */
const judgeUndecidedAgain = (before: Confirming, ageMs: number): Confirming => {
  const others = before.rechecks
    .filter((recheck) => isRefreshed(before.snapshot, recheck.snapshot))
    .map(({ snapshot }) => ({ snapshot, isConclusive: (snapshot.dueAfterMs ?? 0) >= stuckAfterMs }))
  const plan = before.judged
    .filter(({ judgements }) => judgements.some(isUndecided))
    .map(({ planned }) => planned)
  const snapshot = withDerivedFacts(before.snapshot, others, neededFacts(plan.map(({ check }) => check)))
  const again = outcomesOf(plan, snapshot)
  const judged = before.judged.map((each) => ({
    ...each,
    judgements: each.judgements.map((judgement) => {
      const outcome = isUndecided(judgement)
        ? again.get(each.planned)?.get(keyOf(judgement.target))
        : undefined
      return outcome === undefined ? judgement : { ...judgement, outcome }
    }),
  }))
  const known = new Map(before.findings.map((finding) => [finding.draft, finding]))
  const findings = listFoundDrafts(judged).map((found) => known.get(found.draft) ?? track(found, ageMs))
  return { ...before, snapshot, judged, findings }
}

const isUndecided = ({ outcome }: { readonly outcome: Outcome }): boolean =>
  outcome.kind === 'unknown' && needsRecheck(outcome.error)

/** Whether an admin node has asked the nodes for their state in between. The views differ by some milliseconds even if it has not. */
const isRefreshed = (first: Snapshot, later: Snapshot): boolean =>
  (lastRefreshMs(later) ?? 0) - (lastRefreshMs(first) ?? 0) > 500

const outcomesOf = (
  plan: readonly PlannedCheck[],
  snapshot: Snapshot,
): ReadonlyMap<PlannedCheck, ReadonlyMap<string, Outcome>> =>
  new Map(
    judgeSnapshot(plan, snapshot, lifecycleOf(snapshot)).map((judged) => [judged.planned, byTarget(judged)]),
  )

const byTarget = ({ judgements }: JudgedPlan): ReadonlyMap<string, Outcome> =>
  new Map(judgements.map(({ target, outcome }) => [keyOf(target), outcome]))

const keyOf = ({ kind, id }: Target): string => `${kind} ${id}`

/** When an admin node last asked the nodes for their state, in milliseconds since the epoch; null if none has. */
export const lastRefreshMs = (snapshot: Snapshot): number | null => {
  const refreshes = snapshot.nodes.flatMap(({ key }) => {
    const fact = factOf(snapshot, facts.clusterState, key)
    return fact.status === 'collected' && fact.value.refreshedAgoMs !== null
      ? [Date.parse(fact.readAt) - fact.value.refreshedAgoMs]
      : []
  })
  return refreshes.length === 0 ? null : Math.max(...refreshes)
}
