/**
 * Which checks of a run look for a reason against restarts.
 * @packageDocumentation
 */

import type { JudgedCheck } from '../judge/judged-check.ts'
import { guardsAmong } from '../report/restart-ban.ts'
import type { PlannedCheck } from '../select/plan.ts'
import type { RunInput } from './run-types.ts'

/** The planned checks. `maintenance` adds all others that can forbid restarts, unless they are skipped or disabled. */
export const listChecksToRun = ({ plan, policy }: RunInput): readonly PlannedCheck[] =>
  policy.gate === 'maintenance' ? [...plan.planned, ...(plan.unplannedGuards ?? [])] : plan.planned

/** A check that only ran to find a ban is reported with that ban, or not at all. */
export const dropIdleGuards = (checks: readonly JudgedCheck[]): readonly JudgedCheck[] =>
  checks.flatMap((judged) => {
    if (judged.isOnlyForBans !== true) return judged
    const judgements = judged.judgements.filter(
      ({ outcome }) =>
        outcome.kind === 'finding' && outcome.drafts.some(({ confirmation }) => confirmation !== 'transient'),
    )
    return judgements.length === 0 ? [] : { ...judged, judgements }
  })

/** Whether `can-i` could find a ban that this run has not looked for. */
export const mayMissBan = ({ plan, policy }: RunInput, judged: readonly JudgedCheck[]): boolean => {
  if (guardsAmong(plan.left).some(({ reason }) => reason === 'skipped')) return true
  if (policy.gate === 'maintenance') return false
  const guards = [...guardsAmong(plan.planned), ...(plan.unplannedGuards ?? [])]
  return guards.some(({ check }) => !judged.some((one) => one.check === check))
}
