import { isCounted } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { isStepRule } from './step-rule.ts'
import { distinctErrors } from './summary.ts'

/** What keeps the gate from passing, in one line: a finding, the reason why checks could not run, or else the broken rule. */
export const describeObstacle = (report: Report): string => {
  const [reason] = report.gate.reasons
  if (reason === undefined) return 'unknown reason'
  const counted = report.findings.filter(isCounted)
  if (reason.rule === 'fail-on' || isStepRule(reason.rule))
    return counted.find(({ check }) => reason.checks.includes(check))?.summary ?? reason.text
  if (reason.rule === 'calls-known')
    return counted.find(({ isInconclusive }) => isInconclusive)?.summary ?? reason.text
  if (!rulesAboutUnknowns.has(reason.rule)) return reason.text
  return explainUnknowns(report, reason.checks) ?? reason.text
}

/** The rules that a cluster breaks if it cannot be read. */
const rulesAboutUnknowns: ReadonlySet<string> = new Set([
  'fail-on-unknown',
  'checks-judged',
  'partitions-work',
  'required-checks',
  'min-coverage',
])

/** Why these checks could not run. Without IDs, it considers all checks. */
const explainUnknowns = ({ checks, findings }: Report, ids: readonly string[]): string | undefined => {
  const meant = ids.length === 0 ? checks : checks.filter(({ id }) => ids.includes(id))
  const targets = meant.flatMap(({ unknown }) => unknown)
  const [error] = distinctErrors(
    targets.filter(({ causedBy }) => causedBy === null).map(({ error }) => error),
  )
  if (error !== undefined) return `${error.message} (${error.code})`
  return findings.find(({ id }) => targets.some(({ causedBy }) => causedBy === id))?.summary
}
