import type { HistoryEvent, HistoryReport } from '@restate-preflight/engine'
import { eventText, html, type Markup, namesOf, prose } from '@restate-preflight/reporters/page'
import type { IncidentSummary } from '../alerts/incident-summary.ts'
import { runPath } from '../paths.ts'
import { findIncidentPath } from './incident-links.ts'
import { timeElement } from './time.ts'

/** The newest event first. Its time links to the report that showed it, and its text to its incident among `incidents`. */
export const eventList = (
  { events, until, nodes }: HistoryReport,
  cluster: string,
  incidents: readonly IncidentSummary[] = [],
  idPrefix = '',
): Markup => {
  const name = namesOf(nodes)
  const items = events.map((event) => {
    const [time, text] = [timeElement(event.since), prose(eventText(event, until, name))]
    const incident = findIncidentPath(incidents, event)
    return html`<li id="${idPrefix}${eventId(event, events)}">
      ${event.run == null ? html`<span class="faint">${time}</span>` : html`<a href="${runPath(cluster, event.run)}">${time}</a>`}
      <span>${text}${incident === null ? null : html` &middot; <a href="${incident}">incident</a>`}</span>
    </li>`
  })
  return html`<ol class="events">
    ${items.toReversed()}
  </ol>`
}

/** The ID of an event's element. It stays the same while newer events appear, and while its text changes. */
export const eventId = (event: HistoryEvent, all: readonly HistoryEvent[]): string =>
  `event-${event.since}-${all.filter(({ since }) => since === event.since).indexOf(event)}`
