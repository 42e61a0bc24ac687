import { agree, compareText, list, nodeName } from '@restate-preflight/core'
import { describeNewerRelease, elapsed } from '@restate-preflight/core/host'
import { describeComparison } from '@restate-preflight/engine'
import type { CiResult, ReporterOptions } from '@restate-preflight/reporters'
import {
  answerForCi,
  answers,
  type Block,
  hanging,
  joinBlocks,
  namesOf,
  type Page,
  pageOf,
  printable,
  stepsBlock,
  textWidth,
  title,
  wrap,
} from '@restate-preflight/reporters/parts'
import type { CanIReport } from '../question/can-i-report.ts'

/** Further blockers are only in the JSON report. */
const maxBlockers = 4

/** The answer of `can-i` for people: the answer with its reason, what it means, and what to do. */
export const canIPretty = (original: CanIReport, options: ReporterOptions = {}): string => {
  const report = printable(original)
  const page = pageOf(options)
  const { comparedWith } = report
  const { glyph, word, tone } = answers[report.answer]
  const sentence = (text: string): Block => wrap(text, textWidth(page) - 2).map((line) => `  ${line}`)
  return joinBlocks([
    isOnlyAboutLargest(report)
      ? []
      : [
          ...title(page, `${page.style[tone](glyph)} `, `${word}: ${aboutNodes(report)}${report.because}.`),
          ...detailsOf(report).flatMap(sentence),
          ...stepsBlock(page, report.nextSteps, 2),
        ],
    largestLines(page, report),
    isOnlyAboutLargest(report) && comparedWith ? wrap(describeComparison(comparedWith), textWidth(page)) : [],
  ])
}

/** The answer about nodes for the CI formats. */
export const canIForCi = (report: CanIReport): CiResult => {
  const largest = largestTexts(report)
  const result = answerForCi({ ...report, because: aboutNodes(report) + report.because }, [
    ...detailsOf(report),
    ...largest,
  ])
  const [sentence = '', ...sets] = largest
  return isOnlyAboutLargest(report)
    ? { ...result, headline: sentence.replace(/[.:]$/, ''), details: sets }
    : result
}

/** Without nodes, only the largest sets were asked for. */
const isOnlyAboutLargest = ({ nodes, largest, answer }: CanIReport): boolean =>
  nodes.length === 0 && largest !== null && answer === 'yes'

const detailsOf = (report: CanIReport): readonly string[] => [
  ...report.blockers.slice(1, maxBlockers).map(({ reason }) => `Also, ${reason}.`),
  ...pauseOf(report),
  ...report.notes,
  ...[describeNewerRelease(report.cluster.versions) ?? []].flat(),
  ...(report.waitFor.length === 0 ? [] : [`Waiting for ${report.waitFor.join(', and for ')}.`]),
  ...report.alreadyBroken.map(({ reason }) => `Already broken: ${reason}.`),
  ...(report.comparedWith === undefined ? [] : [describeComparison(report.comparedWith)]),
]

const verbs: Readonly<Record<CanIReport['step'], string>> = {
  stop: 'stop',
  restart: 'restart',
  remove: 'be removed',
  upgrade: 'be upgraded',
}

/** `n3 (N2) can stop; `. The reader sees which nodes the words of the question were taken for. */
const aboutNodes = ({ nodes, step, answer, rule }: CanIReport): string => {
  const verb = verbs[step]
  const claims = {
    yes: `can ${verb}`,
    no: `cannot ${verb}`,
    'not-now': `cannot ${verb} yet`,
    unknown: rule === 'calls-unread' ? 'may lose calls' : 'may be needed',
  }
  return nodes.length === 0 ? '' : `${list(nodes.map(nodeName).sort(compareText))} ${claims[answer]}; `
}

const pauseOf = ({ pause }: CanIReport): readonly string[] =>
  pause === null
    ? []
    : pause.stops.slice(0, maxBlockers).map(({ reason }) => `For at most ${elapsed(pause.maxMs)}, ${reason}.`)

const largestLines = (page: Page, report: CanIReport): Block =>
  largestTexts(report).flatMap((text, index) =>
    index === 0 ? wrap(text, textWidth(page)) : hanging('  • ', wrap(text, textWidth(page) - 4)),
  )

/** A sentence, followed by the sets. */
const largestTexts = ({ largest, cluster }: CanIReport): readonly string[] => {
  if (largest === null) return []
  const { sets, count, exact } = largest
  const size = sets[0]?.length ?? 0
  if (size === 0) return ['No node can stop without affecting the cluster.']
  const bound = exact
    ? ''
    : ' There may be larger sets, because a cluster of this size has too many to try all.'
  return [
    `${agree(size, 'Only one node can stop at a time', `At most ${size} nodes can stop together`)}${count > sets.length ? `, in ${count} ways, for example` : ''}:${bound}`,
    ...sets.map((set) => set.map(namesOf(cluster.nodes)).join(' + ')),
  ]
}
