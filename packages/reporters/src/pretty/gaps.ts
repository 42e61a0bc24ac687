import type { Report } from '@restate-preflight/engine'
import { agree, counted, type ErrorRecord } from '@restate-preflight/core'
import { capitalized, standingOf } from '@restate-preflight/core/host'
import { wrap } from '../screen/layout.ts'
import { outcomeMarks } from '../screen/marks.ts'
import { stepsBlock, textWidth, title, type Block, type Page } from '../screen/page.ts'
import { distinctErrors, type Summary } from '../summary/summary.ts'
import type { Omission } from '../summary/omissions.ts'

const maxReasons = 3

/** What was left out, and what to do about it. */
export const omissionLines = (page: Page, { text, details = [], steps = [] }: Omission): Block => [
  ...[text, ...details].flatMap((one) => wrap(one, textWidth(page))),
  ...stepsBlock(page, steps),
]

/** Checks that could not run, with the reason. Empty if a finding explains them or the gate fails anyway. */
export const unknownLines = (page: Page, report: Report, { unknown, errors }: Summary): Block => {
  if (errors.length === 0 || report.verdict === 'failing') return []
  const { tone, word } = outcomeMarks.unknown
  const text =
    unknown.length === 0 ? 'Some results are incomplete' : `${counted(unknown.length, 'check')} could not run`
  return [...title(page, `${page.style[tone](word)}  `, text), ...errorLines(page, errors, 6)]
}

/** The number of omitted findings and checks. */
export const hiddenText = ({ verdict }: Report, { findings, unknown, errors }: Summary): string => {
  const unexplained = errors.length
  const gaps = unexplained > 0 && verdict !== 'failing' ? 0 : unknown.length
  const folded = findings.others.filter(({ causedBy }) => causedBy !== null).length
  const transient = findings.others.filter((finding) => standingOf(finding) === 'transient').length
  const sentences: string[] = []
  const notRun = `${counted(gaps, 'check')} could not run`
  const areExplained = gaps > 0 && unexplained === 0
  const problems = Math.max(findings.open.length + findings.waived.length, 1)
  const cause = agree(problems, 'this problem', 'these problems')
  if (areExplained) sentences.push(`Because of ${cause}, ${notRun}`)
  if (folded > 0) {
    const subject = areExplained ? agree(problems, 'it', 'they') : cause
    const verb = agree(problems, 'explains', 'explain')
    sentences.push(`${capitalized(subject)} also ${verb} ${counted(folded, 'more finding')}`)
  }
  if (gaps > 0 && !areExplained) sentences.push(notRun)
  if (transient > 0)
    sentences.push(`${counted(transient, 'finding')} ${agree(transient, 'was', 'were')} gone on the re-check`)
  const hidden = gaps + folded + transient
  return hidden === 0 ? '' : `${sentences.join('. ')} (-v lists ${agree(hidden, 'it', 'them')}).`
}

/** Errors grouped by code, with the steps to fix them. */
export const errorLines = (page: Page, errors: readonly ErrorRecord[], indent: number): Block =>
  distinctErrors(errors)
    .slice(0, page.verbose ? undefined : maxReasons)
    .flatMap(({ message, code, actions = [] }) => [
      ...wrap(`${message} (${code})`, textWidth(page) - indent).map((line) => ' '.repeat(indent) + line),
      ...stepsBlock(page, actions, indent),
    ])
