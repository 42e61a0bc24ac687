import { isCounted, isCustomCheck, percent } from '@restate-preflight/core/host'
import type { Report, Scope } from '@restate-preflight/engine'
import { trafficBlock } from '../calls.ts'
import { headlineOf, caveatsOf } from '../summary/headline.ts'
import { clusterTitle, gradeText, verdictGlyphs, verdictTones } from '../phrases.ts'
import { gradeScale, stoppingChecks, uncheckedPlugins } from '../summary/plugin-lines.ts'
import type { Reporter, ReporterOptions } from '../reporter.ts'
import { gradedResultText, resultText, shownVerdict } from '../summary/result.ts'
import { findOmissions } from '../summary/omissions.ts'
import { changeLines } from './changes.ts'
import { checkBlocks } from './checks.ts'
import { findingBlocks, noteLines } from './findings.ts'
import { hiddenText, omissionLines, outOfReachLines, unknownLines } from './gaps.ts'
import { headerLines } from './header.ts'
import { hanging, wrap, wrapParts } from './layout.ts'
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
import { customCheckLines, pluginLines } from './plugins.ts'
import { printable } from './printable.ts'
import { reviewLines } from './review.ts'
import { waiverNotes } from './waivers.ts'

/** A report for people: whether the cluster works, the grade of each plugin, what to do, and the result. `verbose` adds details. */
export const pretty: Reporter = (original, options = {}) => {
  const report = printable(original)
  const page = pageOf(options)
  const isBrief = options.problemsOnly === true
  const problems = [
    ...findingBlocks(page, report, isBrief),
    reviewLines(page, report),
    unknownLines(page, report),
  ].filter((block) => block.length > 0)
  const { impact, lifecycle } = report.cluster
  const isHealthy = problems.length === 0 && report.verdict === 'ok' && impact.problem === null
  const omissions = findOmissions(report)
  const isQuiet = isHealthy && isBrief && omissions.length === 0
  const hidden = page.verbose || isQuiet ? '' : hiddenText(report)
  return joinBlocks([
    isQuiet
      ? headerLines(page, report, markOf(report), answerFor(report), '')
      : openingLines(page, report, isBrief),
    isBrief ? [] : pluginLines(page, report),
    ...problems,
    // Notes would distract from what has failed.
    isBrief || report.verdict === 'failing' ? [] : noteLines(page, report),
    hidden === '' ? [] : wrap(hidden, textWidth(page)),
    outOfReachLines(page, report),
    problems.length === 0 && impact.problem !== null ? stepsBlock(page, lifecycle.nextSteps) : [],
    isBrief ? [] : changeLines(page, report),
    isQuiet ? [] : customCheckLines(page, report),
    ...omissions.map((omission) => omissionLines(page, omission)),
    waiverNotes(page, report),
    page.verbose ? trafficBlock(page, report.cluster.services?.traffic) : [],
    ...checkBlocks(page, report),
    page.verbose ? gateLines(page, report) : [],
    (isQuiet && !page.verbose) || options.withoutResult === true ? [] : resultLines(page, report, options),
  ])
}

/** The answer, the impact on callers, and on lines of their own what the run does not cover. */
const openingLines = (page: Page, original: Report, isBrief: boolean): Block => {
  // Custom checks have their own block.
  const { customChecks: _, ...report } = original
  const effect = headlineOf(report).effect.replace(caveatsOf(report), '').trim()
  const caveats = caveatsOf(isBrief ? report : { ...report, scope: withoutListedGaps(report) })
  const below = [caveats, ...(report.cluster.services?.notes ?? [])].filter((text) => text !== '')
  return [
    ...headerLines(page, report, markOf(report), answerFor(report), effect),
    ...below.flatMap((text) => wrap(text, textWidth(page) - 2).map((line) => `  ${line}`)),
  ]
}

/** The scope without the gaps that the lines of the plugins show. */
const withoutListedGaps = (report: Report): Scope | undefined => {
  if (report.scope === undefined) return undefined
  const unchecked = uncheckedPlugins(report)
  const unlisted = <Part extends Scope[keyof Scope]>(part: Part, plugin: string) => {
    const listed = unchecked.find(({ names }) => names.includes(plugin))?.reason
    const isListed = part.status === 'not-examined' && (listed === 'not selected' || listed === part.reason)
    return isListed ? ({ status: 'examined' } as const) : part
  }
  const { nodes, calls, services } = report.scope
  return {
    nodes: unlisted(nodes, 'health'),
    calls: unlisted(calls, 'health'),
    services: unlisted(services, 'services'),
  }
}

/** If only custom checks stop the gate, an outage or a finding that does not count must not get the blame. */
const answerFor = (report: Report): string => {
  const stopping = stoppingChecks(report)
  const named = report.cluster.impact.problem === null ? report.findings.find(isCounted) : undefined
  const isOfRules = stopping.length > 0 && stopping.every(isCustomCheck) && report.verdict === 'failing'
  return isOfRules && !stopping.includes(named?.check ?? '')
    ? `${clusterTitle(report)}: a custom check stops the gate`
    : headlineOf(report).answer
}

/** The scale of grades, and the rules of the gate. */
const gateLines = (page: Page, { grade, coverage, gate }: Report): Block =>
  [
    `${gradeText(grade)}, coverage ${percent(coverage)}%`,
    gradeScale,
    ...gate.reasons.map((reason) => reason.text),
  ].flatMap((text) => hanging('• ', wrap(text, page.width - 2)))

const resultLines = (page: Page, report: Report, { problemsOnly, program }: ReporterOptions): Block => {
  const { gate, findings, verdict } = report
  const parts = (problemsOnly === true ? resultText(report) : gradedResultText(report)).split(' · ')
  // Once the program runs, the exit code is its own.
  if (program !== undefined && gate.passed) parts.splice(-1, 1, `running ${printable(program)}`)
  if (program !== undefined && !gate.passed) parts.push(`${printable(program)} was not run`)
  const paint = page.style[gate.passed ? 'good' : verdictTones[verdict]]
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

/** Neither a waiver nor `--fail-on` overrides a check that refuses the deployment. */
const wayPastRules = (page: Page, { gate }: Report): Block => {
  const broken = gate.rules.filter(({ held }) => !held).map(({ name }) => name)
  if (broken.join() !== 'deployment-allowed') return []
  const refusing = gate.reasons.flatMap(({ rule, checks }) => (rule === 'deployment-allowed' ? checks : []))
  return stepsBlock(page, [{ text: `To deploy anyway, add \`--skip ${refusing.join()}\`.` }])
}

/** The symbol of a verdict. */
export const markOf = (report: Report): Pick<ScreenMark, 'glyph' | 'tone'> => {
  const shown = shownVerdict(report)
  return { glyph: verdictGlyphs[shown], tone: verdictTones[shown] }
}
