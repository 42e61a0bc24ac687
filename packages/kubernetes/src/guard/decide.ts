import type { ErrorRecord } from '@restate-preflight/core'
import { instantOf, toErrorRecord } from '@restate-preflight/core/host'
import type { RestatePod } from '../restate-pods.ts'
import type { AdmissionRequest } from './admission.ts'
import { isJustApproved } from './approvals.ts'
import { approveIfUnchanged } from './approve.ts'
import { type Attempt, type GuardedChange, claimedChange, readChange } from './change.ts'
import type { Guard, GuardSettings } from './guard.ts'
import { judge, judgeAlone } from './judge.ts'
import { readObjects } from './objects.ts'
import { type PodEntry, type State, withApproval } from './state.ts'
import { changeState, rememberWeakMembers } from './state-store.ts'
import { isOperated } from './stateful-set.ts'
import { deniedByError, type GuardVerdict, withOverrides } from './verdict.ts'

/** The result of an attempt. */
export interface GuardDecision extends GuardVerdict {
  readonly attempt: Attempt
  /** Null if its object was not read. */
  readonly change: GuardedChange | null
  /** `warned` is a denial in the mode `warn`, which lets the change through. */
  readonly result: 'allowed' | 'denied' | 'warned'
  /** What went wrong on the way. */
  readonly errors: readonly ErrorRecord[]
}

/**
 * Decides about an attempt, and records an approval before the pod can stop. Null if it concerns no pod of Restate. Never rejects, and ends
 * soon after the signal fires: a webhook that fails lets the pod go under `failurePolicy: Ignore`.
 */
export const decide = async (
  guard: Guard,
  attempt: Attempt,
  request: AdmissionRequest,
  signal: AbortSignal,
): Promise<GuardDecision | null> => {
  const claimed = claimedChange(attempt, request)
  const exemption = claimed && judgeAlone(claimed)
  if (exemption?.outcome === 'exempt')
    return { ...exemption, attempt, change: null, result: 'allowed', errors: [] }
  let change: GuardedChange | null = null
  let decision: GuardDecision
  try {
    change = await readChange(guard, attempt, request, signal)
    if (change === null) return null
    const verdict = await judgeInTurn(guard, change, attempt, signal)
    decision = { ...verdict, attempt, change, result: resultOf(verdict, guard.settings), errors: [] }
  } catch (thrown) {
    decision = { ...decideFromRequest(guard.settings, attempt, request, thrown), change }
  }
  const pod = podToRemember(change, attempt)
  if (pod === null || (decision.outcome !== 'anyway' && decision.result !== 'warned')) return decision
  const approve = (state: State) =>
    isJustApproved(pod, state, guard.clock.now()) ? null : withApproval(state, entryFor(guard, pod))
  return changeState(guard, approve, signal.aborted ? AbortSignal.timeout(lastWriteMs) : signal).then(
    () => decision,
    (thrown: unknown) => ({ ...decision, errors: [...decision.errors, toErrorRecord(thrown)] }),
  )
}

/** Decides after an error, without a read or write. What the request shows to be involuntary or overridden is still allowed. */
export const decideFromRequest = (
  settings: GuardSettings,
  attempt: Attempt,
  request: AdmissionRequest,
  thrown: unknown,
): GuardDecision => {
  const error = toErrorRecord(thrown)
  const claimed = claimedChange(attempt, request)
  const wanted = claimed?.operation === 'scale-down' ? claimed.after : null
  const held =
    attempt.operation === 'scale-down' ? { replicas: undefined, isOperated: isOperated(wanted) } : 'pod'
  const verdict = (claimed && judgeAlone(claimed)) ?? withOverrides(deniedByError(error), held, settings)
  return { ...verdict, attempt, change: null, result: resultOf(verdict, settings), errors: [error] }
}

const resultOf = ({ outcome }: GuardVerdict, { mode }: GuardSettings): GuardDecision['result'] => {
  if (outcome !== 'denied') return 'allowed'
  return mode === 'warn' ? 'warned' : 'denied'
}

/** A part of the time between our deadline and the timeout of the webhook. */
const lastWriteMs = 500

/** Judges again if another pod was approved meanwhile, here, by another replica or by another guard. So approvals are given one at a time, without a lock. */
const judgeInTurn = async (
  guard: Guard,
  change: GuardedChange,
  attempt: Attempt,
  signal: AbortSignal,
): Promise<GuardVerdict> => {
  const pod = podToRemember(change, attempt)
  for (;;) {
    const { objects, weakMembers, ...verdict } = await judge(
      guard,
      change,
      () => readObjects(guard, signal),
      signal,
    )
    if (!attempt.isDryRun) await rememberWeakMembers(guard, objects?.state, weakMembers, signal)
    if (verdict.outcome !== 'safe' || pod === null) return verdict
    if (objects !== null && (await approveIfUnchanged(guard, entryFor(guard, pod), objects, signal)))
      return verdict
  }
}

/** A scale-down itself stops no pod. The deletions that follow are judged one by one. */
const podToRemember = (change: GuardedChange | null, { isDryRun }: Attempt): RestatePod | null =>
  change === null || isDryRun || change.operation === 'scale-down' ? null : change.pod

/** An entry of the state for a decision that is made now. */
export const entryFor = ({ clock }: Guard, { name, uid }: RestatePod): PodEntry => ({
  pod: name,
  uid,
  at: instantOf(clock.now()),
})
