import {
  breakable,
  html,
  type Markup,
  printable,
  prose,
  section,
  wideTable,
} from '@restate-preflight/reporters/page'
import type { IncidentList } from '../alerts/incident-past.ts'
import type { IncidentSummary } from '../alerts/incident-summary.ts'
import { incidentPath } from '../paths.ts'
import { type DashboardPage, type NamedCluster, type StatusTone, wayBack } from './document.ts'
import { timeElement } from './time.ts'

/** All incidents, or those of a cluster. */
export const incidentsPage = (
  list: IncidentList,
  cluster: string | undefined,
  watched?: NamedCluster,
): DashboardPage => {
  const title = cluster === undefined ? 'Incidents' : `Incidents of ${printable(watched?.title ?? cluster)}`
  const [first] = list.incidents
  return {
    title,
    tone: first?.state === 'ongoing' ? markIncident(first).tone : 'notice',
    cluster: watched?.name,
    main: html`${wayBack(watched)}
      <h1>${title}</h1>
      ${first === undefined ? html`<p>No incident has been recorded.</p>` : drawTable(list.incidents)}
      <p class="pages">
        ${list.next === null ? null : html`<a href="${buildPath('/incidents', cluster, list.next)}">Older incidents</a>`}
        <a href="${buildPath('/alerts', cluster)}">All messages</a>
      </p>`,
  }
}

/** The latest incidents, as a part of another page. Those that go on are all shown. */
export const incidentsSection = ({ incidents }: IncidentList, cluster?: string): Markup | null =>
  incidents.length === 0
    ? null
    : section(
        'incidents',
        'Incidents',
        drawTable(incidents.filter(({ state }, index) => index < maxLatest || state === 'ongoing')),
        html`<p><a href="${buildPath('/incidents', cluster)}">All incidents</a></p>`,
      )

const maxLatest = 5

/** The word, the glyph and the color for the state of an incident. */
export const markIncident = ({ state, alerts: [last] }: IncidentSummary): IncidentMark =>
  state === 'ongoing' && last.severity === 'medium'
    ? { ...marks.ongoing, glyph: '\u25b2', tone: 'warning' }
    : marks[state]

interface IncidentMark {
  readonly word: string
  readonly glyph: string
  readonly tone: StatusTone
}

const marks: Readonly<Record<IncidentSummary['state'], IncidentMark>> = {
  ongoing: { word: 'Ongoing', glyph: '\u2717', tone: 'bad' },
  ended: { word: 'Ended', glyph: '\u2713', tone: 'good' },
  resolved: { word: 'Resolved', glyph: '\u2713', tone: 'good' },
  waived: { word: 'Waived', glyph: '\u2013', tone: 'notice' },
  closed: { word: 'Closed', glyph: '\u2013', tone: 'notice' },
}

const buildPath = (path: string, cluster: string | undefined, before?: number): string => {
  const query = new URLSearchParams({
    ...(cluster !== undefined && { cluster }),
    ...(before !== undefined && { before: String(before) }),
  })
  return query.size === 0 ? path : `${path}?${query.toString()}`
}

const drawTable = (incidents: readonly IncidentSummary[]): Markup =>
  html`<div class="incidents stacked">
    ${wideTable('Ongoing incidents come first, then the latest.', ['Incident and cause', 'State', 'Start', 'Duration', 'Severity'], incidents.map(drawRow))}
  </div>`

const drawRow = (incident: IncidentSummary): Markup => {
  const { id, title, since, duration, severity } = incident
  const { word, tone } = markIncident(incident)
  return html`<tr id="incident-${id}">
    <th scope="row">
      <a href="${incidentPath(id)}">${breakable(printable(title))}</a>
      <small class="faint cause">${prose(printable(describeCause(incident)))}</small>
    </th>
    <td><span class="chip ${tone}">${word}</span></td>
    <td data-label="Start">${timeElement(since)}</td>
    <td data-label="Duration">${duration}</td>
    <td data-label="Severity">${severity}</td>
  </tr>`
}

const maxCauseLength = 160

/** The first finding. If the title already names it, its details have the cause, such as the error of a call. */
const describeCause = ({ title, worst: { findings, effect } }: IncidentSummary): string => {
  const [first] = findings
  const subject = first?.summary.toLowerCase().replace(/^(?:all|many) (calls to \S+).*/u, '$1') ?? ''
  const cause = title.toLowerCase().includes(subject) ? first?.details || effect : (first?.summary ?? effect)
  return cause.length > maxCauseLength ? `${cause.slice(0, maxCauseLength).toWellFormed()}\u2026` : cause
}
