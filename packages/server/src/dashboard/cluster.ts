import { agree, counted, type Finding } from '@restate-preflight/core'
import type { Report, StatusReport } from '@restate-preflight/engine'
import { actionText, firstSteps } from '@restate-preflight/core/host'
import type { Headline } from '@restate-preflight/reporters'
import {
  countedFirst,
  findingCard,
  glyph,
  gradeTiles,
  hero,
  html,
  isProminent,
  type Markup,
  nodeTable,
  printable,
  prose,
  registeredSection,
  section,
  serviceTable,
  findStoreFindings,
  markStore,
  subsystemsOf,
  sizeOf,
} from '@restate-preflight/reporters/page'
import type { LiveCluster } from '../live.ts'
import { type ClusterSummary, currentHeadline } from '../summary.ts'
import type { DashboardTimeline } from '../timeline.ts'
import { type AlertList, alertsSection } from './alerts.ts'
import { auditsSection, type ShownAudit } from './audits.ts'
import type { DashboardPage } from './document.ts'
import { checkedAt, clusterMarkOf } from './overview.ts'
import { checkPath, clusterPath, servicePath, storePath } from './paths.ts'
import { restateUiOf } from './restate-ui.ts'
import { timelineSection } from './timeline.ts'
import { trendsSection } from './trends.ts'

type Results = Pick<LiveCluster, 'report' | 'status'> & { readonly summary: ClusterSummary }

interface ClusterPage {
  readonly cluster: LiveCluster
  readonly summary: ClusterSummary
  /** Null if no run was recorded. */
  readonly timeline: DashboardTimeline | null
  /** Null if the history cannot be read. */
  readonly alerts: AlertList | null
  readonly audits?: readonly ShownAudit[]
  /** The time that the timeline shows, for example `24h`. */
  readonly last: string
}

/** A cluster: its verdict and findings, its nodes and services, and what has happened to it. */
export const clusterPage = ({
  cluster,
  summary,
  timeline,
  alerts,
  audits = [],
  last,
}: ClusterPage): DashboardPage => {
  const { name } = summary
  const [report, status] = [printable(cluster.report), printable(cluster.status)]
  const mark = clusterMarkOf(summary)
  const headline = headlineIn({ summary, report, status })
  // The state during a check lacks the outages that only its checks find.
  const current = summary.changing ? status : (report ?? status)
  const services = report && servicesSection(name, report)
  const facts =
    report === null
      ? []
      : [
          sizeOf(report.cluster) || null,
          report.findings.length === 0 && report.verdict === 'ok' ? 'no findings' : null,
          checkedAt(summary),
          html`<a href="${clusterPath(name)}/report">latest report</a>`,
          uiLink(report),
          ...summary.others
            .filter(({ needsAttention }) => needsAttention)
            .map(({ profile }) => html`<a class="warning" href="#audits">${profile} did not pass</a>`),
        ]
  return {
    title: headline.answer,
    tone: mark.tone,
    main: html`<nav class="parts" aria-label="Clusters and sections">
        <a href="/">All clusters</a>
        ${report?.scope?.nodes.status === 'not-examined' ? null : html`<a href="${storePath(name)}">Metadata store</a>`}
        ${services && html`<a href="#registered">Services</a>`}
        ${audits.length === 0 ? null : html`<a href="#audits">Audits</a>`}
        ${timeline && html`<a href="#timeline">Timeline</a>`}
      </nav>
      ${hero(mark, headline, facts)}
      ${report === null || summary.changing || summary.outdated ? null : gradeTiles(report)}
      ${report === null ? null : findingsSection(report, summary.changing)}
      <div class="${summary.outdated ? 'outdated' : ''}">
        ${current === null ? null : subsystemsSection(current)} ${services}
      </div>
      ${auditsSection(name, audits)}
      ${timeline === null ? null : timelineSection(timeline, summary, report, last)}
      ${alerts === null ? null : alertsSection(alerts, name)}
      ${timeline === null ? null : trendsSection(timeline.trends)}`,
  }
}

const uiLink = (report: Report): Markup | null => {
  const ui = restateUiOf(report)
  return ui && html`<a href="${ui.home}">Restate UI</a>`
}

/** What the cluster does now. During a check, this can be newer than the report. */
const headlineIn = ({ summary, report, status }: Results): Headline => {
  const { name, title, answer, changing } = summary
  if (report === null) return { answer: `${name} has not been checked yet`, effect: '' }
  return changing
    ? { answer: `${title}: ${answer}`, effect: status?.cluster.impact.effect ?? '' }
    : currentHeadline(summary, report)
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

/** Notes, consequences and transient findings are collapsed. */
const findingsSection = (report: Report, isChanging: boolean): Markup | null => {
  const articles = (findings: readonly Finding[]) =>
    findings.slice(0, maxFindings).map((finding) => findingCard(finding, report, checkPath(finding.check)))
  const shown = countedFirst(report.findings.filter(isProminent))
  const others = report.findings.filter((finding) => !shown.includes(finding))
  const steps = shown.length === 0 ? stepsOf(report) : null
  if (report.findings.length === 0 && steps === null && !isChanging) return null
  return section(
    'findings',
    steps === null ? 'Findings' : 'Next steps',
    isChanging ? html`<p>Results of the last check. The next one has not finished yet.</p>` : null,
    shown.length === 0 ? steps : articles(shown),
    others.length === 0
      ? null
      : html`<details id="others">
          <summary>
            ${counted(others.length, 'finding')} that ${agree(others.length, 'does', 'do')} not affect the
            result
          </summary>
          ${articles(others)}
        </details>`,
  )
}

/** What to do next if no finding says it, for example to provision the cluster. */
const stepsOf = ({ cluster: { lifecycle } }: Report): Markup | null =>
  lifecycle.nextSteps.length === 0
    ? null
    : html`<ol>
        ${firstSteps(lifecycle.nextSteps, 5).map((step) => html`<li>${prose(actionText(step))}</li>`)}
      </ol>`
