import { counted } from '@restate-preflight/core'
import { elapsed } from '@restate-preflight/core/host'
import { glyph, html, type Markup, namesOf, nodeMark, verdictGlyphs } from '@restate-preflight/reporters/page'
import type { ClusterSummary } from '../summary.ts'
import type { Past } from '../timeline.ts'
import { documentOf, type Tone } from './document.ts'
import { lane } from './lane.ts'

export interface OverviewRow {
  readonly summary: ClusterSummary
  /** Null if no run was recorded. */
  readonly past: Past | null
}

/** All clusters, worst first. */
export const overviewPage = (rows: readonly OverviewRow[]): string => {
  const problems = rows.filter(({ summary }) => summary.verdict !== null && !summary.healthy).length
  const unchecked = rows.filter(({ summary }) => summary.verdict === null).length
  const clusters = counted(rows.length, 'cluster')
  const title =
    problems > 0
      ? `${problems} of ${clusters} ${problems === 1 ? 'needs' : 'need'} attention`
      : unchecked > 0
        ? `${unchecked} of ${clusters} not checked yet`
        : `${clusters}, no problems`
  return documentOf(
    title,
    problems > 0 ? 'bad' : unchecked > 0 ? 'notice' : 'good',
    html`<h1>${title}</h1>
      <ul class="clusters">
        ${rows.map(rowOf)}
      </ul>`,
  )
}

/** How a summary is marked. */
export const markOf = ({
  verdict,
  healthy,
  changing,
}: ClusterSummary): { readonly glyph: string; readonly tone: Tone } => {
  if (verdict === null || changing) return { glyph: '\u2026', tone: 'notice' }
  if (!healthy)
    return {
      glyph: verdictGlyphs[verdict === 'ok' ? 'inconclusive' : verdict],
      tone: verdict === 'failing' ? 'bad' : 'warning',
    }
  return { glyph: verdictGlyphs[verdict], tone: verdict === 'ok' ? 'good' : 'warning' }
}

const rowOf = ({ summary, past }: OverviewRow): Markup => {
  const { name, title, answer } = summary
  const { glyph: sign, tone } = markOf(summary)
  return html`<li id="cluster-${encodeURIComponent(name)}" class="cluster ${tone}">
    <div>
      <h2>
        <span class="${tone}">${glyph(sign)}</span
        ><a href="/clusters/${encodeURIComponent(name)}">${title}</a>
      </h2>
      <p>${answer}</p>
    </div>
    ${nodesOf(summary)}
    <div>
      ${past === null ? null : lane(name, null, past)}
      <p class="ends faint">
        <span
          >${past === null ? null : `last ${elapsed(Date.parse(past.until) - Date.parse(past.from))}`}</span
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

/** The script shows the age, which changes without a new page. */
export const checkedAt = ({ checkedAt: at }: ClusterSummary): Markup | null =>
  at === null ? null : html`checked <time datetime="${at}">at ${at.slice(11, 19)} UTC</time>`
