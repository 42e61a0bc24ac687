import { agree, counted } from '@restate-preflight/core'
import type { AllClustersReport, AllClustersStatus, Report, StatusReport } from '@restate-preflight/engine'
import { isHiddenByWaiver } from '@restate-preflight/core/host'
import { shortAnswerOf } from '../summary/headline.ts'
import { nameGaps, nameOmissions } from '../summary/omissions.ts'
import type { ReporterOptions } from '../reporter.ts'
import { shownVerdict } from '../summary/result.ts'
import { markOf } from '../summary/summary.ts'
import { isUntroubled, statusMark } from './failures.ts'
import { sizeOf } from './header.ts'
import { hanging, padEnd, visibleWidth, wrap } from '../screen/layout.ts'
import {
  beside,
  joinBlocks,
  pageOf,
  textWidth,
  type Block,
  type ScreenMark,
  type Page,
} from '../screen/page.ts'
import { pretty } from './pretty.ts'
import { printable } from '../printable.ts'
import { statusPretty } from './status.ts'

/** A line for each cluster, worst first, and the reports of those with problems. `verbose` shows all reports. */
export const allPretty = ({ reports }: AllClustersReport, options: ReporterOptions = {}): string =>
  screenOf(
    printable(reports).map((report) => buildRow(report, options)),
    options,
  )

const buildRow = (report: Report, options: ReporterOptions): Row => {
  const gaps = [...nameGaps(report), ...nameOmissions(report)]
  return {
    report,
    mark: markOf(report),
    grade: report.grade.letter ?? '–',
    text: [...new Set([shortAnswerOf(report), ...gaps])].join(' · '),
    hasProblem: needsAttention(report),
    hasGaps: gaps.length > 0,
    details: pretty(report, options),
  }
}

/** `3 clusters, 1 needs attention · exit 1` */
export const allResultText = ({ reports, exitCode }: AllClustersReport): string =>
  `${counted(reports.length, 'cluster')}, ${attentionText(reports.filter(needsAttention).length)} · exit ${exitCode}`

/** A waived finding keeps its mark, but the team has already dealt with it. */
const needsAttention = (report: Report): boolean =>
  shownVerdict({ ...report, findings: report.findings.filter((one) => !isHiddenByWaiver(one)) }) !== 'ok'

/** The same with the state of each cluster. With `problemsOnly`, the text is empty if all clusters are serving. */
export const allStatusPretty = ({ reports }: AllClustersStatus, options: ReporterOptions = {}): string => {
  const rows = printable(reports).map((report): Row => {
    const { lifecycle, impact } = report.cluster
    const problem = impact.problem ?? report.failures?.[0]?.summary
    return {
      report,
      mark: statusMark(report),
      text: [lifecycle.state, ...(problem === undefined ? [] : [problem])].join(' · '),
      hasProblem: !isUntroubled(report) || report.run.aborted,
      details: statusPretty(report, options),
    }
  })
  return options.problemsOnly === true && !rows.some(({ hasProblem }) => hasProblem)
    ? ''
    : screenOf(rows, options)
}

interface Row {
  readonly report: StatusReport
  readonly mark: Pick<ScreenMark, 'glyph' | 'tone'>
  /** Missing for a status. */
  readonly grade?: string
  readonly text: string
  readonly hasProblem: boolean
  /** Whether the text names something that the run has not seen. */
  readonly hasGaps?: boolean
  readonly details: string
}

const screenOf = (rows: readonly Row[], options: ReporterOptions): string => {
  const page = pageOf(options)
  const problems = rows.filter(({ hasProblem }) => hasProblem)
  const shown = rows.filter(
    ({ hasProblem, hasGaps }) => options.problemsOnly !== true || hasProblem || hasGaps,
  )
  const nameWidth = Math.max(...rows.map(({ report }) => visibleWidth(nameOf(report))))
  return joinBlocks([
    [page.style.strong(`${counted(rows.length, 'cluster')}, ${attentionText(problems.length)}`)],
    shown.flatMap((row) => rowLines(page, row, nameWidth)),
    ...(page.verbose ? rows : problems).flatMap(({ report, details }) => [
      [ruleOf(page, nameOf(report))],
      [details.trimEnd()].filter((text) => text !== ''),
    ]),
  ])
}

const attentionText = (problems: number): string => {
  if (problems === 0) return 'no problems'
  return agree(problems, '1 needs attention', `${problems} need attention`)
}

const nameOf = ({ run }: StatusReport): string => run.cluster ?? ''

const rowLines = (page: Page, { report, mark, grade, text }: Row, nameWidth: number): Block => {
  const letter = grade === undefined ? '' : `${page.style[mark.tone](grade)}  `
  const head = `${page.style[mark.tone](mark.glyph)} ${page.style.strong(padEnd(nameOf(report), nameWidth))}  ${letter}`
  const lines = hanging(head, wrap(text, textWidth(page) - visibleWidth(head)))
  const withSize = beside(page, lines, sizeOf(report.cluster))
  // The size is not worth a line of its own.
  return withSize.length > lines.length ? lines : withSize
}

/** Separates the reports, which contain empty lines themselves. */
const ruleOf = (page: Page, name: string): string =>
  page.style.faint(`── ${name} `.padEnd(textWidth(page), '─'))
