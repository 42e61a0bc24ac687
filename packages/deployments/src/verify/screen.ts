import { agree, counted } from '@restate-preflight/core'
import { durationText, elapsed, explainMask } from '@restate-preflight/core/host'
import type { CiResult, ReporterOptions } from '@restate-preflight/reporters'
import {
  beside,
  type Block,
  clipped,
  clusterLine,
  joinBlocks,
  mainStepsBlock,
  optionalStepsHint,
  padEnd,
  type Page,
  pageOf,
  printable,
  reasoningTexts,
  textWidth,
  title,
  visibleWidth,
  wrap,
} from '@restate-preflight/reporters/parts'
import type { VerifyReport } from './verify-report.ts'

type Handler = VerifyReport['handlers'][number]

/** The result of `verify` for people: the result, each handler before and after, and what to do. */
export const verifyPretty = (original: VerifyReport, options: ReporterOptions = {}): string => {
  const report = printable(original)
  const page = pageOf(options)
  const full = screenOf(page, report, optionalStepsHint(page, report.nextSteps))
  const isTooLong =
    report.result === 'failed' && !page.verbose && full.trimEnd().split('\n').length > screenLines
  return isTooLong ? screenOf(page, essentialsOf(report), '-v adds handlers and notes') : full
}

/** The result must not scroll out of a small terminal. */
const screenLines = 24

/** Without the handlers that work, the notes, and the ends of long errors. */
const essentialsOf = (report: VerifyReport): VerifyReport => ({
  ...report,
  handlers: report.handlers
    .filter(({ result }) => result !== 'no-worse')
    .map((one) => ({ ...one, error: one.error && clipped(one.error, 120) })),
  notes: [],
})

const screenOf = (page: Page, report: VerifyReport, hint: string): string => {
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
      ...(report.warnings ?? [])
        .flatMap(({ message }) => sentence(`Warning: ${message}`))
        .map(page.style.warning),
      ...[...report.notes, ...explainErrors(report, shown)].flatMap(sentence),
      ...mainStepsBlock(page, report.nextSteps, 2),
    ],
    beside(page, subjectOf(report).flatMap(sentence).map(page.style.faint), hint),
  ])
}

/** The result of `verify` for the CI formats. */
export const verifyForCi = (report: VerifyReport): CiResult => ({
  command: 'verify',
  result: report.result,
  headline: [report.because, extentOf(report)].filter((part) => part !== '').join(', '),
  details: [...subjectOf(report), ...report.notes, ...explainErrors(report, report.handlers)],
  warnings: report.warnings?.map(({ message }) => message),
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

const explainErrors = ({ because, notes }: VerifyReport, shown: readonly Handler[]): readonly string[] =>
  explainMask([because, ...notes, ...shown.map(({ error }) => error)])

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

/** A row for each handler, with its error below. A narrow page loses the last columns. */
const table = (page: Page, handlers: readonly Handler[]): Block => {
  const shown = columns.filter(({ isNeeded }) => isNeeded === undefined || handlers.some(isNeeded))
  const rows = [
    ['', ...shown.map(({ head }) => head)],
    ...handlers.map(({ service, handler, result, before, after }) => {
      const { glyph, tone } = marks[handlerMarks[result]]
      const sides = before === null || before.calls === 0 ? [after] : [before, after]
      return [
        `${page.style[tone](glyph)} ${service}/${handler}`,
        ...shown.map(({ cell }) => cell(sides).join(' → ')),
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
  const layouts = [1, 0, -1].map((extra) => linesOf(shown.length + extra))
  const [head = '', ...lines] =
    layouts.find((all) => all.every((line) => visibleWidth(line) <= page.width)) ?? linesOf(shown.length - 1)
  return handlers.flatMap(({ error, isErrorNew, reasoning }, index) => [
    ...(index === 0 ? [page.style.faint(head)] : []),
    lines[index] ?? '',
    ...[
      ...(error === null ? [] : [isErrorNew === true ? `New error: ${error}` : error]),
      ...(page.verbose ? reasoningTexts(reasoning) : []),
    ].flatMap((text) => wrap(text, textWidth(page) - 6).map((part) => `      ${part}`)),
  ])
}

type Side = Handler['after']

interface Column {
  readonly head: string
  /** The texts for the calls before and after the release. */
  readonly cell: (sides: readonly Side[]) => readonly string[]
  readonly isNeeded?: (handler: Handler) => boolean
}

/** `35%` on both sides, or `3 of 7` on both if a percentage would hide something. */
const parts =
  (partOf: (side: Side) => number): Column['cell'] =>
  (sides) => {
    const percentOf = (side: Side): number => Math.round((100 * partOf(side)) / side.calls)
    const isClear = sides.every(
      (side) => side.calls >= 20 && ([0, side.calls].includes(partOf(side)) || percentOf(side) % 100 > 0),
    )
    return sides.map((side) =>
      isClear ? `${percentOf(side)}%` : grouped(`${partOf(side)} of ${side.calls}`),
    )
  }

const errorsOf = ({ failed, errors = failed }: Side): number => errors

/** A column for one kind of errors. It is needed if that kind has replaced another, so that the sum hides its rise. */
const errorKind = (head: string, partOf: (side: Side) => number): Column => ({
  head,
  cell: parts(partOf),
  isNeeded: ({ result, before, after }) => {
    if (before === null || result === 'no-worse') return false
    const riseOf = (count: typeof partOf): number => count(after) / after.calls - count(before) / before.calls
    return riseOf(partOf) > 2 * Math.max(riseOf(errorsOf), 0)
  },
})

const columns: readonly Column[] = [
  { head: 'failed', cell: parts(errorsOf) },
  errorKind('retried', ({ retried = 0 }) => retried),
  errorKind('refused', ({ refused = 0 }) => refused),
  errorKind('server errors', (side) => errorsOf(side) - (side.retried ?? 0) - (side.refused ?? 0)),
  { head: 'late', cell: parts(({ late = 0 }) => late), isNeeded: ({ after }) => (after.late ?? 0) > 0 },
  {
    head: 'median',
    cell: (sides) => sides.map(({ usualMs }) => (usualMs == null ? '-' : durationText(usualMs))),
  },
  {
    head: 'calls a minute',
    cell: (sides) =>
      sides.map(({ perMinute = 0 }) => grouped(String(perMinute < 10 ? perMinute : Math.round(perMinute)))),
  },
]

/** `19 of 940 fail, 3 are late, usually 40 ms`. */
const shareText = ({ calls, failed, errors = failed, late = 0, usualMs }: Handler['after']): string =>
  [
    calls === 0 ? 'no calls' : grouped(`${errors} of ${calls} fail`),
    ...(late === 0 ? [] : [grouped(`${late} ${agree(late, 'is', 'are')} late`)]),
    ...(usualMs == null ? [] : [`usually ${durationText(usualMs)}`]),
  ].join(', ')

const grouped = (text: string): string => text.replaceAll(/\B(?=(?:\d{3})+\b)/g, ',')
