import type { Report, Verdict } from '@restate-preflight/engine'
import { secondOf } from '@restate-preflight/core/host'
import { headlineOf } from '../headline.ts'
import { gradeText, shownVerdict, verdictGlyphs } from '../phrases.ts'
import { sizeOf } from '../pretty/header.ts'
import { hero } from './hero.ts'
import { html, type Markup } from './markup.ts'

const tones: Readonly<Record<Verdict, 'good' | 'warning' | 'bad'>> = {
  ok: 'good',
  degraded: 'warning',
  failing: 'bad',
  inconclusive: 'warning',
}

/** Whether the cluster works, the impact on callers, and the result of the run. */
export const header = (report: Report): Markup => {
  const { verdict, grade, gate, cluster, run } = report
  const shown = shownVerdict(report)
  return hero({ glyph: verdictGlyphs[shown], tone: tones[shown] }, headlineOf(report), [
    html`<strong class="${tones[shown]}">${verdict.toUpperCase()}</strong>`,
    run.aborted ? html`<strong class="warning">interrupted, so the results are incomplete</strong>` : null,
    html`<a href="#gate">gate ${gate.passed ? 'passed' : 'not passed'}</a>`,
    gradeText(grade),
    sizeOf(cluster) || null,
    `profile ${run.profile}`,
    secondOf(run.endedAt),
  ])
}
