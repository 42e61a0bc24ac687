import { counted } from '@restate-preflight/core'
import { handlerKey } from '@restate-preflight/core/host'
import type { CiResult, ReporterOptions } from '@restate-preflight/reporters'
import {
  type Block,
  clusterLine,
  joinBlocks,
  pageOf,
  printable,
  stepsBlock,
  textWidth,
  title,
  wrap,
} from '@restate-preflight/reporters/parts'
import type { ReplayGroup, ReplayReport } from './replay-report.ts'

/** The number of groups without `-v`. */
const maxShown = 10

/** The result of `replay` for people: how many calls cannot continue, why, and what to do. `-v` adds the calls that fit, and all IDs. */
export const replayPretty = (original: ReplayReport, options: ReporterOptions = {}): string => {
  const report = printable(original)
  const page = pageOf(options)
  const { glyph, tone } = verdicts[report.verdict]
  const lines = (text: string, indent = 2): Block =>
    wrap(text, textWidth(page) - indent).map((line) => `${' '.repeat(indent)}${line}`)
  const groups = page.verbose ? report.groups : report.groups.filter(({ verdict }) => verdict !== 'fits')
  const shown = page.verbose ? groups : groups.slice(0, maxShown)
  const left = groups.length - shown.length
  return joinBlocks([
    [
      ...title(page, `${page.style[tone](glyph)} `, `${headlineOf(report)}.`),
      ...errorOf(report).flatMap((text) => lines(text)),
      ...shown.flatMap((group) => [
        ...lines(`${handlerKey(group)}, ${groupText(group)}`),
        ...(page.verbose ? lines(group.calls.join(' '), 4).map(page.style.faint) : []),
      ]),
      ...(left === 0 ? [] : lines(`… and ${counted(left, 'more group')} (use -v to list them)`)),
      ...report.notes.flatMap((note) => lines(note)),
      ...stepsBlock(page, report.nextSteps, 2),
    ],
    clusterLine(report)
      .flatMap((text) => lines(text))
      .map(page.style.faint),
  ])
}

/** The result of `replay` for the CI formats, with a case for each handler. */
export const replayForCi = (report: ReplayReport): CiResult => ({
  command: 'replay',
  result: verdicts[report.verdict].result,
  headline: headlineOf(report),
  details: [...errorOf(report), ...report.notes, ...clusterLine(report)],
  cases: [...Map.groupBy(report.groups, handlerKey).values()].flatMap((groups) =>
    // The first group of a handler is its worst.
    groups.slice(0, 1).map(({ service, handler, verdict }) => ({
      service,
      handler,
      result: verdicts[verdict].ofCase,
      message: groups.slice(0, maxShown).map(groupText).join(' '),
    })),
  ),
  nextSteps: report.nextSteps,
  startedAt: report.run.startedAt,
  durationMs: report.run.durationMs,
})

const verdicts = {
  fits: { glyph: '✓', tone: 'good', result: 'passed', ofCase: 'passed' },
  'does-not-fit': { glyph: '✗', tone: 'bad', result: 'failed', ofCase: 'failed' },
  unknown: { glyph: '?', tone: 'warning', result: 'inconclusive', ofCase: 'skipped' },
} as const

const headlineOf = ({ because, calls, noStepExecuted }: ReplayReport): string => {
  if (noStepExecuted === false) return `${because}. A step may have been executed`
  return calls.fit + calls.doNotFit === 0 || noStepExecuted === null
    ? because
    : `${because}. No step was executed`
}

const errorOf = ({ error }: ReplayReport): readonly string[] =>
  error === null ? [] : [`${error.code}: ${error.message}`]

const groupText = ({ calls, verdict, reason }: ReplayGroup): string =>
  `${counted(calls.length, 'call')}${verdict === 'unknown' ? ', unknown' : ''}: ${reason ?? 'can continue'}.`
