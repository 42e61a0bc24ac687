import { agree, counted } from '@restate-preflight/core'
import type { AllClustersReport, AllClustersStatus, Report, StatusReport } from '@restate-preflight/engine'
import { standingOf } from '@restate-preflight/core/host'
import { answerOf } from '../summary/headline.ts'
import type { ReporterOptions } from '../reporter.ts'
import { shownVerdict } from '../summary/result.ts'
import { markOf } from '../summary/summary.ts'
import { isUntroubled, statusMark } from './failures.ts'
import { sizeOf } from './header.ts'
import { hanging, padEnd, visibleWidth, wrap } from './layout.ts'
import { beside, joinBlocks, pageOf, textWidth, type Block, type ScreenMark, type Page } from './page.ts'
import { pretty } from './pretty.ts'
import { printable } from './printable.ts'
import { statusPretty } from './status.ts'

/** A line for each cluster, worst first, and the reports of those with problems. `verbose` shows all reports. */
export const allPretty = ({ reports }: AllClustersReport, options: ReporterOptions = {}): string =>
  screenOf(
    printable(reports).map((report) => ({
      report,
      mark: markOf(report),
      grade: report.grade.letter ?? '–',
      text: shortAnswerOf(report),
      hasProblem: needsAttention(report),
      details: pretty(report, options),
    })),
    options,
  )

/** `3 clusters, 1 needs attention · exit 1` */
export const allResultText = ({ reports, exitCode }: AllClustersReport): string =>
  `${counted(reports.length, 'cluster')}, ${attentionText(reports.filter(needsAttention).length)} · exit ${exitCode}`

const needsAttention = (report: Report): boolean => shownVerdict(report) !== 'ok'

/** What does not work, or the worst finding. */
export const shortAnswerOf = (report: Report): string =>
  report.cluster.impact.problem ??
  report.findings.find((finding) => standingOf(finding) === 'counted')?.summary ??
  answerOf(report)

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
  readonly details: string
}

const screenOf = (rows: readonly Row[], options: ReporterOptions): string => {
  const page = pageOf(options)
  const problems = rows.filter(({ hasProblem }) => hasProblem)
  const nameWidth = Math.max(...rows.map(({ report }) => visibleWidth(nameOf(report))))
  return joinBlocks([
    [page.style.strong(`${counted(rows.length, 'cluster')}, ${attentionText(problems.length)}`)],
    (options.problemsOnly === true ? problems : rows).flatMap((row) => rowLines(page, row, nameWidth)),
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
