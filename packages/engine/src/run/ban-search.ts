/**
 * How a run looks for reasons against restarts.
 * @packageDocumentation
 */

import { type ErrorRecord, facts, type Snapshot } from '@restate-preflight/core'
import { lifecycleOf, neededFacts } from '@restate-preflight/core/host'
import { judgeSnapshot } from '../judge/judge.ts'
import type { JudgedCheck } from '../judge/judged-check.ts'
import { findingsOf } from '../report/findings.ts'
import type { BanSearch } from '../report/judge-restarts.ts'
import { guardsAmong, type RestartBan } from '../report/restart-ban.ts'
import { attachBanHistory, findBanHistory, findMissingComparison } from '../select/ban-history.ts'
import { listGuards, type Plan, type PlannedCheck, planOnlyForBans } from '../select/plan.ts'
import { confirmedChecks, startConfirming } from './confirm/rechecks.ts'
import type { RunInput } from './run-types.ts'

/** The planned checks. `maintenance` adds all others that can forbid restarts, unless they are skipped or disabled. */
export const listChecksToRun = ({ plan, policy }: RunInput): readonly PlannedCheck[] =>
  policy.gate === 'maintenance' ? [...plan.planned, ...(plan.unplannedGuards ?? [])] : plan.planned

/** A check that only ran to find a ban is reported with that ban, or with the error that has kept it from looking. */
export const dropIdleGuards = (checks: readonly JudgedCheck[]): readonly JudgedCheck[] =>
  checks.flatMap((judged) => {
    if (judged.isOnlyForBans !== true) return judged
    const judgements = judged.judgements.filter(({ outcome }) =>
      outcome.kind === 'finding'
        ? outcome.drafts.some(({ confirmation }) => confirmation !== 'transient')
        : outcome.kind === 'error' && judged.required,
    )
    return judgements.length === 0 ? [] : { ...judged, judgements }
  })

/** What a run with these results has done to find a ban. `readError` is that of a recorded run. */
export const describeSearch = (
  { plan, policy }: RunInput,
  judged: readonly JudgedCheck[],
  snapshot: Snapshot,
  readError: ErrorRecord | null,
): BanSearch => {
  const guards = guardsAmong(judged)
  const skipped = guardsAmong(plan.left).filter(({ reason }) => reason === 'skipped')
  const notRun = [...listGuards(plan), ...skipped]
    .filter(({ check }) => !guards.some((one) => one.check === check))
    // `maintenance` has compared with whatever history `can-i` would find.
    .filter(({ check }) => policy.gate !== 'maintenance' || check.phase !== 'compared')
  return {
    guards,
    notRun: notRun.map(({ check }) => check.id),
    historyError: readError ?? findMissingComparison(snapshot),
    hiddenBan: findHiddenBan(plan, snapshot),
  }
}

/** The checks that can find a ban in the history. */
export const listComparingGuards = (checks: readonly PlannedCheck[]): readonly PlannedCheck[] =>
  guardsAmong(checks).filter(
    ({ check }) =>
      check.phase === 'compared' ||
      neededFacts([check]).some((fact) => fact === facts.earlierSnapshot || fact === facts.history),
  )

/** A history that is only read for the advice changes no finding, and so no exit code. */
const findHiddenBan = (plan: Plan, snapshot: Snapshot): RestartBan | null => {
  const history = findBanHistory(snapshot)
  if (history?.isOnlyForAdvice !== true || history.earlier === undefined) return null
  const compared = attachBanHistory(snapshot, { ...history, isOnlyForAdvice: false })
  const guards = listComparingGuards(listGuards(plan)).map(planOnlyForBans)
  const judged = judgeSnapshot(guards, compared, lifecycleOf(snapshot))
  const { ban } = findingsOf(confirmedChecks(startConfirming(compared, judged)), compared).restarts
  return ban === null || ban.mayPass ? null : { ...ban, isHidden: true }
}
