import { counted } from '@restate-preflight/core'
import type { Report, StatusReport } from '@restate-preflight/engine'
import { firstSteps } from '@restate-preflight/core/host'
import type { Headline } from '@restate-preflight/reporters'
import {
  findingCards,
  gapsSection,
  glyph,
  gradeTiles,
  hero,
  html,
  type Markup,
  nodeTable,
  printable,
  registeredSection,
  section,
  serviceTable,
  findStoreFindings,
  markStore,
  subsystemsOf,
  sizeOf,
  stepList,
  summarize,
  type Summary,
} from '@restate-preflight/reporters/page'
import type { IncidentList } from '../alerts/incident-past.ts'
import type { IncidentSummary } from '../alerts/incident-summary.ts'
import type { LiveCluster } from '../live.ts'
import type { ClusterSummary } from '../summary.ts'
import { type DashboardTimeline, listOutageTimes } from '../timeline.ts'
import { auditsSection, type ShownAudit } from './audits.ts'
import type { DashboardPage } from './document.ts'
import { incidentsSection } from './incidents.ts'
import { checkedAt, clusterMarkOf } from './overview.ts'
import { clusterPath, incidentPath, runbookPath, servicePath, storePath } from '../paths.ts'
import { restateUiOf } from './restate-ui.ts'
import { timelineSection } from './timeline.ts'
import { trendsSection } from './trends.ts'

interface ClusterPage {
  readonly cluster: LiveCluster
  readonly summary: ClusterSummary
  /** Null if no run was recorded. */
  readonly timeline: DashboardTimeline | null
  /** Enough of them to link the events to their incidents; null if the history cannot be read. */
  readonly incidents: IncidentList | null
  readonly audits?: readonly ShownAudit[]
  /** The time that the timeline shows, for example `24h`. */
  readonly last: string
}

/** A cluster: its verdict and findings, its nodes and services, and what has happened to it. */
export const clusterPage = ({
  cluster,
  summary,
  timeline,
  incidents,
  audits = [],
  last,
}: ClusterPage): DashboardPage => {
  const { name } = summary
  const listed = incidents?.incidents ?? []
  const [report, status] = [printable(cluster.report), printable(cluster.status)]
  const mark = clusterMarkOf(summary, report)
  const shown = report && summarize(report, { title: summary.title })
  const fresh = summary.changing || summary.outdated ? null : shown
  const headline = fresh ?? interimHeadline(summary, status)
  // The state during a check lacks the outages that only its checks find.
  const current = summary.changing ? status : (report ?? status)
  const services = report && servicesSection(name, report)
  const facts =
    report === null
      ? []
      : [
          fresh &&
            html`<strong class="${mark.tone === 'bad' ? 'bad' : fresh.result.tone}"
              >${fresh.result.decision}</strong
            >`,
          sizeOf(report.cluster) || null,
          report.findings.length === 0 && report.verdict === 'ok' ? 'no findings' : null,
          checkedAt(summary),
          ...incidentLinks(listed.filter(({ state }) => state === 'ongoing')),
          html`<a href="${clusterPath(name)}/report">latest report</a>`,
          uiLink(report),
          ...summary.others
            .filter(({ needsAttention }) => needsAttention)
            .map(({ profile }) => html`<a class="warning" href="#audits">${profile} did not pass</a>`),
        ]
  return {
    title: headline.answer,
    tone: mark.tone,
    cluster: name,
    isUnchecked: report === null,
    main: html`<nav class="parts" aria-label="Clusters and sections">
        <a href="/">All clusters</a>
        ${report?.scope?.nodes.status === 'not-examined' ? null : html`<a href="${storePath(name)}">Metadata store</a>`}
        ${services && html`<a href="#registered">Services</a>`}
        ${audits.length === 0 ? null : html`<a href="#audits">Audits</a>`}
        ${timeline && html`<a href="#timeline">Timeline</a>`}
        ${listed.length === 0 ? null : html`<a href="#incidents">Incidents</a>`}
      </nav>
      ${hero(mark, headline, facts)} ${fresh && gradeTiles(fresh)}
      ${report && shown && findingsSection(report, shown, summary)}
      ${report && fresh && gapsSection(report, fresh)}
      <div class="${summary.outdated ? 'outdated' : ''}">
        ${current === null ? null : subsystemsSection(current)} ${services}
      </div>
      ${auditsSection(name, audits, cluster.report)}
      ${timeline === null ? null : timelineSection(timeline, summary, report, last, listed)}
      ${incidents && incidentsSection(incidents, name)}
      ${timeline === null ? null : trendsSection(timeline.trends, listOutageTimes(timeline))}`,
  }
}

const incidentLinks = (open: readonly IncidentSummary[]): readonly Markup[] =>
  open.length > 1
    ? [html`<a href="#incidents">${open.length} open incidents</a>`]
    : open.map(({ id }) => html`<a href="${incidentPath(id)}">open incident</a>`)

const uiLink = (report: Report): Markup | null => {
  const ui = restateUiOf(report)
  return ui && html`<a href="${ui.home}">Restate UI</a>`
}

/** The headline without a current report: before the first check, during a check that has seen a change, or if checks no longer end. */
const interimHeadline = (summary: ClusterSummary, status: StatusReport | null): Headline => {
  const { name, title, answer, verdict, changing } = summary
  if (verdict === null) return { answer: `${name} has not been checked yet`, effect: '' }
  return { answer: `${title}: ${answer}`, effect: changing ? (status?.cluster.impact.effect ?? '') : '' }
}

/** Services have a section of their own. */
const subsystemsSection = (report: StatusReport | Report): Markup | null => {
  const found = 'findings' in report ? report : {}
  const worst = findStoreFindings(found)
    .slice(0, 1)
    .map(({ summary }) => summary)
  const subsystems = subsystemsOf(report)
    .filter(({ name }) => name !== 'services')
    .map((line) =>
      line.name === 'metadata'
        ? { ...line, mark: markStore(line.mark, found), parts: [...line.parts, ...worst] }
        : line,
    )
  const nodes = nodeTable(report)
  if (subsystems.length === 0 && nodes === null) return null
  const lines = subsystems.map(
    ({ name, mark, parts }) =>
      html`<div>
        <dt><span class="${mark.tone}">${glyph(mark.glyph)}</span> ${name}</dt>
        <dd>${parts.join(' \u00b7 ')}</dd>
      </div>`,
  )
  return section(
    'nodes',
    'Metadata store and nodes',
    html`<div class="columns">
      ${lines.length === 0 ? null : html`<dl class="subsystems">${lines}</dl>`} ${nodes}
    </div>`,
  )
}

const servicesSection = (cluster: string, report: Report): Markup | null => {
  const { traffic, count = 0 } = report.cluster.services ?? {}
  if (traffic === undefined || traffic.services.length === 0) return registeredSection(report)
  return section(
    'registered',
    'Services',
    html`<p class="filter">
      <output id="matches" class="faint" for="filter"></output>
      <input
        id="filter"
        type="search"
        autocomplete="off"
        aria-label="Filter the services by name"
        placeholder="Filter ${counted(traffic.services.length, 'service')}"
      />
    </p>`,
    serviceTable(traffic, count, (service) => servicePath(cluster, service)),
  )
}

const maxFindings = 20

const findingsSection = (
  report: Report,
  shown: Summary,
  { name, changing: isChanging }: ClusterSummary,
): Markup | null => {
  const { open, waived } = shown.findings
  const steps = open.length + waived.length === 0 ? stepsOf(report) : null
  if (report.findings.length === 0 && steps === null && !isChanging) return null
  return section(
    'findings',
    steps === null ? 'Findings' : 'Next steps',
    isChanging ? html`<p>Results of the last check. The next one has not finished yet.</p>` : null,
    steps,
    findingCards(
      report,
      shown,
      { runbookOf: (one) => runbookPath(name, one), isCollapsed: true },
      maxFindings,
    ),
  )
}

/** What to do next if no finding says it, for example to provision the cluster. */
const stepsOf = ({ cluster: { lifecycle } }: Report): Markup | null =>
  lifecycle.nextSteps.length === 0 ? null : stepList(firstSteps(lifecycle.nextSteps, 5))
