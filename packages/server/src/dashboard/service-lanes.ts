import { compareText } from '@restate-preflight/core'
import { isServiceOutage, outagesInReport, type Report } from '@restate-preflight/engine'
import { callMarks, glyph, html, type Markup, registrationText } from '@restate-preflight/reporters/page'
import type { DashboardTimeline } from '../timeline.ts'
import { bar, laneLabel, outageSegment, type LaneSegment, segmentText, withoutData } from './lane.ts'

const maxLanes = 8

/**
 * A lane for each service, with its outages and registrations. Of many services, only those with an outage or a new revision have a lane.
 * Then, or if an outage names no service, the first lane is for all services. `report` is null if it is outdated.
 */
export const serviceLanes = (timeline: DashboardTimeline, report: Report | null): readonly Markup[] => {
  const outages = timeline.outages.filter(({ isOfServices }) => isOfServices)
  const registered = timeline.registrations.toReversed().flatMap(({ services }) => services)
  const eventful = new Set([
    ...outages.toReversed().flatMap(({ service }) => service ?? []),
    ...registered.filter(({ revision }) => revision !== 1).map(({ name }) => name),
  ])
  const names = eventful.union(
    new Set([...registered, ...(report?.cluster.services?.listed ?? [])].map(({ name }) => name)),
  )
  const needsAll =
    names.size > maxLanes ||
    outages.some(({ service }) => service === null) ||
    (names.size === 0 && report?.cluster.services === undefined && timeline.servicesExamined.length > 0)
  const shown = [...(names.size > maxLanes ? eventful : names)].slice(0, maxLanes).toSorted(compareText)
  return [...(needsAll ? [null] : []), ...shown].map((service) => laneOf(service, timeline, report))
}

/** `service` is null for all services. */
const laneOf = (service: string | null, timeline: DashboardTimeline, report: Report | null): Markup => {
  const label = service ?? 'Services'
  const outages = timeline.outages
    .filter((outage) => outage.isOfServices && (service === null || outage.service === service))
    .map(outageSegment)
  const registrations = registrationsOf(service, timeline)
  const segments = [
    ...examined(service, timeline),
    ...outages,
    ...withoutData(null, timeline),
    ...registrations,
  ]
  const words = [outages.map(segmentText).at(-1) ?? 'no outage', ...registrations.slice(-1).map(segmentText)]
  const own = timeline.availability?.services?.find((one) => one.service === service)
  return html`<div id="lane-service-${encodeURIComponent(service?.toWellFormed() ?? '')}">
    ${laneLabel(label, own)} ${bar(`${label}: ${words.join('; ')}`, segments, timeline)}
    ${stateOf(service, report)}
  </div>`
}

/**
 * The times in which an outage would have been seen. They begin with the first revision of the service.
 * They are not green, because the service may have been idle.
 */
const examined = (
  service: string | null,
  { servicesExamined, registrations, outages }: DashboardTimeline,
): readonly LaneSegment[] => {
  const first = registrations.find(({ services }) =>
    services.some(({ name, revision }) => name === service && revision === 1),
  )
  const start = first?.registeredAt ?? ''
  return [
    ...servicesExamined
      .filter(({ until }) => until >= start)
      .map(({ since, until }) => ({
        tone: 'quiet',
        text: 'no outage',
        since: since > start ? since : start,
        until,
      })),
    ...outages
      .filter((outage) => service !== null && outage.service === null && outage.isOfServices)
      .map((outage) => ({ ...outageSegment(outage), tone: 'no-data' })),
  ]
}

const registrationsOf = (
  service: string | null,
  { registrations }: DashboardTimeline,
): readonly LaneSegment[] =>
  registrations.flatMap((registration) => {
    const own = registration.services.filter(({ name }) => name === service)
    if (service !== null && own.length === 0) return []
    const text = registrationText(
      service === null ? registration : { ...registration, services: own, count: 1 },
    )
    return [{ tone: 'event', text, since: registration.registeredAt, until: registration.registeredAt }]
  })

const stateOf = (service: string | null, report: Report | null): Markup => {
  const outages = report === null ? [] : outagesInReport(report).filter(isServiceOutage)
  if (outages.some((outage) => service === null || outage.service === service))
    return html`<span class="chip bad">${glyph('\u2717')} outage</span>`
  const services = report?.scope?.services.status === 'examined' ? report.cluster.services : undefined
  if (services === undefined || outages.some((outage) => outage.service === undefined))
    return html`<span class="faint">unknown</span>`
  const isGone =
    service !== null &&
    services.count === services.listed.length &&
    !services.listed.some(({ name }) => name === service)
  const worst = services.traffic?.services.find((one) => service === null || one.service === service)
  if (isGone || worst === undefined) return html`<span class="faint">${isGone ? 'gone' : 'unknown'}</span>`
  const { glyph: sign, tone, word } = callMarks[worst.state]
  return html`<span class="chip ${tone}">${glyph(sign)} ${word}</span>`
}
