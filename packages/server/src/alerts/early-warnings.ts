/**
 * Early warnings take the path of an audit: they count as one more schedule, which fails from medium and runs with the first one. So a
 * warning that lasts for days has its own incident, and does not keep that of an outage open.
 * @packageDocumentation
 */

import { compareSeverity, isCounted, isSkipped } from '@restate-preflight/core/host'
import { isServiceOutage, outagesInReport, type Report } from '@restate-preflight/engine'
import { withoutOutages } from '../open-problems.ts'

/** The name of that schedule in the stored state. Alerts have the profile of the run instead. */
export const earlyWarnings = '(early warnings)'

/** The result of that schedule. Null if the run says nothing about the warnings, for example because the weak node may be down. */
export const gateOnWarnings = (report: Report): Report | null => {
  const { lifecycle, nodes } = report.cluster
  if (lifecycle.state === 'no-contact' || !outagesInReport(report).every(isServiceOutage)) return null
  const findings = report.findings.filter(
    ({ warnsEarly, severity }) => warnsEarly && compareSeverity(severity, 'medium') >= 0,
  )
  const gate = { ...report.gate, passed: !findings.some(isCounted), reasons: [] }
  if (!gate.passed) return withoutOutages({ ...report, findings, gate, verdict: 'failing' })
  if (nodes.some(({ state, error }) => state !== 'serving' && !(error && isSkipped(error)))) return null
  return { ...(report.cluster.impact.problem === null ? report : withoutOutages(report)), gate }
}
