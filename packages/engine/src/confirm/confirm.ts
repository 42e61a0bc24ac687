import {
  type Check,
  errorRecord,
  type FactDefinition,
  facts,
  type FindingDraft,
  type Snapshot,
  type Target,
} from '@restate-preflight/core'
import {
  type FailOn,
  lastRefreshMs,
  lifecycleOf,
  neededFacts,
  type Outcome,
  wellKnownKeys,
} from '@restate-preflight/core/host'
import type { Clock } from '../clock.ts'
import { fails } from '../report/verdict.ts'
import { type ConfirmedDraft, type JudgedCheck, severityOf } from '../report/judged-check.ts'
import { isSameFinding } from './same-finding.ts'
import { judgeSnapshot, type JudgedPlan } from '../judge/judge.ts'
import type { PlannedCheck } from '../select/plan.ts'
import { draftsIn, seenForMs, silentNodes, type Sightings } from '../settle/sightings.ts'
import { everyRunReads, type SnapshotSource } from '../source.ts'

/**
 * `off`: findings are not re-checked. `findings`: findings are re-checked until the result of the gate is certain. `all`: every
 * finding is re-checked for as long as its check requires.
 */
export type ConfirmMode = 'off' | 'findings' | 'all'

export interface ConfirmInput {
  readonly mode: ConfirmMode
  readonly source: SnapshotSource
  readonly first: Snapshot
  /** Since when the findings have existed. */
  readonly sightings: Sightings
  readonly judged: readonly JudgedPlan[]
  readonly failOn: FailOn
  /** Whether findings of a check may be excused later, so that they cannot decide the gate. */
  readonly mayBeExcused: (check: Check, draft: FindingDraft) => boolean
  readonly signal: AbortSignal
  readonly clock: Clock
  readonly onPause?: ((snapshot: Snapshot) => void) | undefined
  readonly onWait?: ((pending: number, ms: number) => void) | undefined
}

export interface Confirmed {
  readonly checks: readonly JudgedCheck[]
  readonly rereads: readonly Snapshot[]
}

/** A finding of the first snapshot, with its current confirmation. */
interface Pending {
  readonly planned: PlannedCheck
  readonly target: Target
  readonly draft: FindingDraft
  state: 'pending' | 'confirmed' | 'transient' | 'unconfirmed' | 'not-needed'
}

/**
 * Re-checks findings after the time that their checks require, and reads only the facts that this needs. A finding that is gone is
 * transient. A finding that could not be re-checked stays unconfirmed and counts.
 */
export const confirmFindings = async (input: ConfirmInput): Promise<Confirmed> => {
  const entries = draftsIn(input.judged).map((found): Pending => ({
    ...found,
    state: initialState(found, input),
  }))
  const rereads: Snapshot[] = []
  if (input.mode !== 'off') {
    for (const settleMs of rereadTimes(entries)) {
      if (input.signal.aborted) break
      // A busy leader must not look stuck only because something else decided the gate first.
      const isLeaderInDoubt = pendingOf(entries).some(({ planned }) => planned.check.findsStuckPartitions)
      if (input.mode === 'findings' && !isLeaderInDoubt && gateIsDecided(entries, input)) {
        // One more re-check drops momentary irregularities. While leaders and replicas move, they last for a second. It is not useful after
        // another re-check, and a silent node would make it slow.
        const isMoving = pendingOf(entries).some(({ planned }) => planned.check.transitional)
        const ms = isMoving ? earlyMs : 0
        if (rereads.length === 0 && silentNodes(input.first, 0).size === 0 && dueAt(entries, ms).length > 0)
          rereads.push(await recheck(entries, ms, input))
        break
      }
      if (dueAt(entries, settleMs).length === 0) continue
      rereads.push(await recheck(entries, settleMs, input))
    }
  }
  for (const entry of pendingOf(entries)) entry.state = 'unconfirmed'
  const states = new Map(entries.map((entry) => [entry.draft, entry.state]))
  return { checks: input.judged.map((judged) => withConfirmations(judged, states)), rereads }
}

const recheck = async (
  entries: readonly Pending[],
  settleMs: number,
  input: ConfirmInput,
): Promise<Snapshot> => {
  const pending = dueAt(entries, settleMs)
  const { first, source, signal } = input
  if (source.live) {
    const ms = Math.max(Date.parse(first.endedAt) + settleMs - input.clock.now(), 0)
    input.onPause?.(first)
    input.onWait?.(pending.length, ms)
    await input.clock.sleep(ms, signal)
  }
  const plan = [...new Set(pending.map(({ planned }) => planned))]
  const withoutEpochs = !pending.some(restsOnEpochs)
  const needs = new Set(
    neededAgain(pending).flatMap(({ id }) => (withoutEpochs && id === facts.epoch.id ? [] : [id])),
  )
  const silent = silentNodes(first, settleMs)
  const again = await source.collect({ needs, silent, withoutEpochs, signal })
  const judgements = new Map(
    judgeSnapshot(plan, again, lifecycleOf(again)).map((judged) => [
      judged.planned,
      new Map(judged.judgements.map((judgement) => [placeOf(judgement.target), judgement.outcome])),
    ]),
  )
  for (const entry of pending) {
    if (entry.planned.check.findsStuckPartitions && !isRefreshed(first, again)) continue
    const verdict = compare(entry, judgements.get(entry.planned)?.get(placeOf(entry.target)))
    if (verdict === 'gone') entry.state = 'transient'
    else if (verdict === 'there' && entry.planned.check.settleMs === settleMs) entry.state = 'confirmed'
  }
  return again
}

/** Whether an admin node has asked the nodes for their state in between. The views differ by some milliseconds even if it has not. */
const isRefreshed = (first: Snapshot, again: Snapshot): boolean =>
  (lastRefreshMs(again) ?? 0) - (lastRefreshMs(first) ?? 0) > 500

/** The facts that a re-check needs. */
const neededAgain = (pending: readonly Pending[]): readonly FactDefinition<unknown>[] => [
  ...everyRunReads,
  ...neededFacts(pending.map(({ planned }) => planned.check)),
]

/** Whether a finding depends on partition epochs. They are the most expensive part of a re-check. */
const restsOnEpochs = ({ planned: { check }, draft: { evidence } }: Pending): boolean =>
  neededFacts([check]).some(({ id }) => id === facts.epoch.id) ||
  evidence.length === 0 ||
  evidence.some(({ fact, subject }) => fact === facts.stored.id && !clusterKeys.has(subject))

const clusterKeys: ReadonlySet<string> = new Set(wellKnownKeys)

/** The findings in a re-check after this time. Expensive facts are read again only when they are due. */
const dueAt = (entries: readonly Pending[], settleMs: number): readonly Pending[] =>
  pendingOf(entries).filter(
    ({ planned: { check } }) =>
      check.settleMs === settleMs || !neededFacts([check]).some(({ costly }) => costly === true),
  )

const placeOf = ({ kind, id }: Target): string => `${kind} ${id}`

/** Compares a finding with the later outcome of its check. `unseen` if the check could not run again. */
const compare = ({ planned, draft }: Pending, outcome: Outcome | undefined): 'there' | 'gone' | 'unseen' => {
  if (outcome === undefined || outcome.kind === 'unknown' || outcome.kind === 'error') return 'unseen'
  if (outcome.kind === 'skipped' && outcome.outOfReach === true) return 'unseen'
  if (outcome.kind !== 'finding') return 'gone'
  return outcome.drafts.some((candidate) => isSameFinding(planned.check, draft, candidate)) ? 'there' : 'gone'
}

const initialState = (
  found: Pick<Pending, 'planned' | 'target' | 'draft'>,
  { first: snapshot, sightings }: ConfirmInput,
): Pending['state'] => {
  const { planned, target, draft } = found
  const { settleMs } = planned.check
  if (settleMs === 0) return 'not-needed'
  // Only the snapshots of re-checks are recorded, so that checking a recording gives the same result.
  if (planned.check.findsStuckPartitions) return 'pending'
  if (severityOf(planned, draft) === 'info') return 'not-needed'
  return seenForMs(target, draft, { snapshot, sightings }) >= settleMs ? 'confirmed' : 'pending'
}

const pendingOf = (entries: readonly Pending[]): readonly Pending[] =>
  entries.filter(({ state }) => state === 'pending')

/** Most transient findings are gone after this time, so the run can end early. */
const earlyMs = 2_000

/** When to re-check, in milliseconds after the first snapshot. */
const rereadTimes = (entries: readonly Pending[]): readonly number[] => {
  const settleTimes = pendingOf(entries).map(({ planned }) => planned.check.settleMs)
  const early = settleTimes.some((ms) => ms > earlyMs) ? [earlyMs] : []
  return [...new Set([...early, ...settleTimes])].sort((a, b) => a - b)
}

/** Whether a finding that counts fails the gate, after all possible re-checks. */
export const failsGate = (
  checks: readonly JudgedCheck[],
  { failOn, mayBeExcused }: Pick<ConfirmInput, 'failOn' | 'mayBeExcused'>,
): boolean =>
  checks.some((judged) =>
    judged.judgements.some(
      ({ outcome }) =>
        outcome.kind === 'finding' &&
        outcome.drafts.some(
          ({ draft, confirmation }) =>
            confirmation !== 'transient' &&
            !mayBeExcused(judged.check, draft) &&
            fails(severityOf(judged, draft), failOn),
        ),
    ),
  )

/** A confirmed finding that fails the gate decides the result. Later re-checks cannot change it. */
const gateIsDecided = (entries: readonly Pending[], { failOn, mayBeExcused }: ConfirmInput): boolean =>
  entries.some(
    ({ state, planned, draft }) =>
      !mayBeExcused(planned.check, draft) &&
      (state === 'confirmed' || state === 'not-needed') &&
      fails(severityOf(planned, draft), failOn),
  )

const withConfirmations = (
  judged: JudgedPlan,
  states: ReadonlyMap<FindingDraft, Pending['state']>,
): JudgedCheck => {
  const { planned, judgements, durationMs } = judged
  const confirmed = (draft: FindingDraft): ConfirmedDraft => {
    const state = states.get(draft) ?? 'not-needed'
    return { draft, confirmation: state === 'pending' ? 'unconfirmed' : state }
  }
  const outcomeOf = (target: Target, outcome: Outcome): JudgedCheck['judgements'][number]['outcome'] => {
    if (outcome.kind !== 'finding') return outcome
    const drafts = outcome.drafts.map(confirmed)
    if (!planned.check.findsStuckPartitions) return { kind: 'finding', drafts }
    // One snapshot cannot distinguish a stuck leader from a busy one, so a busy leader was never a finding.
    if (drafts.every(({ confirmation }) => confirmation === 'transient')) return { kind: 'pass' }
    return drafts.some(({ confirmation }) => confirmation === 'confirmed' || confirmation === 'not-needed')
      ? { kind: 'finding', drafts }
      : {
          kind: 'unknown',
          error: errorRecord('RP6007', {
            target: target.id,
            message: `the leader of ${target.kind} ${target.id} may be stuck or busy`,
          }),
        }
  }
  return {
    check: planned.check,
    required: planned.required,
    durationMs,
    judgements: judgements.map(({ target, outcome }) => ({ target, outcome: outcomeOf(target, outcome) })),
    ...(planned.severity === undefined ? {} : { severity: planned.severity }),
  }
}
