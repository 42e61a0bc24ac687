import { counted, type Finding, type NameOf, severities } from '@restate-preflight/core'
import { capitalized } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { findingHistoryText } from '../finding-history.ts'
import { findingTexts } from '../finding-text.ts'
import { namesIn } from '../node-names.ts'
import { severityMarks } from '../pretty/marks.ts'
import { countedFirst, standingOf, standingText } from '../standing.ts'
import { glyph, html, prose, section, wideTable, type Markup } from './markup.ts'

const maxFindings = 100
const maxEvidence = 20
const maxValue = 300

/** The number of findings by severity, then each finding. Those that count come first. */
export const findingsSection = (report: Report): Markup => {
  const findings = countedFirst(report.findings)
  const left = findings.length - maxFindings
  if (findings.length === 0) return section('findings', 'Findings', html`<p>None.</p>`)
  return section(
    'findings',
    'Findings',
    severityTable(findings),
    findings.slice(0, maxFindings).map((finding) => findingArticle(finding, report)),
    left > 0
      ? html`<p class="note">
          ${counted(left, 'more finding')} are not shown. To see all of them, use <code>-o json</code>.
        </p>`
      : null,
  )
}

const severityTable = (findings: readonly Finding[]): Markup => {
  const rows = severities.toReversed().map((severity) => {
    const own = findings.filter((finding) => finding.severity === severity)
    const counting = own.filter((finding) => standingOf(finding) === 'counted').length
    return { severity, counting, others: own.length - counting }
  })
  const most = Math.max(1, ...rows.map(({ counting, others }) => counting + others))
  return wideTable(
    'Findings by severity. Findings that are waived, transient, informational or caused by another finding do not count.',
    ['Severity', 'Count', 'Not counted', 'Share'],
    rows.map(({ severity, counting, others }) => {
      const { glyph: sign, tone } = severityMarks[severity]
      const width = (count: number) => ((100 * count) / most).toFixed(2)
      return html`<tr class="${counting + others === 0 ? 'faint' : ''}">
        <th scope="row" class="${tone}">${glyph(sign)} ${severity}</th>
        <td>${counting}</td>
        <td>${others}</td>
        <td>
          <span class="bar ${tone}" aria-hidden="true"
            ><svg viewBox="0 0 100 1" preserveAspectRatio="none">
              <rect class="counted" width="${width(counting)}" height="1" />
              <rect class="other" x="${width(counting)}" width="${width(others)}" height="1" /></svg
          ></span>
        </td>
      </tr>`
    }),
  )
}

/** A finding with its history, its texts and its evidence. */
const findingArticle = (finding: Finding, report: Report): Markup => {
  const { severity, check, summary, evidence } = finding
  const { glyph: sign, tone } = severityMarks[severity]
  const counts = standingOf(finding) === 'counted'
  const rows = textList(findingTexts(finding, report))
  const standing = standingText(finding, report)
  const history = findingHistoryText(finding, report.run.endedAt)
  const since = history === '' ? null : html`<p class="faint">${history}</p>`
  return html`<article class="finding ${counts ? tone : ''}">
    <h3>
      <span class="chip ${counts ? tone : 'faint'}">${glyph(sign)} ${severity}</span>
      <span class="id">${check}</span>
    </h3>
    <p class="summary">${prose(summary)}</p>
    ${since}${counts ? rows : html`<p class="faint">Does not count: ${prose(standing)}</p>`}
    ${
      counts && evidence.length === 0
        ? null
        : html`<details>
            <summary>${counts ? 'Evidence' : 'Details'}</summary>
            ${counts ? null : rows} ${evidence.length === 0 ? null : evidenceTable(finding, namesIn(report))}
          </details>`
    }
  </article>`
}

/** A finding in a few lines, so that several fit on a screen. Its advice is collapsed. `checkUrl` is the page of its check. */
export const findingCard = (finding: Finding, report: Report, checkUrl: string): Markup => {
  const { id, severity, check, summary, details, evidence } = finding
  const { glyph: sign, tone } = severityMarks[severity]
  const counts = standingOf(finding) === 'counted'
  const history = findingHistoryText(finding, report.run.endedAt)
  return html`<article id="finding-${id}" class="finding ${counts ? tone : ''}">
    <h3>
      <span class="chip ${counts ? tone : 'faint'}">${glyph(sign)} ${severity}</span>
      <span>${prose(summary)}</span>
      <a class="id" href="${checkUrl}">${check}</a>
    </h3>
    <p class="excerpt">${prose(details)}</p>
    ${counts ? null : html`<p class="faint">Does not count: ${prose(standingText(finding, report))}</p>`}
    <details>
      <summary>What to do <span class="faint">${history}</span></summary>
      ${textList(findingTexts(finding, report).filter(([label]) => label !== 'details'))}
      ${
        evidence.length === 0
          ? null
          : html`<details>
              <summary>Evidence</summary>
              ${evidenceTable(finding, namesIn(report))}
            </details>`
      }
    </details>
  </article>`
}

const textList = (texts: ReturnType<typeof findingTexts>): Markup =>
  html`<dl>
    ${texts.map(
      ([label, text, command = []], index, all) =>
        html`${label === all[index - 1]?.[0] ? null : html`<dt>${capitalized(label)}</dt>`}
          <dd>${prose(text)}${command.length === 0 ? null : html`<pre>${command.join('\n')}</pre>`}</dd>`,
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

const clipped = (text: string): string => (text.length > maxValue ? `${text.slice(0, maxValue)}…` : text)
