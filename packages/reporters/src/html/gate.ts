import { percent } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { gradeText } from '../phrases.ts'
import type { Summary } from '../summary/summary.ts'
import { omissionBlock } from './gaps.ts'
import { html, type Markup, prose, section } from './markup.ts'

const maxReasons = 20

/** The exit code and its reasons. Several findings of a check have the same reason. */
export const gateSection = (
  { gate, grade, verdict, coverage, cluster: { lifecycle } }: Report,
  { omissions }: Summary,
  isVerbose: boolean,
): Markup => {
  const score = html`<dt>Verdict</dt>
    <dd>${verdict}, ${gradeText(grade)}${grade.score === null ? '' : ' of 100'}</dd>
    <dt>Coverage</dt>
    <dd>${percent(coverage)}%</dd>`
  const reasons = [...new Set(gate.reasons.map(({ text }) => text))].slice(0, maxReasons)
  return section(
    'gate',
    'Gate',
    html`<dl class="facts">
      <dt>Exit code</dt>
      <dd>${gate.exitCode}</dd>
      ${reasons.length === 0 ? null : html`<dt>${gate.passed ? 'Notes' : 'Reasons'}</dt>`}
      ${reasons.map((text) => html`<dd>${prose(text)}</dd>`)} ${isVerbose ? score : null}
      <dt>State of the cluster</dt>
      <dd>${lifecycle.state}: ${prose(lifecycle.because)}</dd>
    </dl>`,
    omissions.filter(({ isAboutGate }) => isAboutGate === true).map(omissionBlock),
  )
}
