import { counted } from '@restate-preflight/core'
import type { Grade, Report, Verdict } from '@restate-preflight/engine'
import { actionText, percent, secondOf } from '@restate-preflight/core/host'
import { headlineOf } from '../headline.ts'
import { gradeText, shownVerdict, verdictGlyphs } from '../phrases.ts'
import { stateMarks } from '../pretty/header.ts'
import { breakable, glyph, html, prose, type Markup } from './markup.ts'

const tones: Readonly<Record<Verdict, 'good' | 'warning' | 'bad'>> = {
  ok: 'good',
  degraded: 'warning',
  failing: 'bad',
  inconclusive: 'warning',
}

/** Whether the cluster works, the impact on callers, the grade, and the next steps. */
export const header = (report: Report): Markup => {
  const { verdict, grade, coverage, gate, cluster, run } = report
  const { state, because, nextSteps } = cluster.lifecycle
  const { answer, effect } = headlineOf(report)
  const mark = stateMarks[state]
  return html`<header>
    <p class="faint">Restate cluster</p>
    <h1><bdi>${breakable(answer)}</bdi></h1>
    <div class="hero ${tones[shownVerdict(report)]}">
      <div>
        <p class="verdict">${glyph(verdictGlyphs[shownVerdict(report)])} ${verdict.toUpperCase()}</p>
        <p>${effect}</p>
        <p><span class="chip ${mark.tone}">${glyph(mark.glyph)} ${state}</span> ${prose(because)}</p>
      </div>
      ${gradeRing(grade, tones[verdict])}
    </div>
    <dl class="figures">
      ${figure('Gate', gate.passed ? 'passed' : 'failed')} ${figure('Exit code', String(gate.exitCode))}
      ${figure('Coverage', `${percent(coverage)}%`)} ${figure('Nodes', nodesText(report))}
      ${figure('Version', cluster.versions.join(', ') || 'unknown')}
      ${figure('Checked at', secondOf(run.endedAt))}
    </dl>
    ${run.aborted ? html`<p class="note warning">The run was interrupted. The results are incomplete.</p>` : null}
    ${
      gate.reasons.length === 0
        ? null
        : html`<div class="note">
            <p><strong>${gate.passed ? 'Notes on the gate' : 'Why the gate failed'}</strong></p>
            <ul>
              ${gate.reasons.slice(0, 20).map(({ text }) => html`<li>${prose(text)}</li>`)}
            </ul>
          </div>`
    }
    ${
      nextSteps.length === 0
        ? null
        : html`<div class="note">
            <p><strong>Next</strong></p>
            <ol>
              ${nextSteps.slice(0, 20).map((step) => html`<li>${prose(actionText(step))}</li>`)}
            </ol>
          </div>`
    }
  </header>`
}

const figure = (name: string, value: string): Markup =>
  html`<div>
    <dt>${name}</dt>
    <dd>${value}</dd>
  </div>`

const nodesText = ({ cluster }: Report): string => {
  const serving = cluster.nodes.filter(({ state }) => state === 'serving').length
  return serving === cluster.nodes.length
    ? counted(serving, 'node')
    : `${serving} of ${cluster.nodes.length} serving`
}

const radius = 52
const circumference = 2 * Math.PI * radius

/** The score as a ring with the grade. The ring is dashed if this is only the best possible grade. */
const gradeRing = (grade: Grade, tone: string): Markup => {
  const mark = grade.letter === null ? grade.wouldBe : grade
  const score = mark?.score ?? 0
  const length = ((circumference * score) / 100).toFixed(1)
  return html`<div class="grade ${tone}">
    <svg viewBox="0 0 120 120" role="img" aria-label="${gradeText(grade)} of 100">
      <circle class="track" cx="60" cy="60" r="${radius}" fill="none" stroke-width="9" />
      ${
        grade.letter === null
          ? html`<text x="60" y="71" text-anchor="middle" font-size="34" font-weight="700">?</text>`
          : html`<circle
                class="value"
                cx="60"
                cy="60"
                r="${radius}"
                fill="none"
                stroke-width="9"
                stroke-linecap="round"
                stroke-dasharray="${length} ${circumference.toFixed(1)}"
                transform="rotate(-90 60 60)"
              />
              <text x="60" y="66" text-anchor="middle" font-size="40" font-weight="700">${grade.letter}</text>
              <text x="60" y="86" text-anchor="middle" font-size="15">${score}</text>`
      }
    </svg>
    <p>${grade.letter === null ? gradeText(grade) : 'grade'}</p>
  </div>`
}
