import { breakable, html, type Markup, printable } from '@restate-preflight/reporters/page'
import { type Alert, changeWordOf, describeDuration, titleOf } from '../alerts/alert.ts'
import { type DashboardPage, type NamedCluster, type StatusTone, wayBack } from './document.ts'
import { incidentPath } from '../paths.ts'
import { timeElement } from './time.ts'

/** A part of the list of alerts, the newest first. */
export interface AlertList {
  readonly alerts: readonly Alert[]
  /** The value of `before` for the next part; null if there are no older alerts. */
  readonly next: number | null
}

/** All alerts, or those of a cluster. */
export const alertsPage = (
  list: AlertList,
  cluster: string | undefined,
  watched?: NamedCluster,
): DashboardPage => {
  const title = cluster === undefined ? 'Alerts' : `Alerts of ${printable(watched?.title ?? cluster)}`
  return {
    title,
    tone: 'notice',
    cluster: watched?.name,
    main: html`${wayBack(watched)}
      <h1>${title}</h1>
      ${list.alerts.length === 0 ? html`<p>None.</p>` : listOf(list, cluster)}`,
  }
}

const listOf = ({ alerts, next }: AlertList, cluster: string | undefined): Markup => {
  const query = new URLSearchParams({ ...(cluster === undefined ? {} : { cluster }), before: String(next) })
  return html`<ol class="alerts">
      ${alerts.map(rowOf)}
    </ol>
    ${next === null ? null : html`<p><a href="/alerts?${query.toString()}">Older alerts</a></p>`}`
}

const rowOf = (alert: Alert): Markup => {
  const { id, incident, severity, status, revision, changedAt } = alert
  const { findings } = printable(alert)
  const answer = printable(titleOf(alert))
  const causes = findings
    .slice(0, 1)
    .map(({ summary }) => summary)
    .filter((summary) => !answer.toLowerCase().includes(summary.toLowerCase()))
  const notes = [
    ...(status === 'firing' ? [...causes, severity] : []),
    ...(status === 'resolved' && alert.unrecovered !== undefined ? [printable(alert.answer)] : []),
    ...(revision > 1 ? [`after ${describeDuration(alert)}`] : []),
  ]
  return html`<li id="alert-${id}">
    <span class="faint">${timeElement(changedAt)}</span>
    ${changeChip(alert)}
    <span>
      <a href="${incidentPath(incident)}">${breakable(answer)}</a>
      <span class="faint">${notes.map((note) => ` \u00b7 ${note}`)}</span>
    </span>
  </li>`
}

export const changeChip = (alert: Alert): Markup =>
  html`<span class="chip ${toneOf(alert)}">${changeWordOf(alert)}</span>`

const toneOf = ({ change, status, severity, unrecovered }: Alert): StatusTone => {
  if (change === 'resolved' && unrecovered === undefined) return 'good'
  if (status === 'resolved') return 'notice'
  return severity === 'critical' ? 'bad' : 'warning'
}
