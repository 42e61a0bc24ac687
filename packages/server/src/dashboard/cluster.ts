import { counted, type Finding } from '@restate-preflight/core'
import type { Report, StatusReport } from '@restate-preflight/engine'
import { actionText, isCounted } from '@restate-preflight/core/host'
import type { Headline } from '@restate-preflight/reporters'
import {
  eventText,
  findingArticle,
  glyph,
  html,
  type Markup,
  namesOf,
  nodeMark,
  printable,
  prose,
  registeredSection,
  section,
  servicesOf,
  sizeOf,
  timeOf,
} from '@restate-preflight/reporters/page'
import type { LiveCluster } from '../live.ts'
import { type ClusterSummary, currentHeadline } from '../summary.ts'
import type { Timeline } from '../timeline.ts'
import { documentOf } from './document.ts'
import { lane } from './lane.ts'
import { checkedAt, markOf } from './overview.ts'
import { trendsSection } from './trends.ts'

type Results = Pick<LiveCluster, 'report' | 'status'> & { readonly summary: ClusterSummary }

interface ClusterPage {
  readonly cluster: LiveCluster
  readonly summary: ClusterSummary
  /** Null if no run was recorded. */
  readonly timeline: Timeline | null
  /** The time that the timeline shows, for example `24h`. */
  readonly last: string
}

/** A cluster: what works, its findings, and what has happened to it. */
export const clusterPage = ({ cluster, summary, timeline, last }: ClusterPage): string => {
  const { name } = summary
  const [report, status] = [printable(cluster.report), printable(cluster.status)]
  const { glyph: sign, tone } = markOf(summary)
  const { answer, effect } = headlineIn({ summary, report, status })
  return documentOf(
    answer,
    tone,
    html`<nav aria-label="Clusters"><a href="/">All clusters</a></nav>
      <header class="hero ${tone}">
        <div>
          <h1>${glyph(sign)} ${answer}</h1>
          <p>${effect}</p>
          <p class="faint">
            ${report === null ? null : [sizeOf(report.cluster), ' \u00b7 ']}${checkedAt(summary)}
            ${report === null ? null : html` · <a href="/clusters/${encodeURIComponent(name)}/report">latest report</a>`}
          </p>
        </div>
      </header>
      <div class="columns">
        ${status === null ? null : servicesSection(status)}
        ${timeline === null ? null : timelineSection(timeline, summary, last)}
      </div>
      ${report === null ? null : findingsSection(report, summary.changing)}
      ${report === null ? null : registeredSection(report)}
      ${timeline === null ? null : trendsSection(timeline.trends)}`,
  )
}

/** What the cluster does now. During a check, this can be newer than the report. */
const headlineIn = ({ summary, report, status }: Results): Headline => {
  const { name, title, answer, changing } = summary
  if (report === null) return { answer: `${name} has not been checked yet`, effect: '' }
  return changing
    ? { answer: `${title}: ${answer}`, effect: status?.cluster.impact.effect ?? '' }
    : currentHeadline(summary, report)
}

const servicesSection = ({ cluster }: StatusReport): Markup | null => {
  const services = servicesOf(cluster)
  if (services.length === 0) return null
  return section(
    'services',
    'What works',
    html`<dl class="services">
      ${services.map(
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

/** Those that do not count, for example because another one causes them, are collapsed. */
const findingsSection = (report: Report, isChanging: boolean): Markup => {
  const articles = (findings: readonly Finding[]) =>
    findings.slice(0, maxFindings).map((finding) => findingArticle(finding, report))
  const [counting, others] = [true, false].map((counts) =>
    report.findings.filter((finding) => isCounted(finding) === counts),
  ) as [Finding[], Finding[]]
  return section(
    'findings',
    'Findings',
    isChanging ? html`<p>Results of the last check. The next one has not finished yet.</p>` : null,
    counting.length === 0 ? [html`<p>None.</p>`, stepsOf(report)] : articles(counting),
    others.length === 0
      ? null
      : html`<details id="others">
          <summary>
            ${counted(others.length, 'finding')} that ${others.length === 1 ? 'does' : 'do'} not count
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

const periods = ['1h', '24h', '7d', '30d']

const timelineSection = (timeline: Timeline, { nodes }: ClusterSummary, last: string): Markup => {
  const { from, until, events } = timeline
  const name = namesOf(timeline.nodes)
  // Before a node is provisioned, it only has an address. After that, it appears with its ID.
  const named = timeline.nodes.filter((node) => node.name !== null || nodes.some(({ id }) => id === node.id))
  return section(
    'timeline',
    'Timeline',
    html`<nav class="periods" aria-label="Time to show">
      ${periods.map(
        (period) =>
          html`<a href="?last=${period}" ${period === last ? html`aria-current="true"` : null}>${period}</a>`,
      )}
    </nav>`,
    html`<div class="lanes">
      ${named.map(({ id }) => {
        const node = nodes.find((one) => one.id === id)
        return html`<div>
          <span>${name(id)}</span>
          ${lane(name(id), id, timeline)}
          ${node === undefined ? html`<span class="faint">${nodes.length === 0 ? 'unknown' : 'gone'}</span>` : html`<span class="chip ${nodeMark(node).tone}">${glyph(nodeMark(node).glyph)} ${node.state}</span>`}
        </div>`
      })}
      <p class="ends faint"><span>${timeOf(from)}</span><span>${timeOf(until)} UTC</span></p>
    </div>`,
    events.length === 0
      ? html`<p>Nothing has changed.</p>`
      : html`<ol class="events">
          ${events
            .toReversed()
            .slice(0, 12)
            .map(
              (event) =>
                html`<li>
                  <span class="faint">${timeOf(event.since)}</span> ${prose(eventText(event, until, name))}
                </li>`,
            )}
        </ol>`,
  )
}
