import { type AlertFormat, isCounted } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { type ClusterSummary, currentHeadline } from '../summary.ts'
import { printable } from '@restate-preflight/reporters/formats'

/** What alerts distinguish: whether the gate passes, and if not, why. An outdated result is inconclusive. */
export type AlertState = 'ok' | 'failing' | 'inconclusive'

export const alertStateOf = ({ healthy, outdated, verdict }: ClusterSummary): AlertState => {
  if (healthy) return 'ok'
  return outdated || verdict === 'inconclusive' ? 'inconclusive' : 'failing'
}

/** A cluster whose state has changed. */
export interface Change {
  readonly summary: ClusterSummary
  readonly report: Report
}

/** The body of a message about one or more clusters. */
export const messageOf = (changes: readonly Change[], format: AlertFormat): string =>
  JSON.stringify(
    format === 'slack' ? { text: changes.map(slackText).join('\n\n') } : { alerts: changes.map(alertOf) },
  )

const maxFindings = 5

const alertOf = ({ summary, report }: Change) => ({
  cluster: summary.name,
  status: summary.healthy ? 'resolved' : 'firing',
  verdict: summary.outdated ? 'inconclusive' : report.verdict,
  ...currentHeadline(summary, report),
  findings: (summary.outdated ? [] : report.findings)
    .filter(isCounted)
    .slice(0, maxFindings)
    .map(({ check, severity, summary }) => ({ check, severity, summary })),
  checkedAt: report.run.endedAt,
})

const slackText = (change: Change): string => {
  const { status, answer, effect, findings } = printable(alertOf(change))
  const lines = [
    `*${status === 'resolved' ? 'Resolved' : 'Alert'}: ${answer}*`,
    effect,
    ...findings.map(({ summary }) => `\u2022 ${summary}`),
  ]
  // https://docs.slack.dev/messaging/formatting-message-text#escaping
  return lines.join('\n').replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
}
