import { counted } from '@restate-preflight/core'
import { elapsed } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import {
  breakable,
  glyph,
  gradeChips,
  html,
  markOf,
  type Markup,
  namesOf,
  nodeMark,
  verdictGlyphs,
} from '@restate-preflight/reporters/page'
import type { IncidentList } from '../alerts/incident-past.ts'
import type { ClusterSummary } from '../summary.ts'
import type { Past } from '../timeline.ts'
import type { DashboardPage, StatusTone } from './document.ts'
import { incidentsSection } from './incidents.ts'
import { findBarEnd, lane } from './lane.ts'
import { clusterPath } from '../paths.ts'
import { ageMarkup } from './time.ts'

export interface OverviewRow {
  readonly summary: ClusterSummary
  /** The last report, for its grades. */
  readonly report?: Report | null
  /** Null if no run was recorded. */
  readonly past: Past | null
}

/** All clusters, worst first. */
export const overviewPage = (all: readonly OverviewRow[], incidents: IncidentList | null): DashboardPage => {
  // The order of the reports lacks outdated results and audits.
  const rows = all.toSorted(
    (a, b) => Number(problemOf(a.summary) === null) - Number(problemOf(b.summary) === null),
  )
  const problems = rows.flatMap(({ summary }) => problemOf(summary) ?? [])
  const [worst] = problems
  const waived = rows.filter(({ summary }) => summary.waived > 0).length
  const found = rows.filter(({ summary }) => summary.findings + summary.advisory > 0).length
  const [absent, ...moreAbsent] = rows.flatMap(({ summary }) => findAbsentNode(summary) ?? [])
  const notes = [
    ...(found > 0 ? [`${found} with findings`] : []),
    ...(waived > 0 ? [`${waived} with waived findings`] : []),
  ]
  // A node that has just stopped, or that only this machine cannot reach, has no finding.
  if (notes.length === 0 && absent !== undefined)
    notes.push(
      `${moreAbsent.length + 1} with a node that is ${moreAbsent.length === 0 ? absent.state : 'not known to serve'}`,
    )
  const ongoing = incidents?.incidents.filter(({ state }) => state === 'ongoing').length ?? 0
  if (notes.length === 0 && ongoing > 0) notes.push(counted(ongoing, 'ongoing incident'))
  const unchecked = rows.filter(({ summary }) => summary.verdict === null).length
  const clusters = counted(rows.length, 'cluster')
  const title =
    worst !== undefined
      ? `${worst}${problems.length === 1 ? '' : ` (and ${counted(problems.length - 1, 'more cluster')} with problems)`}`
      : unchecked > 0
        ? `${unchecked} of ${clusters} not checked yet`
        : `${clusters}, ${notes.join(', ') || 'no problems'}`
  return {
    title,
    tone:
      worst !== undefined ? 'bad' : found > 0 ? 'warning' : unchecked + notes.length > 0 ? 'notice' : 'good',
    isUnchecked: unchecked > 0 && unchecked === rows.length,
    main: html`<h1>${breakable(title)}</h1>
      <ul class="clusters">
        ${rows.map(rowOf)}
      </ul>
      ${incidents && incidentsSection(incidents)}`,
  }
}

/** `shop: n3 (N3) does not answer`; null if the cluster has no problem. */
const problemOf = (summary: ClusterSummary): string | null => {
  const { title, answer, verdict, healthy, changing, outages, others } = summary
  const isLosingNode = changing && findAbsentNode(summary) !== undefined
  if ((verdict !== null && !healthy) || outages > 0 || isLosingNode) return `${title}: ${answer}`
  const other = others.find(({ needsAttention }) => needsAttention)
  return other === undefined ? null : `${title} (${other.profile}): ${other.answer}`
}

const findAbsentNode = ({ nodes }: ClusterSummary): ClusterSummary['nodes'][number] | undefined =>
  nodes.find(({ state }) => state !== 'serving')

/** The check of such a cluster is only inconclusive, but its alert is critical. */
export const noContactMark = { glyph: verdictGlyphs.failing, tone: 'bad' } as const

/** How a summary is marked. */
export const clusterMarkOf = (
  { verdict, healthy, changing, outdated, state, outages, others }: ClusterSummary,
  report?: Report | null,
): { readonly glyph: string; readonly tone: StatusTone } => {
  if (verdict === null || changing) return { glyph: '\u2026', tone: 'notice' }
  if (state === 'no-contact' && !outdated) return noContactMark
  if (!healthy)
    return {
      glyph: verdictGlyphs[verdict === 'ok' ? 'inconclusive' : verdict],
      tone: verdict === 'failing' ? 'bad' : 'warning',
    }
  const isWell =
    verdict === 'ok' &&
    (report == null || markOf(report).tone === 'good') &&
    outages === 0 &&
    !others.some(({ needsAttention }) => needsAttention)
  return isWell
    ? { glyph: verdictGlyphs.ok, tone: 'good' }
    : { glyph: verdictGlyphs.degraded, tone: 'warning' }
}

const rowOf = ({ summary, report, past }: OverviewRow): Markup => {
  const { name, title, answer, findings, advisory, others } = summary
  const { glyph: sign, tone } = clusterMarkOf(summary, report)
  return html`<li id="cluster-${encodeURIComponent(name)}" class="cluster ${tone}">
    <div>
      <h2><span class="${tone}">${glyph(sign)}</span><a href="${clusterPath(name)}">${title}</a></h2>
      <p>${breakable(answer)}</p>
      ${report == null || summary.changing || summary.outdated ? null : html`<p>${gradeChips(report)}</p>`}
      ${findings + advisory === 0 ? null : html`<p class="faint">${counted(findings + advisory, 'finding')}</p>`}
      ${others.filter(({ needsAttention }) => needsAttention).map((other) => html`<p>${other.profile}: ${other.answer}</p>`)}
    </div>
    ${nodesOf(summary)}
    <div>
      ${past === null ? null : lane(name, null, past, { withServices: true })}
      <p class="ends faint">
        <span
          >${past === null ? null : `last ${elapsed(Date.parse(findBarEnd(past)) - Date.parse(past.from))}`}</span
        >
        <span>${checkedAt(summary)}</span>
      </p>
    </div>
  </li>`
}

/** The states of the nodes. A node is named if no other one has its state. */
const nodesOf = ({ title, nodes }: ClusterSummary): Markup => {
  const nodeName = namesOf(nodes)
  return html`<ul class="strip" aria-label="Nodes of ${title}">
    ${[...Map.groupBy(nodes, ({ state }) => state)]
      .toSorted(([a], [b]) => Number(a === 'serving') - Number(b === 'serving'))
      .map(([state, [first, ...others]]) => {
        const { glyph: sign, tone } = nodeMark({ state })
        const subject =
          others.length > 0 || first === undefined || state === 'serving'
            ? others.length + 1
            : nodeName(first.id)
        return html`<li class="${tone}">${glyph(sign)} ${subject} ${state}</li>`
      })}
  </ul>`
}

export const checkedAt = ({ checkedAt: at }: ClusterSummary): Markup | null =>
  at === null ? null : html`checked ${ageMarkup(at)}`
