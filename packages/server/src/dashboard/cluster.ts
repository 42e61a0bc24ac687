import { agree, counted, type Finding } from '@restate-preflight/core'
import type { Report, StatusReport } from '@restate-preflight/engine'
import { actionText, isCounted, isHiddenByWaiver } from '@restate-preflight/core/host'
import type { Headline } from '@restate-preflight/reporters'
import {
  findingArticle,
  glyph,
  html,
  type Markup,
  printable,
  prose,
  registeredSection,
  section,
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
import { checkPath, clusterPath } from './paths.ts'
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

/** A cluster: what works, its findings, and what has happened to it. */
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
  const { glyph: sign, tone } = clusterMarkOf(summary)
  const { answer, effect } = headlineIn({ summary, report, status })
  // The state during a check lacks the outages that only its checks find.
  const current = summary.changing ? status : (report ?? status)
  const facts =
    report === null
      ? []
      : [
          sizeOf(report.cluster) || null,
          checkedAt(summary),
          html`<a href="${clusterPath(name)}/report">latest report</a>`,
          uiLink(report),
        ]
  return {
    title: answer,
    tone,
    main: html`<nav aria-label="Clusters"><a href="/">All clusters</a></nav>
      <header class="hero ${tone}">
        <div>
          <h1>${glyph(sign)} ${answer}</h1>
          <p>${effect}</p>
          <p class="faint">
            ${facts.filter((fact) => fact !== null).map((fact, index) => [index === 0 ? null : ' \u00b7 ', fact])}
          </p>
        </div>
      </header>
      <div class="columns">
        ${current === null ? null : subsystemsSection(current)}
        ${timeline === null ? null : timelineSection(timeline, summary, report, last)}
      </div>
      ${report === null ? null : findingsSection(report, summary.changing)}
      ${report === null ? null : registeredSection(report)} ${auditsSection(name, audits)}
      ${alerts === null ? null : alertsSection(alerts, name)}
      ${timeline === null ? null : trendsSection(timeline.trends)}`,
  }
}

/** The admin port also serves the UI, except in Restate Cloud. A browser cannot reach the address of a pod. */
const uiLink = ({ run: { adminUrl = '', kubernetes } }: Report): Markup | null => {
  const url = /^https?:/u.test(adminUrl) && kubernetes === undefined ? URL.parse(adminUrl) : null
  if (url === null || url.hostname.endsWith('.restate.cloud')) return null
  return html`<a href="${url.origin}${url.pathname.replace(/\/$/u, '')}/ui/">Restate UI</a>`
}

/** What the cluster does now. During a check, this can be newer than the report. */
const headlineIn = ({ summary, report, status }: Results): Headline => {
  const { name, title, answer, changing } = summary
  if (report === null) return { answer: `${name} has not been checked yet`, effect: '' }
  return changing
    ? { answer: `${title}: ${answer}`, effect: status?.cluster.impact.effect ?? '' }
    : currentHeadline(summary, report)
}

const subsystemsSection = (report: StatusReport): Markup | null => {
  const subsystems = subsystemsOf(report)
  if (subsystems.length === 0) return null
  return section(
    'services',
    'What works',
    html`<dl class="services">
      ${subsystems.map(
        ({ name, mark, parts }) =>
          html`<div>
            <dt><span class="${mark.tone}">${glyph(mark.glyph)}</span> ${name}</dt>
            <dd>${parts.join(' \u00b7 ')}</dd>
          </div>`,
      )}
    </dl>`,
  )
}

const maxFindings = 20

/** Waived findings are shown. Others that do not count, for example because another one causes them, are collapsed. */
const findingsSection = (report: Report, isChanging: boolean): Markup => {
  const articles = (findings: readonly Finding[]) =>
    findings.slice(0, maxFindings).map((finding) => findingArticle(finding, report, checkPath(finding.check)))
  const shown = [...report.findings.filter(isCounted), ...report.findings.filter(isHiddenByWaiver)]
  const others = report.findings.filter((finding) => !shown.includes(finding))
  const steps = shown.length === 0 ? stepsOf(report) : null
  return section(
    'findings',
    steps === null ? 'Findings' : 'Next steps',
    isChanging ? html`<p>Results of the last check. The next one has not finished yet.</p>` : null,
    shown.length === 0 ? (steps ?? html`<p>None.</p>`) : articles(shown),
    others.length === 0
      ? null
      : html`<details id="others">
          <summary>
            ${counted(others.length, 'finding')} that ${agree(others.length, 'does', 'do')} not count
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
        ${lifecycle.nextSteps.slice(0, 5).map((step) => html`<li>${prose(actionText(step))}</li>`)}
      </ol>`
