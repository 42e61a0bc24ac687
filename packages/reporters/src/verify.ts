import { counted } from '@restate-preflight/core'
import { elapsed } from '@restate-preflight/core/host'
import type { VerifyReport } from '@restate-preflight/engine'
import type { CiResult } from './ci.ts'
import { clusterLine } from './cluster-line.ts'
import { padEnd, visibleWidth, wrap } from './pretty/layout.ts'
import {
  beside,
  type Block,
  joinBlocks,
  type Page,
  pageOf,
  stepsBlock,
  textWidth,
  title,
} from './pretty/page.ts'
import { printable } from './pretty/printable.ts'
import type { ReporterOptions } from './reporter.ts'

type Handler = VerifyReport['handlers'][number]

/** The result of `verify` for people: the result, each handler before and after, and what to do. */
export const verifyPretty = (original: VerifyReport, options: ReporterOptions = {}): string => {
  const report = printable(original)
  const page = pageOf(options)
  const { glyph, tone } = marks[report.result]
  const sentence = (text: string): Block => wrap(text, textWidth(page) - 2).map((line) => `  ${line}`)
  const ordered = report.handlers.toSorted((a, b) => ranks[a.result] - ranks[b.result])
  const shown = page.verbose ? ordered : ordered.slice(0, maxShown)
  const left = ordered.length - shown.length
  return joinBlocks([
    [
      ...beside(page, title(page, `${page.style[tone](glyph)} `, report.because), extentOf(report)),
      ...[...Map.groupBy(shown, ({ service }) => service).values()].flatMap((own) => table(page, own, shown)),
      ...(left === 0 ? [] : sentence(`… and ${counted(left, 'more handler')} (use -v to list them)`)),
      ...report.notes.flatMap(sentence),
      ...stepsBlock(page, report.nextSteps, 2),
    ],
    subjectOf(report).flatMap(sentence).map(page.style.faint),
  ])
}

/** The result of `verify` for the CI formats. */
export const verifyForCi = (report: VerifyReport): CiResult => ({
  command: 'verify',
  result: report.result,
  headline: [report.because, extentOf(report)].filter((part) => part !== '').join(', '),
  details: [...subjectOf(report), ...report.notes],
  cases: report.handlers.map(({ service, handler, result, before, after, error }) => ({
    service,
    handler,
    result: caseResults[result],
    message: [
      ...[after, before].flatMap((calls) =>
        calls === null ? [] : `Revision ${calls.revision}: ${shareText(calls)}.`,
      ),
      ...(error === null ? [] : [error]),
    ].join(' '),
  })),
  nextSteps: report.nextSteps,
  startedAt: report.run.startedAt,
  durationMs: report.run.durationMs,
})

/** The number of handlers without `-v`. */
const maxShown = 12

const marks = {
  passed: { glyph: '✓', tone: 'good' },
  failed: { glyph: '✗', tone: 'bad' },
  inconclusive: { glyph: '?', tone: 'warning' },
} as const

const ranks = { worse: 0, failing: 1, undecided: 2, 'no-worse': 3, 'not-called': 4 } as const

const caseResults = {
  worse: 'failed',
  failing: 'failed',
  undecided: 'skipped',
  'no-worse': 'passed',
  'not-called': 'skipped',
} as const

const extentOf = ({ deployment, run, calls }: VerifyReport): string =>
  deployment === null ? '' : `after ${elapsed(run.durationMs)} and ${grouped(counted(calls, 'call'))}`

const subjectOf = (report: VerifyReport): readonly string[] => {
  const { deployment, run } = report
  if (deployment === null) return clusterLine(report)
  const ageMs = Date.parse(run.startedAt) + run.durationMs - Date.parse(deployment.createdAt)
  return [
    `Deployment: ${deployment.id} · ${deployment.address} · registered ${elapsed(ageMs)} ago`,
    ...clusterLine(report),
  ]
}

/** The handlers of one service. The columns are as wide as `all` needs. An error follows its row if it does not fit next to it. */
const table = (page: Page, handlers: readonly Handler[], all: readonly Handler[]): Block => {
  const headOf = ({ before, after }: Handler) => [
    '',
    before === null ? '' : `revision ${before.revision}`,
    `revision ${after.revision}`,
  ]
  const cellsOf = ({ service, handler, before, after }: Handler) => [
    `${service}/${handler}`,
    before === null ? '' : shareText(before),
    shareText(after),
  ]
  const rows = all.flatMap((one) => [headOf(one), cellsOf(one)])
  const widths = [0, 1, 2].map((column) => Math.max(...rows.map((row) => visibleWidth(row[column] ?? ''))))
  const lineOf = (cells: readonly string[]): string =>
    `  ${cells.flatMap((cell, column) => (widths[column] === 0 ? [] : padEnd(cell, widths[column] ?? 0))).join('   ')}`
  return [
    ...handlers.slice(0, 1).map((one) => page.style.faint(lineOf(headOf(one)).trimEnd())),
    ...handlers.flatMap((one) => {
      const line = lineOf(cellsOf(one))
      if (one.error === null) return line.trimEnd()
      return visibleWidth(`${line}   ${one.error}`) <= page.width
        ? `${line}   ${one.error}`
        : [line.trimEnd(), ...wrap(one.error, textWidth(page) - 4).map((part) => `    ${part}`)]
    }),
  ]
}

/** `2% of 940 fail`, or `31 of 31 fail` where a percentage would hide something. */
const shareText = ({ calls, failed }: Handler['after']): string => {
  if (calls === 0) return 'no calls'
  const percent = Math.round((100 * failed) / calls)
  return grouped(`${calls > 100 && percent > 0 && percent < 100 ? `${percent}%` : failed} of ${calls} fail`)
}

const grouped = (text: string): string => text.replaceAll(/\B(?=(?:\d{3})+\b)/g, ',')
