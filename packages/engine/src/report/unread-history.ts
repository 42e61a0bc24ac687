import { type Check, compareText, type ErrorRecord, facts, type Snapshot } from '@restate-preflight/core'
import { neededFacts, outOfScope } from '@restate-preflight/core/host'
import { applicableCount, type JudgedCheck } from '../judge/judged-check.ts'
import type { PlannedCheck } from '../select/plan.ts'
import { historyFailureTexts } from './history-rule.ts'
import type { HistoryFailure } from './report.ts'

interface UnreadHistory {
  readonly checks: readonly JudgedCheck[]
  readonly history: HistoryFailure
}

/** Adds the checks that needed earlier runs. They are skipped, not unknown, because only the rule about the history decides what that means. */
export const skipUncompared = (
  judged: readonly JudgedCheck[],
  error: ErrorRecord,
  planned: readonly PlannedCheck[],
  snapshot: Snapshot,
): UnreadHistory => {
  const reason = `${historyFailureTexts.read}: ${error.code} ${error.message}`
  const missed = planned
    .filter(({ check }) => outOfScope(check, snapshot) === null && lacksHistory(check, judged))
    .map(({ check, required, advisory }): JudgedCheck => ({
      check,
      required,
      advisory,
      durationMs: 0,
      judgements: [{ target: { kind: check.per, id: '*' }, outcome: { kind: 'skipped', reason } }],
    }))
  const notChecked = missed.map(({ check }) => check.id).sort(compareText)
  return {
    checks: [...judged.filter(({ check }) => !notChecked.includes(check.id)), ...missed],
    history: { failed: 'read', error, notChecked },
  }
}

/** With `--since`, the comparisons run without the history. */
const lacksHistory = (check: Check, judged: readonly JudgedCheck[]): boolean => {
  const result = judged.find((one) => one.check === check)
  if (result === undefined) return check.phase === 'compared'
  return applicableCount(result) === 0 && neededFacts([check]).some(({ id }) => id === facts.history.id)
}
