import { type Action, agree, counted, type Finding, type NameOf } from '@restate-preflight/core'
import {
  actionText,
  capitalized,
  commandLines,
  firstSteps,
  isCounted,
  standingOf,
} from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { findingHistoryText } from '../finding-history.ts'
import { findingTexts } from '../finding-text.ts'
import { nameClusterNodes } from '../node-names.ts'
import { severityMarks } from '../screen/marks.ts'
import { standingText } from '../standing.ts'
import type { Summary } from '../summary/summary.ts'
import { glyph, html, prose, section, wideTable, type Markup } from './markup.ts'

const maxFindings = 100
const maxSteps = 20
const maxEvidence = 20
const maxValueLength = 300

/** How findings are shown on a site. */
export interface CardOptions {
  /** The address of the runbook of a finding. */
  readonly runbookOf?: ((finding: Finding) => string) | undefined
  /** Whether the advice is collapsed, so that several findings fit on a screen. Default false. */
  readonly isCollapsed?: boolean
}

export const findingsSection = (report: Report, summary: Summary, options: CardOptions): Markup =>
  section(
    'findings',
    'Findings',
    report.findings.length === 0 ? html`<p>None.</p>` : findingCards(report, summary, options),
  )

/** At most `limit` findings. Notes, consequences and transient findings are collapsed. */
export const findingCards = (
  report: Report,
  { findings, maskNotes }: Summary,
  options: CardOptions,
  limit = maxFindings,
): Markup => {
  const card = (finding: Finding): Markup => findingCard(finding, report, options)
  const shown = [...findings.open, ...findings.waived].slice(0, limit)
  const others = findings.others.slice(0, limit - shown.length)
  const left = report.findings.length - shown.length - others.length
  const collapsed = html`<details id="others">
    <summary>
      ${counted(others.length, 'finding')} that ${agree(others.length, 'does', 'do')} not affect the result
    </summary>
    ${others.map(card)}
  </details>`
  const note = html`<p class="note">
    ${counted(left, 'more finding')} ${agree(left, 'is', 'are')} not shown. To see all of them, use
    <code>-o json</code>.
  </p>`
  const masked = maskNotes.map((text) => html`<p class="note">${prose(text)}</p>`)
  return html`${shown.map(card)}${masked}${others.length > 0 ? collapsed : null}${left > 0 ? note : null}`
}

/** What to do about the state of the cluster, without the steps that a finding has. */
export const stepsSection = ({ cluster, findings }: Report): Markup | null => {
  const shown = new Set(findings.filter(isCounted).flatMap(({ actions }) => actions.map(actionText)))
  const steps = firstSteps(
    cluster.lifecycle.nextSteps.filter((step) => !shown.has(actionText(step))),
    maxSteps,
  )
  return steps.length === 0 ? null : section('steps', 'Next steps', stepList(steps))
}

/** A finding with its advice. One that follows from another has the steps of that cause, because its own would only treat the symptom. */
export const findingCard = (
  finding: Finding,
  report: Report,
  { runbookOf, isCollapsed = false }: CardOptions,
): Markup => {
  const { id, severity, check, key, summary, details, evidence } = finding
  const cause = report.findings.find((one) => one.id === finding.causedBy)
  const { glyph: sign, tone } = severityMarks[severity]
  const standing = standingOf(finding)
  const isOpen = standing === 'counted' || standing === 'advisory'
  const reason =
    standing === 'folded' && cause !== undefined
      ? `Cause: ${cause.summary}`
      : capitalized(standingText(finding, report))
  const history = findingHistoryText(finding, report.run.endedAt)
  return html`<article
    id="finding-${id}"
    class="finding ${isOpen ? tone : ''}"
    data-subject="${check} ${key}"
  >
    <h3>
      <span class="chip ${isOpen ? tone : 'faint'}">${glyph(sign)} ${severity}</span>
      <span>${prose(summary)}</span>
      ${runbookOf === undefined ? html`<span class="id">${check}</span>` : html`<a class="id" href="${runbookOf(cause ?? finding)}">Runbook: ${(cause ?? finding).check}</a>`}
    </h3>
    <p class="excerpt">${prose(details)}</p>
    ${standing === 'counted' ? null : html`<p class="faint">${prose(reason)}</p>`}
    <details ${isOpen && !isCollapsed ? 'open' : null}>
      <summary>What to do <span class="faint">${history}</span></summary>
      ${stepList((cause ?? finding).actions)}
      ${textList(findingTexts({ ...finding, actions: [] }, report).filter(([label]) => label !== 'details'))}
      ${
        evidence.length === 0
          ? null
          : html`<details>
              <summary>Evidence</summary>
              ${evidenceTable(finding, nameClusterNodes(report))}
            </details>`
      }
    </details>
  </article>`
}

/** Optional steps are collapsed. */
export const stepList = (actions: readonly Action[]): Markup => {
  const { main, optional } = Object.groupBy(actions, (one) => (one.optional === true ? 'optional' : 'main'))
  const item = ({ text, command }: Action): Markup =>
    html`<li>
      ${prose(text)}${command === undefined ? null : html`<pre>${commandLines(command).join('\n')}</pre>`}
    </li>`
  return html`${
    main === undefined
      ? null
      : html`<ul class="steps">
          ${main.map(item)}
        </ul>`
  }
  ${
    optional === undefined
      ? null
      : html`<details class="optional">
          <summary>${counted(optional.length, 'optional step')}</summary>
          <ul class="steps">
            ${optional.map(item)}
          </ul>
        </details>`
  }`
}

const textList = (texts: ReturnType<typeof findingTexts>): Markup =>
  html`<dl>
    ${texts.map(
      ([label, text]) =>
        html`<dt>${capitalized(label)}</dt>
          <dd>${prose(text)}</dd>`,
    )}
  </dl>`

const evidenceTable = ({ evidence, check }: Finding, name: NameOf): Markup => {
  const left = evidence.length - maxEvidence
  return wideTable(
    `Evidence of ${check}${left > 0 ? `; ${counted(left, 'more fact')} in the JSON report` : ''}`,
    ['Fact', 'Subject', 'Read through', 'Time', 'Value'],
    evidence.slice(0, maxEvidence).map(({ fact, subject, node, readAt, value }) => {
      const text = clipped(JSON.stringify(value))
      return html`<tr>
        <td>${fact}</td>
        <td>${name(subject)}</td>
        <td>${node === null ? '–' : name(node)}</td>
        <td>${readAt}</td>
        <td class="text"><code>${text}</code></td>
      </tr>`
    }),
  )
}

const clipped = (text: string): string =>
  text.length > maxValueLength ? `${text.slice(0, maxValueLength)}…` : text
