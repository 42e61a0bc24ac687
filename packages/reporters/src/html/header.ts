import type { Report } from '@restate-preflight/engine'
import { formatUtcSecond } from '@restate-preflight/core/host'
import type { Summary } from '../summary/summary.ts'
import { sizeOf } from '../pretty/header.ts'
import { hero } from './hero.ts'
import { html, type Markup } from './markup.ts'

/** Whether the cluster works, the impact on callers, and the result of the run. */
export const header = ({ cluster, run }: Report, summary: Summary): Markup => {
  const { mark, result } = summary
  return hero(mark, summary, [
    html`<a href="#gate" class="${result.tone}"><strong>${result.text}</strong></a>`,
    run.aborted ? html`<strong class="warning">interrupted, so the results are incomplete</strong>` : null,
    sizeOf(cluster) || null,
    `profile ${run.profile}`,
    formatUtcSecond(run.endedAt),
  ])
}
