import type { Report } from '@restate-preflight/engine'
import { html, markOf, printable, reportParts } from '@restate-preflight/reporters/page'
import { clusterPath, runbookPath } from '../paths.ts'
import type { ClusterSummary } from '../summary.ts'
import { type DashboardPage, wayBack } from './document.ts'
import { noContactMark } from './overview.ts'
import { timeElement } from './time.ts'

/** The whole report of a check. `isPast` if a later check has ended. */
export const reportPage = (report: Report, summary: ClusterSummary, isPast: boolean): DashboardPage => {
  const { name, title: cluster, answer } = printable(summary)
  const mark = report.cluster.lifecycle.state === 'no-contact' ? noContactMark : markOf(report)
  const { title, top, sections, footer } = reportParts(report, {
    mark,
    runbookOf: (finding) => runbookPath(summary.name, finding),
  })
  const note = html`<p id="past" class="banner">
    <strong>This is a past report</strong>, from ${timeElement(report.run.endedAt)}. Its advice may no longer
    apply. Now: <a href="${clusterPath(name)}">${cluster}: ${answer}</a>
  </p>`
  return {
    title: isPast ? `Past report: ${title}` : title,
    tone: isPast ? 'notice' : mark.tone,
    cluster: summary.name,
    main: html`${wayBack(summary)} ${isPast ? note : null} ${top} ${sections} ${footer}`,
  }
}
