import type { PolicyRule } from './policy-rules.ts'
import type { HistoryFailure, Report } from './report.ts'
import type { GateRestarts } from './restart-rules.ts'
import type { GatePolicy } from './verdict.ts'

/** What has gone wrong with the history, as a clause. */
export const historyFailureTexts: Readonly<Record<HistoryFailure['failed'], string>> = {
  read: 'the history could not be read',
  record: 'the run could not be recorded',
}

/** Whether a history that cannot be used makes a run inconclusive. */
export const needsHistory = ({
  policy,
  gate,
  isAudit,
}: Pick<GatePolicy, 'policy' | 'gate' | 'isAudit'>): boolean =>
  policy?.requireHistory ?? (gate === 'maintenance' || isAudit === true)

/** A first recorded run, and a run that does not use the history, have no failure. */
export const requireHistory = (
  { history }: Pick<Report, 'history'>,
  { gaps }: GateRestarts,
  policy: GatePolicy,
): readonly PolicyRule[] => {
  if (!needsHistory(policy)) return []
  const uncompared = gaps.find((gap) => gap.cause === 'history')
  const error = history?.error ?? uncompared?.error ?? null
  const failed = history?.failed ?? (uncompared?.isUnreadable && 'read')
  return [
    {
      name: 'require-history',
      limit: 'no error',
      actual: error?.code ?? 'no error',
      held: error === null,
      breaks: 'inconclusive',
      reason: failed === undefined ? 'nothing was compared with the history' : historyFailureTexts[failed],
    },
  ]
}
