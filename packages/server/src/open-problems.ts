import type { Finding } from '@restate-preflight/core'
import { isCounted } from '@restate-preflight/core/host'
import {
  hasReadCalls,
  isServiceOutage,
  outageKey,
  outagesInReport,
  type Report,
} from '@restate-preflight/engine'

/**
 * An audit that has not passed, without the findings and outages that a later run of the same checks no longer shows. Null if none of its
 * reasons is left.
 */
export const withoutEnded = (audit: Report, later: Report): Report | null => {
  if (Date.parse(later.run.endedAt) <= Date.parse(audit.run.endedAt)) return audit
  const hasRun = (check: string): boolean =>
    later.checks.some(({ id, outcome }) => id === check && (outcome === 'pass' || outcome === 'finding'))
  const hasEnded = ({ check, message, key }: Finding): boolean =>
    hasRun(check) &&
    !later.findings.some((one) => one.check === check && one.message === message && one.key === key)
  const findings = audit.findings.filter((finding) => !hasEnded(finding))
  const isOpen = (check: string): boolean =>
    !hasRun(check) || findings.some((finding) => finding.check === check && isCounted(finding))
  const reasons = audit.gate.reasons.filter(({ checks }) =>
    checks.length > 0 ? checks.some(isOpen) : findings.some(isCounted) || !audit.findings.some(isCounted),
  )
  if (reasons.length === 0) return null
  const rest = { ...audit, findings, gate: { ...audit.gate, reasons } }
  return haveOutagesEnded(audit, later) ? withoutOutages(rest) : rest
}

const haveOutagesEnded = (audit: Report, later: Report): boolean => {
  const [seen, current] = [outagesInReport(audit).map(outageKey), outagesInReport(later).map(outageKey)]
  const hasEnded = (key: string): boolean =>
    !current.includes(key) && (!isServiceOutage(key) || hasReadCalls(later))
  return seen.length > 0 && seen.every(hasEnded)
}

/** A report whose headline is its first finding. */
export const withoutOutages = (report: Report): Report => ({
  ...report,
  cluster: {
    ...report.cluster,
    outages: [],
    impact: {
      ...report.cluster.impact,
      problem: null,
      effect: report.findings.find(isCounted)?.impact ?? '',
      stoppedPartitions: 0,
    },
  },
})
