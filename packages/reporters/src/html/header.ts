import type { Report } from '@restate-preflight/engine'
import { secondOf } from '@restate-preflight/core/host'
import { headlineOf } from '../summary/headline.ts'
import { verdictGlyphs, verdictTones } from '../phrases.ts'
import { gradedResultText, shownVerdict } from '../summary/result.ts'
import { sizeOf } from '../pretty/header.ts'
import { hero } from './hero.ts'
import { html, type Markup } from './markup.ts'

/** Whether the cluster works, the impact on callers, and the result of the run. */
export const header = (report: Report): Markup => {
  const { verdict, gate, cluster, run } = report
  const shown = shownVerdict(report)
  return hero({ glyph: verdictGlyphs[shown], tone: verdictTones[shown] }, headlineOf(report), [
    html`<a href="#gate" class="${gate.passed ? 'good' : verdictTones[verdict]}"
      ><strong>${gradedResultText(report)}</strong></a
    >`,
    run.aborted ? html`<strong class="warning">interrupted, so the results are incomplete</strong>` : null,
    sizeOf(cluster) || null,
    `profile ${run.profile}`,
    secondOf(run.endedAt),
  ])
}
