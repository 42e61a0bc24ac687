import { counted } from '@restate-preflight/core'
import { capitalized, elapsed } from '@restate-preflight/core/host'
import type {
  HandlerTraffic,
  RegistrationReport,
  Report,
  ServiceTraffic,
  TrafficReport,
} from '@restate-preflight/engine'
import { callCells } from '@restate-preflight/reporters'
import {
  breakable,
  callMarks,
  callTable,
  describeLength,
  hero,
  html,
  type Markup,
  openText,
  printable,
  section,
} from '@restate-preflight/reporters/page'
import type { IncidentSummary } from '../alerts/incident-summary.ts'
import { listFailingShares, type ServicePast, windowTrends } from '../service-past.ts'
import type { ClusterSummary } from '../summary.ts'
import type { PastOutage } from '../timeline.ts'
import { utcTime } from '../utc-time.ts'
import { type DashboardPage, wayBack } from './document.ts'
import { findIncidentPath } from './incident-links.ts'
import { checkedAt } from './overview.ts'
import { clusterPath } from '../paths.ts'
import { type RestateUi, restateUiOf } from './restate-ui.ts'
import { periodLinks, timeElement } from './time.ts'
import { alignedTrends } from './trends.ts'

interface ServicePage {
  readonly report: Report | null
  readonly summary: ClusterSummary
  readonly service: string
  /** Null if the history cannot be read. */
  readonly past: ServicePast | null
  /** The latest incidents of the cluster. */
  readonly incidents?: readonly IncidentSummary[]
  /** The time that the plots show. */
  readonly periodMs: number
}

interface Release {
  readonly at: string
  readonly text: string
  readonly deployment: string
}

/** A service: its calls over time, its handlers, their errors, and its releases. Null if the cluster is known not to have it. */
export const servicePage = ({ incidents = [], ...input }: ServicePage): DashboardPage | null => {
  const { report, summary, service, past, periodMs } = printable(input)
  const { traffic, count = 0, registrations = [] } = report?.cluster.services ?? {}
  const calls = traffic?.services.find((one) => one.service === service)
  const releases = releasesOf(service, [...registrations, ...(past?.registrations ?? [])])
  if (
    calls === undefined &&
    traffic !== undefined &&
    count <= traffic.services.length &&
    releases.length === 0
  )
    return null
  const handlers = traffic?.handlers.filter((one) => one.service === service) ?? []
  const ui = report && restateUiOf(report)
  const isKnown = calls !== undefined && traffic !== undefined && !summary.outdated
  const mark = isKnown ? callMarks[calls.state] : callMarks.doubt
  const effect = isKnown
    ? effectOf(calls, traffic, past?.lastOutage)
    : `Its current calls are not known. ${summary.title}: ${summary.answer}.`
  const incident =
    past?.lastOutage &&
    findIncidentPath(incidents, {
      kind: 'outage',
      since: past.lastOutage.since,
      value: past.lastOutage.problem,
    })
  const facts = [
    calls?.revision == null ? null : `revision ${calls.revision}`,
    calls?.address == null ? null : html`<code>${calls.address}</code>`,
    checkedAt(summary),
    incident == null || calls?.problem != null ? null : html`<a href="${incident}">last incident</a>`,
    summary.findings === 0
      ? null
      : html`<a href="${clusterPath(summary.name)}#findings"
          >${counted(summary.findings, 'finding')} in ${summary.title}</a
        >`,
    ui &&
      html`Restate UI: <a href="${ui.service(service)}">service</a>,
        <a href="${ui.invocations(service)}">invocations</a>`,
  ]
  return {
    title: `${service} in ${summary.title}: ${mark.word}`,
    tone: mark.tone === 'faint' ? 'notice' : mark.tone,
    cluster: input.summary.name,
    isUnchecked: report === null,
    main: html`${wayBack(summary)} ${hero(mark, { answer: service, effect }, facts)}
    ${plotsSection({ report, past, periodMs }, calls, releases)}
    ${isKnown ? [handlersSection(handlers, traffic, ui), openSection(handlers), errorsSection(handlers, ui)] : null}
    ${releasesSection(releases)}`,
  }
}

const effectOf = (
  figures: ServiceTraffic,
  { windowSeconds }: TrafficReport,
  outage: PastOutage | undefined,
): string => {
  const window = `in the last ${elapsed(windowSeconds * 1_000)}`
  if (figures.problem !== null) return `${capitalized(figures.problem)}.`
  const before = outage === undefined ? '' : ` ${describeOutage(outage)}`
  if (figures.state === 'idle')
    return `Restate shows no call ${window}, so it is unknown whether this service works.${before}`
  const { calls, failed } = callCells(figures)
  const counts = `${calls} ${figures.calls === 1 ? 'call' : 'calls'} ${window}, of which ${failed} failed`
  return outage === undefined
    ? `No outage. ${counts}.`
    : `No outage now.${before} ${counts}, not counting those that succeeded after a retry.`
}

const describeOutage = (outage: PastOutage): string =>
  `The last outage ended on ${utcTime(outage.until)}, after ${describeLength(outage)}: ${outage.problem}.`

/** The newest first. A report has only the latest revision of a service, so the history adds the earlier ones. */
const releasesOf = (service: string, registrations: readonly RegistrationReport[]): readonly Release[] => {
  const all = registrations.flatMap(({ deployment, registeredAt: at, services }) =>
    services
      .filter(({ name }) => name === service)
      .map(({ revision }) => ({
        at,
        deployment,
        text: revision === null ? 'release' : `revision ${revision}`,
      })),
  )
  return [...new Map(all.map((one) => [`${one.deployment} ${one.at}`, one])).values()].toSorted(
    (a, b) => Date.parse(b.at) - Date.parse(a.at),
  )
}

const plotsSection = (
  { report, past, periodMs }: Pick<ServicePage, 'report' | 'past' | 'periodMs'>,
  calls: ServiceTraffic | undefined,
  releases: readonly Release[],
): Markup => {
  const { windowSeconds = 0, stepSeconds = 0 } = report?.cluster.services?.traffic ?? {}
  const recent =
    report !== null && calls?.series != null && periodMs <= windowSeconds * 1_000
      ? windowTrends(
          calls.series,
          stepSeconds,
          report,
          listFailingShares(calls.service, [...(past?.outageReports ?? []), report]),
        )
      : null
  const trends = recent ?? past?.trends ?? []
  return section(
    'plots',
    'Calls',
    html`<div class="ends">
      ${periodLinks(['15m', '1h', '24h', '7d', '30d'], periodMs)}
      <p class="faint">
        Each point covers ${recent === null ? '15 min' : elapsed(stepSeconds * 1_000)}. Dashed lines mark
        releases, and red areas mark outages.
      </p>
    </div>`,
    trends.some(({ points }) => points.some(({ value }) => value > 0))
      ? alignedTrends(trends, releases, past?.outages ?? [])
      : html`<p class="note">
          ${past === null ? 'The history is not available.' : 'No calls were recorded in this time.'}
        </p>`,
  )
}

const handlersSection = (
  handlers: readonly HandlerTraffic[],
  traffic: TrafficReport,
  ui: RestateUi | null,
): Markup => {
  const rows = handlers.map((calls) => ({
    name: calls.handler,
    url: ui?.invocations(calls.service, calls.handler) ?? null,
    calls,
    note: calls.problem ?? (calls.isRetained ? null : 'Restate retains no ended calls of this handler'),
  }))
  return section(
    'handlers',
    'Handlers',
    rows.length === 0 ? null : callTable('Handler', rows, traffic),
    traffic.handlerCount === traffic.handlers.length
      ? null
      : html`<p class="note">
          Handlers can be missing, because a report has only the worst ${traffic.handlers.length} of the
          cluster. To see all of them, run <code>restate-preflight calls</code>.
        </p>`,
  )
}

const openSection = (handlers: readonly HandlerTraffic[]): Markup | null => {
  const items = handlers.flatMap(({ service, handler, openCalls = [] }) =>
    openCalls.map(
      (calls) =>
        html`<li>
          <strong>${breakable(handler)}</strong>: ${breakable(openText({ ...calls, example: null }, service))}
        </li>`,
    ),
  )
  return items.length === 0
    ? null
    : section(
        'open',
        'Open calls',
        html`<ul>
          ${items}
        </ul>`,
      )
}

const errorsSection = (handlers: readonly HandlerTraffic[], ui: RestateUi | null): Markup | null => {
  const items = handlers.flatMap(({ handler, errors, isEstimate }) =>
    errors.map(
      ({ text, calls, open, example }) =>
        html`<li>
          <pre>${text}</pre>
          <p class="parts faint">
            <strong>${breakable(handler)}</strong>
            <span
              >${isEstimate ? '~' : ''}${counted(calls, 'call')}${open === 0 ? null : `, ${open} still open`}</span
            >
            ${ui === null || example === null ? example : html`<a href="${ui.invocation(example)}">${example}</a>`}
          </p>
        </li>`,
    ),
  )
  return items.length === 0
    ? null
    : section(
        'errors',
        'Frequent errors',
        html`<ul>
          ${items}
        </ul>`,
      )
}

const maxReleases = 10

const releasesSection = (releases: readonly Release[]): Markup | null =>
  releases.length === 0
    ? null
    : section(
        'releases',
        'Latest releases',
        html`<ol class="events">
          ${releases.slice(0, maxReleases).map(
            ({ at, text, deployment }) =>
              html`<li>
                ${timeElement(at)}
                <span class="parts">${text} <span class="id faint">${deployment}</span></span>
              </li>`,
          )}
        </ol>`,
      )
