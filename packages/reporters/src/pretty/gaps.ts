import { isIncomplete, type Report } from '@restate-preflight/engine'
import { agree, counted, type ErrorRecord, isOutOfReach, nodeName } from '@restate-preflight/core'
import { standingOf } from '@restate-preflight/core/host'
import { listed, wrap } from './layout.ts'
import { outcomeMarks } from './marks.ts'
import { commandBlock, stepsBlock, textWidth, title, type Block, type Page } from './page.ts'
import { unknownChecks } from '../summary/plugin-lines.ts'
import type { Omission } from '../summary/omissions.ts'

const maxReasons = 3

/** What was left out, and the configuration that changes this. */
export const omissionLines = (page: Page, { text, setting }: Omission): Block => {
  const lines = wrap(text, textWidth(page))
  if (setting === undefined) return lines
  return [...lines, ...stepsBlock(page, [{ text: setting.advice }]), ...commandBlock(page, setting.lines, 2)]
}

/** Checks that could not run, with the reason. Empty if a finding explains them or the gate fails anyway. */
export const unknownLines = (page: Page, report: Report): Block => {
  const errors = unexplainedIn(report)
  if (errors.length === 0 || report.verdict === 'failing') return []
  const { tone, word } = outcomeMarks.unknown
  const text = `${counted(report.checks.filter(isIncomplete).length, 'check')} could not run`
  return [...title(page, `${page.style[tone](word)}  `, text), ...errorLines(page, errors, 6)]
}

/** Nodes that are alive but that this machine cannot reach, and the number of checks that do not cover them. */
export const outOfReachLines = (page: Page, { checks, cluster }: Report): Block => {
  const away = cluster.nodes.filter(({ error }) => error !== null && isOutOfReach(error))
  const [first] = away
  if (first?.error == null) return []
  const left = checks.filter(({ outOfReach = [] }) => outOfReach.length > 0)
  const them = agree(away.length, 'it', 'them')
  const text = `This machine cannot reach ${listed(away.map(nodeName))}. The cluster sees ${them} as alive. ${counted(left.length, 'check')} ${agree(left.length, 'does', 'do')} not cover ${them}${page.verbose ? `: ${left.map(({ id }) => id).join(', ')}` : ''}.`
  const reasons = new Set(away.flatMap(({ error }) => error?.failedLayer ?? []))
  return [
    ...wrap(text, textWidth(page)),
    ...[...reasons].slice(0, maxReasons).flatMap((reason) => wrap(reason, textWidth(page))),
    ...stepsBlock(page, first.error.actions ?? [], 0),
  ]
}

/** The number of omitted findings and checks. */
export const hiddenText = (report: Report): string => {
  const { findings, verdict } = report
  const unexplained = unexplainedIn(report).length
  const gaps = unexplained > 0 && verdict !== 'failing' ? 0 : unknownChecks(report).length
  const folded = findings.filter(({ causedBy }) => causedBy !== null).length
  const transient = findings.filter((finding) => standingOf(finding) === 'transient').length
  const sentences = [
    [
      ...(gaps === 0 ? [] : [`${counted(gaps, 'check')} could not run`]),
      ...(folded === 0
        ? []
        : [`${counted(folded, 'more finding')} ${agree(folded, 'follows', 'follow')} from this`]),
    ].join(' and ') + (folded === 0 && gaps > 0 && unexplained === 0 ? ' because of this' : ''),
    transient === 0
      ? ''
      : `${counted(transient, 'finding')} ${agree(transient, 'was', 'were')} gone on the re-check`,
  ].filter((sentence) => sentence !== '')
  const hidden = gaps + folded + transient
  return hidden === 0 ? '' : `${sentences.join('. ')} (-v lists ${agree(hidden, 'it', 'them')}).`
}

const unexplainedIn = ({ checks }: Report): readonly ErrorRecord[] =>
  checks
    .flatMap(({ unknown }) => unknown)
    .flatMap(({ error, causedBy }) => (causedBy === null ? [error] : []))

/** Errors grouped by code, with the steps to fix them. */
export const errorLines = (page: Page, errors: readonly ErrorRecord[], indent: number): Block => {
  const byCode = Map.groupBy(errors, ({ code }) => code)
  // If there are other errors, they explain why no node could be asked.
  if (byCode.size > 1) byCode.delete('RP6004')
  return [...byCode.values()]
    .slice(0, page.verbose ? undefined : maxReasons)
    .flatMap(([first]) =>
      first === undefined
        ? []
        : [
            ...wrap(`${first.message} (${first.code})`, textWidth(page) - indent).map(
              (line) => ' '.repeat(indent) + line,
            ),
            ...stepsBlock(page, first.actions ?? [], indent),
          ],
    )
}
