import { counted } from '@restate-preflight/core'
import type { CiResult, ReporterOptions } from '@restate-preflight/reporters'
import {
  answerForCi,
  answers,
  type Block,
  hanging,
  joinBlocks,
  pageOf,
  printable,
  stepsBlock,
  textWidth,
  title,
  wrap,
} from '@restate-preflight/reporters/parts'
import type { CanIConfigureReport, SettingProblem } from './configure-report.ts'

/** The length of each list without `-v`. */
const maxShown = 20

/** The answer about a configuration for people: the answer, each problem with its line, what to do, and what to consider. */
export const canIConfigurePretty = (original: CanIConfigureReport, options: ReporterOptions = {}): string => {
  const { answer, because, blockers, accepted, nextSteps, notes } = printable(original)
  const page = pageOf(options)
  const { glyph, word, tone } = answers[answer]
  const indented = (head: string, text: string): Block =>
    hanging(head, wrap(text, textWidth(page) - head.length))
  const some = <T>(all: readonly T[], noun: string, linesOf: (one: T) => Block): Block => {
    const left = page.verbose ? 0 : Math.max(all.length - maxShown, 0)
    const more = left === 0 ? [] : [`  … and ${counted(left, `more ${noun}`)} (use -v to list them)`]
    return [...all.slice(0, all.length - left).flatMap(linesOf), ...more]
  }
  const linesOf = (problem: SettingProblem): Block =>
    problem.reason === because
      ? problem.details.flatMap((detail) => indented('  ', detail))
      : [...indented('  ', sentenceOf(problem)), ...problem.details.flatMap((text) => indented('    ', text))]
  return joinBlocks([
    [
      ...title(page, `${page.style[tone](glyph)} `, `${word}: ${because}.`),
      ...some(blockers, 'problem', linesOf),
      ...some(accepted, 'accepted problem', (problem) => indented('  ', `Accepted: ${sentenceOf(problem)}`)),
      ...stepsBlock(page, nextSteps, 2),
    ],
    some(notes, 'note', (note) => indented('  • ', note)),
  ])
}

/** The answer about a configuration for the CI formats. */
export const canIConfigureForCi = (report: CanIConfigureReport): CiResult =>
  answerForCi(report, [
    ...report.blockers.flatMap((problem) =>
      problem.reason === report.because ? problem.details : [sentenceOf(problem), ...problem.details],
    ),
    ...report.accepted.map((problem) => `Accepted: ${sentenceOf(problem)}`),
    ...report.notes,
  ])

/** Starts with `FILE:LINE:`, which editors and terminals turn into a link. */
const sentenceOf = ({ key, file, line, reason }: SettingProblem): string => {
  if (file !== null) return `${file}${line === null ? '' : `:${line}`}: ${reason}.`
  return key === null ? `Also, ${reason}.` : `${reason}.`
}
