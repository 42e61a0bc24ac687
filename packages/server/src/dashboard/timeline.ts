import { parsePeriod } from '@restate-preflight/config'
import { elapsed, elapsedToSecond } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import {
  glyph,
  html,
  type Markup,
  namesOf,
  nodeMark,
  section,
  sortedByName,
} from '@restate-preflight/reporters/page'
import type { IncidentSummary } from '../alerts/incident-summary.ts'
import type { Availabilities } from '../availability.ts'
import type { ClusterSummary } from '../summary.ts'
import type { DashboardTimeline } from '../timeline.ts'
import { eventList } from './events.ts'
import { findBarEnd, lane, laneLabel } from './lane.ts'
import { serviceLanes } from './service-lanes.ts'
import { periodLinks, timeElement } from './time.ts'

const periods = ['1h', '24h', '7d', '30d']

/** The states of the nodes and services over time, and the events. `last` is the time that is shown, for example `24h`. */
export const timelineSection = (
  timeline: DashboardTimeline,
  summary: ClusterSummary,
  report: Report | null,
  last: string,
  incidents: readonly IncidentSummary[],
): Markup =>
  section(
    'timeline',
    'Timeline',
    html`<div class="ends">
      ${periodLinks(periods, parsePeriod(last), '#timeline')}
      ${timeline.availability === null ? null : availabilityOf(timeline.availability)}
    </div>`,
    lanesOf(timeline, summary, report),
    eventsOf(timeline, summary.name, last, incidents),
  )

const availabilityOf = (availability: Availabilities): Markup =>
  html`<p class="availability">
    <strong>${availability.percent}% available</strong>
    <span class="faint"
      >in ${elapsed(availability.checkedSeconds * 1_000)} of checks${describeOutages(availability)}</span
    >
  </p>`

const describeOutages = ({ unavailableSeconds, outageSeconds }: Availabilities): string => {
  const checked = elapsedToSecond(unavailableSeconds * 1_000)
  if (outageSeconds === undefined) return unavailableSeconds === 0 ? '' : `, with outages for ${checked}`
  return `, with outages for at most ${elapsedToSecond(outageSeconds * 1_000)}. Only the checked part counts.`
}

const lanesOf = (
  timeline: DashboardTimeline,
  { nodes, outdated }: ClusterSummary,
  report: Report | null,
): Markup => {
  const name = namesOf(timeline.nodes)
  // Before a node is provisioned, it only has an address. After that, it appears with its ID.
  const named = sortedByName(timeline.nodes).filter(
    (node) => node.name !== null || nodes.some(({ id }) => id === node.id),
  )
  const stateOf = (id: string) => {
    const node = nodes.find((one) => one.id === id)
    if (node === undefined || outdated)
      return html`<span class="faint">${nodes.length === 0 || outdated ? 'unknown' : 'gone'}</span>`
    return html`<span class="chip ${nodeMark(node).tone}">${glyph(nodeMark(node).glyph)} ${node.state}</span>`
  }
  return html`<div class="lanes">
    <div id="lane-cluster">
      ${laneLabel('Cluster', timeline.availability?.ofCluster)} ${lane('Cluster', null, timeline)}
    </div>
    ${named.map(({ id }) => html`<div id="lane-node-${encodeURIComponent(id)}">${laneLabel(name(id))} ${lane(name(id), id, timeline)} ${stateOf(id)}</div>`)}
    ${serviceLanes(timeline, outdated ? null : report)}
    <p class="ends faint">${timeElement(timeline.from)} ${timeElement(findBarEnd(timeline))}</p>
  </div>`
}

const eventsOf = (
  timeline: DashboardTimeline,
  cluster: string,
  last: string,
  incidents: readonly IncidentSummary[],
): Markup => {
  const { events, omitted, before } = timeline
  const pageAt = (query: Record<string, string>) =>
    `?${new URLSearchParams({ last, ...query }).toString()}#timeline`
  return html`${events.length === 0 ? html`<p>Nothing has changed.</p>` : eventList(timeline, cluster, incidents)}
    <p class="pages">
      ${before == null ? null : html`<a href="${pageAt({})}">Latest events</a>`}
      ${omitted === 0 ? null : html`<a href="${pageAt({ before: events[0]?.since ?? '' })}">Older events (${omitted})</a>`}
    </p>`
}
