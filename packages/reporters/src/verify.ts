import { agree, counted } from '@restate-preflight/core'
import { durationText, elapsed } from '@restate-preflight/core/host'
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
  const ordered = report.handlers
    .filter(({ result }) => result !== 'not-called')
    .sort((a, b) => ranks[a.result] - ranks[b.result])
  const shown = page.verbose ? ordered : ordered.slice(0, maxShown)
  const left = ordered.length - shown.length
  return joinBlocks([
    [
      ...beside(page, title(page, `${page.style[tone](glyph)} `, report.because), extentOf(report)),
      ...table(page, shown),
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
        calls === null
          ? []
          : `${report.run.since === undefined ? `Revision ${calls.revision}` : calls === after ? 'After' : 'Before'}: ${shareText(calls)}.`,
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

const handlerMarks = {
  worse: 'failed',
  failing: 'failed',
  undecided: 'inconclusive',
  'no-worse': 'passed',
  'not-called': 'inconclusive',
} as const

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

/** A row for each handler, with its error below. Late calls get a column if there are any, and a narrow page loses the rate. */
const table = (page: Page, handlers: readonly Handler[]): Block => {
  const hasLate = handlers.some(({ after }) => (after.late ?? 0) > 0)
  const shown = columns.filter(({ head }) => hasLate || head !== 'late')
  const rows = [
    ['', ...shown.map(({ head }) => head)],
    ...handlers.map(({ service, handler, result, before, after }) => {
      const { glyph, tone } = marks[handlerMarks[result]]
      const sides = before === null || before.calls === 0 ? [after] : [before, after]
      return [
        `${page.style[tone](glyph)} ${service}/${handler}`,
        ...shown.map(({ cell }) => sides.map(cell).join(' → ')),
      ]
    }),
  ]
  const widthOf = (column: number): number => Math.max(...rows.map((row) => visibleWidth(row[column] ?? '')))
  const linesOf = (count: number) =>
    rows.map((row) =>
      `  ${row
        .slice(0, count)
        .map((cell, column) => padEnd(cell, widthOf(column)))
        .join('   ')}`.trimEnd(),
    )
  const full = linesOf(shown.length + 1)
  const [head = '', ...lines] = full.every((line) => visibleWidth(line) <= page.width)
    ? full
    : linesOf(shown.length)
  return handlers.flatMap(({ error, isErrorNew }, index) => [
    ...(index === 0 ? [page.style.faint(head)] : []),
    lines[index] ?? '',
    ...(error === null
      ? []
      : wrap(isErrorNew === true ? `New error: ${error}` : error, textWidth(page) - 6).map(
          (part) => `      ${part}`,
        )),
  ])
}

const columns: readonly { readonly head: string; readonly cell: (calls: Handler['after']) => string }[] = [
  { head: 'failed', cell: ({ calls, failed, errors = failed }) => partText(errors, calls) },
  { head: 'late', cell: ({ calls, late = 0 }) => partText(late, calls) },
  { head: 'usual duration', cell: ({ usualMs }) => (usualMs == null ? '-' : durationText(usualMs)) },
  {
    head: 'calls a minute',
    cell: ({ perMinute = 0 }) => grouped(String(perMinute < 10 ? perMinute : Math.round(perMinute))),
  },
]

/** `35%`, or `3 of 7` where a percentage would hide something. */
const partText = (part: number, calls: number): string => {
  const percent = Math.round((100 * part) / calls)
  const isExact = part === 0 || part === calls || (percent > 0 && percent < 100)
  return calls >= 20 && isExact ? `${percent}%` : grouped(`${part} of ${calls}`)
}

/** `19 of 940 fail, 3 are late, usually 40 ms`. */
const shareText = ({ calls, failed, errors = failed, late = 0, usualMs }: Handler['after']): string =>
  [
    calls === 0 ? 'no calls' : grouped(`${errors} of ${calls} fail`),
    ...(late === 0 ? [] : [grouped(`${late} ${agree(late, 'is', 'are')} late`)]),
    ...(usualMs == null ? [] : [`usually ${durationText(usualMs)}`]),
  ].join(', ')

const grouped = (text: string): string => text.replaceAll(/\B(?=(?:\d{3})+\b)/g, ',')
