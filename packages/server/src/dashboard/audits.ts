import { counted } from '@restate-preflight/core'
import { elapsed, instantOf, isCounted } from '@restate-preflight/core/host'
import type { AuditChange, Report, Verdict } from '@restate-preflight/engine'
import { shortAnswerOf } from '@restate-preflight/reporters'
import {
  changeTones,
  decisionWords,
  glyph,
  gradeChips,
  html,
  markOf,
  type Markup,
  printable,
  prose,
  section,
  verdictGlyphs,
  verdictTones,
} from '@restate-preflight/reporters/page'
import type { Audit, AuditPast } from '../audits.ts'
import { withoutEnded } from '../open-problems.ts'
import { runPath } from '../paths.ts'
import { ageMarkup, timeElement, waitMarkup } from './time.ts'

export interface ShownAudit extends Audit {
  /** Null if it has not run, or if the history cannot be read. */
  readonly past: AuditPast | null
}

/** For each audit: the last result, what has changed, the earlier reports, and the next time. `latest` is the last regular check. */
export const auditsSection = (
  cluster: string,
  audits: readonly ShownAudit[],
  latest: Report | null,
): Markup | null =>
  audits.length === 0
    ? null
    : section(
        'audits',
        'Audits',
        audits.map((audit) => auditArticle(cluster, audit, latest)),
      )

const auditArticle = (
  cluster: string,
  { profile, intervalMs, cron, report, dueAt, past }: ShownAudit,
  latest: Report | null,
): Markup =>
  html`<article id="audit-${encodeURIComponent(profile)}" class="audit">
    <header class="parts">
      <h3>${profile}</h3>
      <p class="faint">
        ${cron === undefined ? `every ${elapsed(intervalMs)}` : html`<code>${cron.expression}</code> ${cron.timeZone}`}
      </p>
    </header>
    <dl class="facts">
      <dt>Last result</dt>
      <dd>${report === null ? 'It has not run yet.' : resultOf(cluster, report, latest)}</dd>
      ${
        report === null
          ? null
          : html`<dt>Grades</dt>
              <dd>${gradeChips(report)}</dd>`
      }
      ${
        past?.changes == null
          ? null
          : html`<dt>Changes</dt>
              <dd>${changeList(printable(past.changes))}</dd>`
      }
      <dt>Next run</dt>
      <dd class="parts">
        ${dueAt === null ? 'unknown' : [timeElement(instantOf(dueAt)), waitMarkup(instantOf(dueAt))]}
      </dd>
      ${
        past === null || past.runs.length === 0
          ? null
          : html`<dt>Earlier reports</dt>
              <dd>${earlierReports(cluster, past)}</dd>`
      }
    </dl>
  </article>`

const resultOf = (cluster: string, report: Report, latest: Report | null): Markup =>
  html`<p class="parts">
    ${decisionChip(report.verdict, markOf(report))}
    <a href="${runPath(cluster, report.run.id)}">${prose(printable(shortAnswerOf(report)))}</a>
    <span class="faint"
      >${counted(report.findings.filter(isCounted).length, 'finding')}, ${ageMarkup(report.run.endedAt)}</span
    >
    ${report.gate.passed || latest === null || withoutEnded(report, latest) !== null ? null : html`<strong class="good">A later check shows that this has ended.</strong>`}
  </p>`

const decisionChip = (
  verdict: Verdict,
  mark = { glyph: verdictGlyphs[verdict], tone: verdictTones[verdict] },
): Markup => html`<span class="chip ${mark.tone}">${glyph(mark.glyph)} ${decisionWords[verdict]}</span>`

const changeList = (changes: readonly AuditChange[]): Markup =>
  changes.length === 0
    ? html`None since the previous run.`
    : shortList(
        changes.map(
          ({ kind, text }) =>
            html`<li><strong class="${changeTones[kind]}">${kind}:</strong> ${prose(text)}</li>`,
        ),
        6,
        'more change',
      )

const earlierReports = (cluster: string, { runs }: AuditPast): Markup =>
  shortList(
    runs.map(
      ({ id, at, verdict, findings }) =>
        html`<li class="parts">
          <a href="${runPath(cluster, id)}">${timeElement(instantOf(at))}</a> ${decisionChip(verdict)}
          <span class="faint">${counted(findings, 'finding')}</span>
        </li>`,
    ),
    3,
    'older report',
  )

/** The items after the first `length` are collapsed. */
const shortList = (items: readonly Markup[], length: number, noun: string): Markup =>
  html`<ul>
      ${items.slice(0, length)}
    </ul>
    ${
      items.length <= length
        ? null
        : html`<details>
            <summary>${counted(items.length - length, noun)}</summary>
            <ul>
              ${items.slice(length)}
            </ul>
          </details>`
    }`
