import { percent } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { trafficBlock } from '../calls.ts'
import { gradeText } from '../phrases.ts'
import type { Reporter, ReporterOptions } from '../reporter.ts'
import { nameOmissions } from '../summary/omissions.ts'
import { gradeScale } from '../summary/plugin-lines.ts'
import { summarize, type Summary } from '../summary/summary.ts'
import { changeLines } from './changes.ts'
import { checkBlocks } from './checks.ts'
import { findingBlocks, noteLines } from './findings.ts'
import { hiddenText, omissionLines, unknownLines } from './gaps.ts'
import { headerLines } from './header.ts'
import { hanging, wrap, wrapParts } from '../screen/layout.ts'
import {
  beside,
  joinBlocks,
  optionalStepsHint,
  pageOf,
  stepsBlock,
  textWidth,
  type Block,
  type Page,
} from '../screen/page.ts'
import { pluginLines } from './plugins.ts'
import { printable } from '../printable.ts'
import { reviewLines } from './review.ts'
import { waiverNotes } from './waivers.ts'
import { isStepRule } from '../summary/step-rule.ts'

/** A report for people: whether the cluster works, the grade of each plugin, what to do, and the result. `verbose` adds details. */
export const pretty: Reporter = (original, options = {}) => {
  const report = printable(original)
  const page = pageOf(options)
  const isBrief = options.problemsOnly === true
  const summary = summarize(report, options)
  const problems = [
    ...findingBlocks(page, report, summary, isBrief),
    reviewLines(page, report),
    unknownLines(page, report, summary),
  ].filter((block) => block.length > 0)
  const { impact, lifecycle } = report.cluster
  const isHealthy = problems.length === 0 && report.verdict === 'ok' && impact.problem === null
  const omissions = summary.omissions.map((omission) => omissionLines(page, omission))
  if (isHealthy && isBrief && !page.verbose && nameOmissions(report).length === 0)
    return joinBlocks([
      openingLines(page, report, { ...summary, effect: '' }),
      ...omissions,
      waiverNotes(page, report),
    ])
  const hidden = page.verbose ? '' : hiddenText(report, summary)
  return joinBlocks([
    openingLines(page, report, summary),
    pluginLines(page, summary),
    ...problems,
    summary.maskNotes.flatMap((note) => wrap(note, textWidth(page))).map(page.style.faint),
    // Notes would distract from what has failed.
    isBrief || report.verdict === 'failing' ? [] : noteLines(page, summary),
    hidden === '' ? [] : wrap(hidden, textWidth(page)),
    problems.length === 0 && impact.problem !== null ? stepsBlock(page, lifecycle.nextSteps) : [],
    isBrief ? [] : changeLines(page, report),
    ...omissions,
    waiverNotes(page, report),
    page.verbose ? trafficBlock(page, report.cluster.services?.traffic) : [],
    ...checkBlocks(page, report),
    page.verbose ? gateLines(page, report) : [],
    options.withoutResult === true ? [] : resultLines(page, report, summary, options),
  ])
}

/** The answer, the impact on callers, and on lines of their own what the run does not cover. */
const openingLines = (page: Page, report: Report, { mark, answer, effect, caveats }: Summary): Block => [
  ...headerLines(page, report, mark, answer, effect),
  ...caveats.flatMap((text) => wrap(text, textWidth(page) - 2).map((line) => `  ${line}`)),
]

/** The scale of grades, and the rules of the gate. */
const gateLines = (page: Page, { verdict, grade, coverage, gate }: Report): Block =>
  [
    `${verdict}, ${gradeText(grade)}, coverage ${percent(coverage)}%`,
    gradeScale,
    ...gate.reasons.map((reason) => reason.text),
  ].flatMap((text) => hanging('• ', wrap(text, page.width - 2)))

const resultLines = (
  page: Page,
  report: Report,
  { result }: Summary,
  { program }: ReporterOptions,
): Block => {
  const { gate, findings } = report
  const parts = result.text.split(' · ')
  // Once the program runs, the exit code is its own.
  if (program !== undefined && gate.passed) parts.splice(-1, 1, `running ${printable(program)}`)
  if (program !== undefined && !gate.passed) parts.push(`${printable(program)} was not run`)
  const paint = page.style[result.tone]
  const [first = '', ...others] = wrapParts(parts, textWidth(page))
  const hint = optionalStepsHint(
    page,
    findings.flatMap(({ actions }) => actions),
  )
  return [
    ...wayPastRules(page, report),
    ...beside(page, [first.replace(/^\w+/u, (word) => page.style.strong(paint(word))), ...others], hint),
  ]
}

/** Neither a waiver nor `--fail-on` overrides a check that refuses the deployment or the restart. */
const wayPastRules = (page: Page, { gate }: Report): Block => {
  const broken = gate.rules.filter(({ held }) => !held).map(({ name }) => name)
  if (!isStepRule(broken.join())) return []
  const refusing = gate.reasons.flatMap(({ rule, checks }) => (isStepRule(rule) ? checks : []))
  return stepsBlock(page, [{ text: `To go ahead anyway, add \`--skip ${refusing.join()}\`.` }])
}
