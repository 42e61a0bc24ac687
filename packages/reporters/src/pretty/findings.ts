import { counted, type Evidence, type Finding, type NameOf } from '@restate-preflight/core'
import type { Report } from '@restate-preflight/engine'
import { standingOf } from '@restate-preflight/core/host'
import { findingHistoryText } from '../finding-history.ts'
import { findingTexts, plainStepParts, severityHint } from '../finding-text.ts'
import { nameClusterNodes } from '../node-names.ts'
import { standingText } from '../standing.ts'
import type { Summary } from '../summary/summary.ts'
import { hanging, wrap } from '../screen/layout.ts'
import { severityMarks } from '../screen/marks.ts'
import {
  beside,
  type Block,
  commandBlock,
  labelled,
  type Page,
  mainStepsBlock,
  textWidth,
  title,
} from '../screen/page.ts'

/** For each check. Further findings rarely add information. */
const maxPerCheck = 10
const maxEvidence = 10
const maxValueLength = 200
const indent = 6

/**
 * A block for each finding that counts or is advisory: the problem, its targets and the steps to fix it. Waived findings are shown as a title with
 * the reason. All others are only counted, or omitted, unless `verbose` is set.
 */
export const findingBlocks = (
  page: Page,
  report: Report,
  { findings }: Summary,
  problemsOnly: boolean,
): readonly Block[] => {
  const shown = [...findings.open]
  if (page.verbose || !problemsOnly) shown.push(...findings.waived)
  if (page.verbose) shown.push(...findings.others)
  const ofChecks = Map.groupBy(shown, ({ check }) => check)
  return shown.flatMap((finding) => {
    const ofCheck = ofChecks.get(finding.check) ?? []
    const rank = ofCheck.indexOf(finding)
    if (page.verbose || rank < maxPerCheck) return [findingBlock(page, report, finding)]
    const rest = counted(ofCheck.length - maxPerCheck, 'more finding')
    return rank === maxPerCheck ? [[`… and ${rest} of ${finding.check} (-v lists them)`]] : []
  })
}

const maxNotes = 3

/** The titles of the first info findings. With `verbose`, they are shown like other findings instead. */
export const noteLines = (page: Page, { findings }: Summary): Block => {
  const notes = page.verbose ? [] : findings.others.filter((finding) => standingOf(finding) === 'info')
  const shown = notes.filter(
    ({ severitySetting }, index) => index < maxNotes || severitySetting !== undefined,
  )
  const left = notes.length - shown.length
  return [
    ...shown.flatMap((note) => [
      ...beside(
        page,
        hanging(`${page.style.notice('NOTE')}  `, wrap(note.summary, textWidth(page) - indent)),
        note.check,
      ),
      ...settingLines(page, note),
    ]),
    ...(left > 0 ? [`… and ${counted(left, 'more note')} (-v lists them)`] : []),
  ]
}

const findingBlock = (page: Page, report: Report, finding: Finding): Block => {
  const { severity, summary, check, details, impact, actions } = finding
  const { tone } = severityMarks[severity]
  const isShort = standingOf(finding) !== 'counted'
  const word = isShort ? standingOf(finding) : severity
  const label = word === 'info' ? 'note' : word
  const shown = page.verbose
    ? allTexts(page, report, finding)
    : [
        ...text(page, details),
        ...(isInHeader(report, finding) ? [] : text(page, impact)),
        ...mainStepsBlock(page, actions, indent),
        ...settingLines(page, finding),
      ]
  const head = title(page, `${page.style[isShort ? 'notice' : tone](label.toUpperCase())}  `, summary)
  return [
    ...beside(page, head, check),
    ...(isShort ? text(page, standingText(finding, report)) : []),
    ...text(page, findingHistoryText(finding, report.run.endedAt)),
    ...(isShort && word !== 'advisory' && !page.verbose ? [] : shown),
  ]
}

const settingLines = (page: Page, { severitySetting }: Finding): Block =>
  severitySetting === undefined ? [] : [...text(page, severityHint), ' '.repeat(indent) + severitySetting]

/** Whether the header already shows the impact of this finding. */
const isInHeader = ({ cluster: { impact } }: Report, { targets }: Finding): boolean =>
  targets.length > 0 && targets.every(({ id }) => impact.nodes.includes(id))

const text = (page: Page, words: string): Block =>
  words === '' ? [] : wrap(words, textWidth(page) - indent).map((line) => ' '.repeat(indent) + line)

const allTexts = (page: Page, report: Report, finding: Finding): Block => {
  const { evidence } = finding
  const left = evidence.length - maxEvidence
  return [
    ...findingTexts(finding, report, plainStepParts),
    ...evidence
      .slice(0, maxEvidence)
      .map((item) => ['evidence', evidenceText(item, nameClusterNodes(report))] as const),
    ...(left > 0 ? [['evidence', `and ${left} more in the JSON report`] as const] : []),
  ].flatMap(([label, value, command = []]) => [
    ...labelled(page, label, value, indent),
    ...commandBlock(page, command, indent + 10),
  ])
}

const evidenceText = ({ fact, subject, node, value, readAt }: Evidence, name: NameOf): string => {
  const source = node === null || node === subject ? '' : `, read through ${name(node)}`
  const json = JSON.stringify(value)
  return `${fact} of ${name(subject)}${source}, ${readAt}: ${json.length > maxValueLength ? `${json.slice(0, maxValueLength)}…` : json}`
}
