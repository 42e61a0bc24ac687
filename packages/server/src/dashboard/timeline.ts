import { parsePeriod } from '@restate-preflight/config'
import { elapsed } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import {
  breakable,
  eventText,
  glyph,
  html,
  type Markup,
  namesOf,
  nodeMark,
  prose,
  section,
} from '@restate-preflight/reporters/page'
import type { Availability } from '../availability.ts'
import type { ClusterSummary } from '../summary.ts'
import type { DashboardTimeline } from '../timeline.ts'
import { endOf, lane } from './lane.ts'
import { runPath } from '../paths.ts'
import { serviceLanes } from './service-lanes.ts'
import { periodLinks, timeElement } from './time.ts'

const periods = ['1h', '24h', '7d', '30d']

/** The states of the nodes and services over time, and the events. `last` is the time that is shown, for example `24h`. */
export const timelineSection = (
  timeline: DashboardTimeline,
  summary: ClusterSummary,
  report: Report | null,
  last: string,
): Markup =>
  section(
    'timeline',
    'Timeline',
    html`<div class="ends">
      ${periodLinks(periods, parsePeriod(last), '#timeline')}
      ${timeline.availability === null ? null : availabilityOf(timeline.availability.ofCluster ?? timeline.availability, 'Cluster')}
    </div>`,
    (timeline.availability?.services ?? []).map((own) => availabilityOf(own, own.service)),
    lanesOf(timeline, summary, report),
    eventsOf(timeline, summary.name, last),
  )

const availabilityOf = (
  { percent, checkedSeconds, unavailableSeconds }: Availability,
  name: string,
): Markup =>
  html`<p class="availability">
    ${breakable(name)}: <strong>${percent}% available</strong>
    <span class="faint">
      in ${elapsed(checkedSeconds * 1_000)} of
      checks${unavailableSeconds === 0 ? null : `, down for ${elapsed(unavailableSeconds * 1_000)}`}
    </span>
  </p>`

const lanesOf = (
  timeline: DashboardTimeline,
  { nodes, outdated }: ClusterSummary,
  report: Report | null,
): Markup => {
  const name = namesOf(timeline.nodes)
  // Before a node is provisioned, it only has an address. After that, it appears with its ID.
  const named = timeline.nodes.filter((node) => node.name !== null || nodes.some(({ id }) => id === node.id))
  const stateOf = (id: string) => {
    const node = nodes.find((one) => one.id === id)
    if (node === undefined || outdated)
      return html`<span class="faint">${nodes.length === 0 || outdated ? 'unknown' : 'gone'}</span>`
    return html`<span class="chip ${nodeMark(node).tone}">${glyph(nodeMark(node).glyph)} ${node.state}</span>`
  }
  return html`<div class="lanes">
    <div><span>Cluster</span> ${lane('Cluster', null, timeline)}</div>
    ${named.map(({ id }) => html`<div><span>${name(id)}</span> ${lane(name(id), id, timeline)} ${stateOf(id)}</div>`)}
    ${serviceLanes(timeline, outdated ? null : report)}
    <p class="ends faint">${timeElement(timeline.from)} ${timeElement(endOf(timeline))}</p>
  </div>`
}

/** Each event links to the report of the run that showed it. */
const eventsOf = (
  { events, omitted, before, until, nodes }: DashboardTimeline,
  cluster: string,
  last: string,
): Markup => {
  const name = namesOf(nodes)
  const pageAt = (query: Record<string, string>) =>
    `?${new URLSearchParams({ last, ...query }).toString()}#timeline`
  const items = events.toReversed().map(
    (event) =>
      html`<li>
        ${event.run == null ? html`<span class="faint">${timeElement(event.since)}</span>` : html`<a href="${runPath(cluster, event.run)}">${timeElement(event.since)}</a>`}
        <span>${prose(eventText(event, until, name))}</span>
      </li>`,
  )
  return html`${
      items.length === 0
        ? html`<p>Nothing has changed.</p>`
        : html`<ol class="events">
            ${items}
          </ol>`
    }
    <p class="pages">
      ${before == null ? null : html`<a href="${pageAt({})}">Latest events</a>`}
      ${omitted === 0 ? null : html`<a href="${pageAt({ before: events[0]?.since ?? '' })}">Older events (${omitted})</a>`}
    </p>`
}
