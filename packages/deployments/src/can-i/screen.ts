import { counted } from '@restate-preflight/core'
import type { CiResult, ReporterOptions } from '@restate-preflight/reporters'
import {
  answerForCi,
  answers,
  type Block,
  clusterLine,
  hanging,
  joinBlocks,
  pageOf,
  printable,
  stepsBlock,
  textWidth,
  title,
  wrap,
} from '@restate-preflight/reporters/parts'
import type { CanIDeploymentReport } from './deployment-report.ts'

/** The length of each list without `-v`. */
const maxShown = 8

/** The answer about a deployment for people: the answer with its reasons, what to do, and then what else changes. */
export const canIDeploymentPretty = (
  original: CanIDeploymentReport,
  options: ReporterOptions = {},
): string => {
  const { answer, because, blockers, accepted, nextSteps, notes, unused } = printable(original)
  const page = pageOf(options)
  const { glyph, word, tone } = answers[answer]
  const sentence = (text: string): Block => wrap(text, textWidth(page) - 2).map((line) => `  ${line}`)
  const bullet = (text: string): Block => hanging('  • ', wrap(text, textWidth(page) - 4))
  const some = <T>(all: readonly T[], noun: string, linesOf: (one: T) => Block, main = all): Block => {
    const shown = page.verbose ? all : main.slice(0, maxShown)
    const left = all.length - shown.length
    const more = left === 0 ? [] : sentence(`… and ${counted(left, `more ${noun}`)} (use -v to list them)`)
    return [...shown.flatMap(linesOf), ...more]
  }
  const mainSteps = nextSteps.filter(({ optional }) => optional !== true)
  const [first, ...others] = blockers
  const isNew = (detail: string) => first?.details.includes(detail) !== true
  return joinBlocks([
    [
      ...title(page, `${page.style[tone](glyph)} `, `${word}: ${because}.`),
      ...(first?.details ?? []).flatMap(sentence),
      ...some(others, 'reason', ({ reason, details }) =>
        [`Also, ${reason}.`, ...details.filter(isNew)].flatMap(sentence),
      ),
      ...accepted.flatMap(({ reason }) => sentence(`Accepted: ${reason}.`)),
      ...(unused ?? []).map(({ id, address }) => `  ${id}  ${address}`),
      ...some(nextSteps, 'step', (step) => stepsBlock(page, [step], 2), mainSteps),
    ],
    some(notes, 'note', bullet),
    clusterLine(printable(original)).flatMap(sentence).map(page.style.faint),
  ])
}

/** The answer about a deployment for the CI formats. */
export const canIDeploymentForCi = (report: CanIDeploymentReport): CiResult =>
  answerForCi(report, [
    ...report.blockers.flatMap(({ reason, details }, index) =>
      index === 0 ? details : [`Also, ${reason}.`, ...details],
    ),
    ...report.accepted.map(({ reason }) => `Accepted: ${reason}.`),
    ...(report.unused ?? []).map(({ id, address }) => `${id} ${address}`),
    ...report.notes,
    ...clusterLine(report),
  ])
