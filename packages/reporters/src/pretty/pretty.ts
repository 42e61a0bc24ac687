import { counted } from '@restate-preflight/core'
import { percent } from '@restate-preflight/core/host'
import type { Report, Verdict } from '@restate-preflight/engine'
import { trafficBlock } from '../calls.ts'
import { headlineOf, caveatsOf } from '../headline.ts'
import { gradeText, shownVerdict } from '../phrases.ts'
import type { Reporter } from '../reporter.ts'
import { resultText } from '../result.ts'
import { checkLines } from './checks.ts'
import { findingBlocks } from './findings.ts'
import { hiddenText, outOfReachLines, unknownLines } from './gaps.ts'
import { headerLines } from './header.ts'
import { hanging, wrap } from './layout.ts'
import {
  beside,
  joinBlocks,
  optionalStepsHint,
  pageOf,
  stepsBlock,
  textWidth,
  type Block,
  type ScreenMark,
  type Page,
} from './page.ts'
import { printable } from './printable.ts'
import { reviewLines } from './review.ts'
import { waiverNotes } from './waivers.ts'

/** A report for people: whether the cluster works, the impact on callers, and what to do. `verbose` adds details. */
export const pretty: Reporter = (original, options = {}) => {
  const report = printable(original)
  const page = pageOf(options)
  const { answer } = headlineOf(report)
  const problems = [
    ...findingBlocks(page, report, options.problemsOnly === true),
    reviewLines(page, report),
    unknownLines(page, report),
  ].filter((block) => block.length > 0)
  const { impact, lifecycle } = report.cluster
  const isHealthy = problems.length === 0 && report.verdict === 'ok' && impact.problem === null
  const passed = counted(report.checks.filter(({ outcome }) => outcome === 'pass').length, 'check')
  const hidden = page.verbose ? '' : hiddenText(report)
  const below = isHealthy ? `${impact.effect} ${passed} passed. ${hidden}`.trim() : impact.effect
  const isQuiet = isHealthy && options.problemsOnly === true
  return joinBlocks([
    [
      ...headerLines(page, report, markOf(report), answer, isQuiet ? '' : below),
      ...(isQuiet ? [] : scopeLines(page, report)),
    ],
    ...problems,
    isHealthy || hidden === '' ? [] : wrap(hidden, textWidth(page)),
    outOfReachLines(page, report),
    problems.length === 0 && impact.problem !== null ? stepsBlock(page, lifecycle.nextSteps) : [],
    waiverNotes(page, report),
    page.verbose ? trafficBlock(page, report.cluster.services?.traffic) : [],
    checkLines(page, report),
    page.verbose ? gateLines(page, report) : [],
    isHealthy && !page.verbose
      ? []
      : beside(
          page,
          wrap(resultText(report), page.width),
          optionalStepsHint(
            page,
            report.findings.flatMap(({ actions }) => actions),
          ),
        ),
  ])
}

const scopeLines = (page: Page, report: Report): Block =>
  [caveatsOf(report), ...(report.cluster.services?.notes ?? [])]
    .filter((text) => text !== '')
    .flatMap((text) => wrap(text, textWidth(page) - 2).map((line) => `  ${line}`))

/** The result of the gate, and its rules. */
const gateLines = (page: Page, { grade, coverage, gate }: Report): Block =>
  [
    `${gradeText(grade)}, coverage ${percent(coverage)}%`,
    ...gate.reasons.map((reason) => reason.text),
  ].flatMap((text) => hanging('• ', wrap(text, page.width - 2)))

/** The symbol of a verdict. */
export const markOf = (report: Report): Pick<ScreenMark, 'glyph' | 'tone'> => marks[shownVerdict(report)]

const marks: Readonly<Record<Verdict, Pick<ScreenMark, 'glyph' | 'tone'>>> = {
  ok: { glyph: '✓', tone: 'good' },
  degraded: { glyph: '▲', tone: 'warning' },
  failing: { glyph: '✗', tone: 'bad' },
  inconclusive: { glyph: '?', tone: 'warning' },
}
