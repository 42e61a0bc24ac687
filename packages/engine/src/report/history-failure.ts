import { type Check, compareText, type ErrorRecord, facts, type Snapshot } from '@restate-preflight/core'
import { neededFacts, outOfScope, pluginOf } from '@restate-preflight/core/host'
import type { PlannedCheck } from '../select/plan.ts'
import { withRule } from './gate.ts'
import { withGrades } from './plugin-grades.ts'
import { historyFailureTexts, requireHistory } from './policy-rules.ts'
import type { CheckReport, HistoryFailure, Report } from './report.ts'
import type { GatePolicy } from './verdict.ts'

interface RunContext {
  readonly planned: readonly PlannedCheck[]
  readonly snapshot: Snapshot
  readonly policy: GatePolicy
}

/** Adds the checks that needed earlier runs. They are skipped, not unknown, because only `policy.requireHistory` may change the exit code. */
export const withUnreadHistory = (
  report: Report,
  error: ErrorRecord,
  { planned, snapshot, policy }: RunContext,
): Report => {
  const reason = `${historyFailureTexts.read}: ${error.code} ${error.message}`
  const missed = planned
    .filter(({ check }) => outOfScope(check, snapshot) === null && lacksHistory(check, report))
    .map((one) => skippedCheck(one, reason))
  const notChecked = missed.map(({ id }) => id).sort(compareText)
  const others = report.checks.filter(({ id }) => !notChecked.includes(id))
  const checks = [...others, ...missed].sort((a, b) => compareText(a.id, b.id))
  return withFailure({ ...report, checks }, { failed: 'read', error, notChecked }, policy)
}

/** Adds that the run is missing from the history, unless reading it has already failed. */
export const withUnrecordedRun = (report: Report, error: ErrorRecord, policy: GatePolicy): Report => {
  if (report.history !== undefined) return report
  return withFailure(report, { failed: 'record', error, notChecked: [] }, policy)
}

/** With `--since`, the comparisons run without the history. */
const lacksHistory = (check: Check, { checks }: Report): boolean => {
  const result = checks.find(({ id }) => id === check.id)
  if (result === undefined) return check.phase === 'compared'
  return result.outcome === 'skipped' && neededFacts([check]).some(({ id }) => id === facts.history.id)
}

const skippedCheck = ({ check, required, advisory }: PlannedCheck, reason: string): CheckReport => ({
  id: check.id,
  plugin: pluginOf(check.id),
  summary: check.should,
  tags: check.tags,
  outcome: 'skipped',
  severity: null,
  required,
  ...(advisory && { advisory }),
  durationMs: 0,
  findings: [],
  reason,
  targets: { applicable: 0, judged: 0, affected: 0 },
  unknown: [],
})

const withFailure = (report: Report, history: HistoryFailure, { policy = {} }: GatePolicy): Report => {
  const failed: Report = { ...report, history }
  const [rule] = requireHistory(failed, policy)
  return withGrades(rule === undefined ? failed : withRule(failed, rule))
}
