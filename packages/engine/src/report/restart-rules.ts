/**
 * The answer about restarts in a report, and the rules of the gate that obey it. A new run and a saved report take the same way.
 * @packageDocumentation
 */

import { firstNames } from './first-names.ts'
import {
  type Acceptance,
  type BanChecks,
  isForbidden,
  judgeRestarts,
  type RestartAnswer,
  type RestartEvidence,
  type RestartGap,
} from './judge-restarts.ts'
import type { PolicyRule } from './policy-rules.ts'
import type { Report, RestartsReport } from './report.ts'
import { findRestartBan } from './restart-ban.ts'
import type { BanSearch } from './restart-evidence.ts'
import type { GatePolicy } from './verdict.ts'

/** The answer for a report, which no longer has the finding of a hidden ban. */
export type GateRestarts = RestartAnswer<BanChecks>

/** The answer as a report stores it, so that a later gate can use it. */
export const summarizeRestarts = (restarts: RestartAnswer, { banChecks }: BanSearch): RestartsReport => ({
  answer: restarts.answer === 'unconfirmed-ban' ? 'ban' : restarts.answer,
  forbiddenBy: isForbidden(restarts) ? restarts.ban.unwaived : [],
  withoutResult: restarts.gaps.flatMap((gap) => (gap.cause === 'no-result' ? gap.check : [])),
  searched: banChecks.map(({ check }) => check.id).toSorted(),
})

interface Reported extends Pick<Report, 'findings' | 'comparedWith'> {
  readonly restarts?: RestartsReport | undefined
  /** IDs of the checks that must have looked for a ban in an earlier run. */
  readonly wantedBanChecks?: readonly string[] | undefined
}

/** What the gate makes of a report. */
export const judgeReportedRestarts = (
  report: Reported,
  { failOnUnknown, policy }: GatePolicy,
  skipped: Acceptance['skipped'],
): GateRestarts =>
  judgeRestarts(readEvidence(report), {
    obeysWaivers: true,
    skipped,
    failOnUnknown,
    requireHistory: policy?.requireHistory,
  })

/** The rules of `maintenance`. A gap in the history breaks the rule `require-history`. */
export const allowRestarts = (restarts: GateRestarts): readonly PolicyRule[] => {
  const forbiddenBy = isForbidden(restarts) ? restarts.forbiddenBy : []
  const open = restarts.gaps.flatMap((gap) => (gap.cause === 'history' ? [] : gap.check))
  return [
    {
      // The severity of a finding says nothing about what a restart would do.
      name: 'restarts-allowed',
      limit: 0,
      actual: forbiddenBy.length,
      held: !isForbidden(restarts),
      breaks: 'failing',
      reason: forbiddenBy.map((check) => ({ checks: [check], text: `${check} forbids restarts` })),
    },
    {
      name: 'bans-ruled-out',
      limit: 0,
      actual: open.length,
      held: open.length === 0,
      breaks: 'inconclusive',
      reason: [{ checks: open, text: `no result from ${firstNames(open)}, which could forbid restarts` }],
      isMootIfFailing: true,
    },
  ]
}

/** The findings have each ban, unless it is hidden. Only `forbiddenBy` names that one. */
const readEvidence = (report: Reported): RestartEvidence<BanChecks> => {
  const { findings, restarts, comparedWith, wantedBanChecks = [] } = report
  const { forbiddenBy = [], withoutResult = [], searched = [] } = restarts ?? {}
  const found = findRestartBan(findings, [])
  const checks = [...new Set([...forbiddenBy, ...(found?.checks ?? [])])]
  const unwaived = [...new Set([...forbiddenBy, ...(found?.unwaived ?? [])])]
  const gaps: RestartGap[] = withoutResult.map((check) => ({ cause: 'no-result', check }))
  for (const check of wantedBanChecks) if (!searched.includes(check)) gaps.push({ cause: 'not-run', check })
  if (comparedWith?.error != null)
    gaps.push({ cause: 'history', error: comparedWith.error, isUnreadable: comparedWith.isUnreadable })
  return { ban: { checks, unwaived, isConfirmed: true }, gaps }
}
