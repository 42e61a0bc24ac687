import type { Finding } from '@restate-preflight/core'
import { worstSeverity } from '@restate-preflight/core/host'
import { outageKey, outagesInReport, type Report } from '@restate-preflight/engine'
import { noContactKey } from '@restate-preflight/history'
import { withoutOutages } from '../open-problems.ts'
import { type AlertCondition, alertConditionOf, failingFindings, problemsIn } from './condition.ts'

/** The part of a report that one schedule alerts about. Each problem belongs to the incident of one schedule. */
export interface ScheduleShare {
  /** Null if nothing is left. */
  readonly condition: AlertCondition | null
  /** The report without what other schedules alert about; the whole report if nothing is left. */
  readonly report: Report
}

/** What is reported apart from a run. */
export interface Reported {
  /** By the schedule of the run. */
  readonly own: AlertCondition | null
  readonly others: readonly AlertCondition[]
  /** Whether a finding fails another schedule that runs within minutes. Null if there is no such schedule. */
  readonly failsSoon: ((finding: Finding) => boolean) | null
}

/**
 * Outages and restarts are left to a schedule that runs within minutes, because a slower one would go on reporting them long after their end.
 * Findings that do not fail that schedule are never left to it, and neither is what has been reported already.
 */
export const shareOf = (report: Report, { own, others, failsSoon }: Reported): ScheduleShare => {
  const known = own === null ? [] : listReportedKeys(own)
  const isKnown = (key: string): boolean => known.includes(key)
  const taken = new Set(others.flatMap(listReportedKeys).filter((key) => !isKnown(key)))
  const isFree = (key: string): boolean => !taken.has(key)
  const { impact, nodes } = report.cluster
  const hasOutage = impact.problem !== null
  const leaves = failsSoon !== null && (hasOutage || nodes.some(({ state }) => state !== 'serving'))
  const failing = failingFindings(report)
  const foreign = failing.filter(
    (finding) => !problemsIn([finding]).some(leaves && failsSoon(finding) ? isKnown : isFree),
  )
  const outages = outageKeysIn(report)
  const ownsOutage = outages.some(leaves ? isKnown : isFree)
  if (!ownsOutage && foreign.length === failing.length && (failing.length > 0 || hasOutage || leaves))
    return { condition: null, report }
  const rest = { ...report, findings: report.findings.filter((finding) => !foreign.includes(finding)) }
  const part = hasOutage && !ownsOutage ? withoutOutages(rest) : rest
  const condition = alertConditionOf(part)
  if (condition === null) return { condition, report }
  const [problems, ownOutages] = [condition.problems.filter(isFree), condition.outages?.filter(isFree) ?? []]
  const stoppedPartitions = isFree('partitions') ? condition.stoppedPartitions : 0
  return { condition: { ...condition, stoppedPartitions, problems, outages: ownOutages }, report: part }
}

/** Adds the reported problems that the run could not check, or has folded under a cause. Otherwise, they would be reported again later. */
export const withHiddenProblems = (
  condition: AlertCondition | null,
  reported: AlertCondition | null,
  { checks, findings }: Report,
): AlertCondition | null => {
  const unknown = checks.filter(({ outcome }) => outcome === 'unknown' || outcome === 'error')
  const folded = problemsIn(findings.filter(({ causedBy }) => causedBy !== null))
  const hidden = (reported?.problems ?? []).filter(
    (key) => folded.includes(key) || unknown.some(({ id }) => id === key.split(' ')[0]),
  )
  if (reported === null || hidden.length === 0) return condition
  return {
    ...(condition ?? reported),
    severity: worstSeverity([reported.severity, condition?.severity ?? 'info']) ?? reported.severity,
    problems: [...new Set([...(condition?.problems ?? []), ...hidden])].toSorted(),
  }
}

/** Everything that a condition reports. */
export const listReportedKeys = ({ problems, outages = [], isBlind }: AlertCondition): readonly string[] => [
  ...problems,
  ...outages,
  ...(isBlind ? [noContactKey] : []),
]

/** The keys of what does not work. */
export const outageKeysIn = (report: Report, outages = outagesInReport(report)): readonly string[] =>
  report.cluster.lifecycle.state === 'no-contact' ? [noContactKey] : outages.map(outageKey)
