import type { Report } from '@restate-preflight/engine'
import { counted, type Finding } from '@restate-preflight/core'
import { actionText, capitalized, standingOf } from '@restate-preflight/core/host'
import { changesTitle } from '../changes.ts'
import { gradeText, targetText } from '../phrases.ts'
import { printable } from '../printable.ts'
import type { Reporter } from '../reporter.ts'
import { clipped } from '../clipped.ts'
import { findingTexts } from '../finding-text.ts'
import { standingText } from '../standing.ts'
import { describeError, type Omission } from '../summary/omissions.ts'
import { gradeScale } from '../summary/plugin-lines.ts'
import { summarize, type Summary } from '../summary/summary.ts'
import { code, inline, listItem, table } from './escape.ts'

/** GitHub accepts comments of up to 65,536 characters. */
const commentLength = 60_000
/** The summary of a step is limited to 1 MiB, and a character can have three bytes. */
const summaryLength = 340_000
const maxRows = 30
const maxTextLength = 400
/** It can have an error and a list of checks. */
const maxOmissionLength = 1_000
/** The command of a step can contain a query, or the IDs of calls. */
const maxStepLength = 10_000

/** The report as a comment on a pull request. */
export const markdown: Reporter = (report, options) => within(report, commentLength, options?.verbose)

/** The report as the summary of a step in GitHub Actions, limited to 1 MiB. */
export const stepSummary: Reporter = (report) => within(report, summaryLength)

/** Includes as many blocks as possible, the most important ones first, and notes what was omitted. */
const within = (original: Report, maxLength: number, verbose = false): string => {
  const report = printable(original)
  const summary = summarize(report, { verbose })
  const { open: full, waived, others } = summary.findings
  const head = [
    ...heading(report, summary),
    ...(verbose ? [gateLine(report)] : []),
    ...findingsTable([...full, ...waived, ...others], report),
    ...summary.maskNotes.map(safe),
    ...[...summary.errors.map(describeError), ...summary.omissions].flatMap(omissionBlocks),
    ...changeList(report),
    ...unknownTable(summary),
  ]
  const details: string[] = []
  let length = head.join('\n\n').length + noteRoom
  for (const finding of full) {
    const block = detail(finding, report)
    length += block.length + 2
    if (length > maxLength) break
    details.push(block)
  }
  const left = full.length - details.length
  const note =
    left > 0
      ? [`Details of ${counted(left, 'more finding')} are left out. To see all of them, use \`-o json\`.`]
      : []
  return `${[...head, ...details, ...note, footer(report)].join('\n\n')}\n`
}

const noteRoom = 1_000

const safe = (text: string): string => inline(clipped(text, maxTextLength))

const gateLine = ({ verdict, grade, gate }: Report): string =>
  `Gate: ${safe([`${verdict}, ${gradeText(grade)}`, ...gate.reasons.map(({ text }) => text)].join('; '))}.`

const heading = ({ cluster }: Report, summary: Summary): readonly string[] => {
  const { nextSteps } = cluster.lifecycle
  const { mark, answer, effect, caveats, result } = summary
  return [
    `## ${mark.glyph} ${safe(answer)}`,
    [effect, ...caveats].map(safe).join(' '),
    `### ${safe(result.text)}`,
    ...pluginTable(summary),
    ...(nextSteps.length === 0
      ? []
      : [
          nextSteps
            .slice(0, maxRows)
            .map((step, index) => `${index + 1}. ${safe(actionText(step))}`)
            .join('\n'),
        ]),
  ]
}

const findingsTable = (findings: readonly Finding[], report: Report): readonly string[] => {
  if (findings.length === 0) return []
  const left = findings.length - maxRows
  return [
    table(
      ['Severity', 'Check', 'Where', 'Problem'],
      findings
        .slice(0, maxRows)
        .map((finding) => [
          standingOf(finding) === 'counted' ? `**${finding.severity}**` : finding.severity,
          code(finding.check),
          safe(targetText(finding.targets, report)) || 'cluster',
          [safe(finding.summary), aside(finding, report)].filter((part) => part !== '').join(' '),
        ]),
    ),
    ...(left > 0 ? [`and ${counted(left, 'more finding')}.`] : []),
  ]
}

const aside = (finding: Finding, report: Report): string => {
  const standing = standingText(finding, report)
  return standing === '' ? '' : `_(${safe(standing)})_`
}

const unknownTable = ({ unknown: open }: Summary): readonly string[] => {
  if (open.length === 0) return []
  const left = open.length - maxRows
  return [
    '### Unknown checks',
    table(
      ['Check', 'Why'],
      open.slice(0, maxRows).map((check) => [code(check.id), safe(check.reason ?? 'no reason given')]),
    ),
    ...(left > 0 ? [`and ${counted(left, 'more check')}.`] : []),
  ]
}

const pluginTable = ({ plugins, unchecked }: Summary): readonly string[] => {
  const rows = [
    ...plugins.map(({ name, grade, reason, mark, parts }) => [
      `${mark.glyph} ${safe(name)}`,
      grade === null ? 'none' : `**${grade}**`,
      safe([...parts, reason].filter((part) => part !== null).join(' · ')),
    ]),
    ...unchecked.map((group) => [`– ${safe(group.names.join(', '))}`, 'none', safe(group.text)]),
  ]
  return rows.length === 0
    ? ['No check was run.']
    : [table(['Plugin', 'Grade', 'Checks'], rows), `_${gradeScale}_`]
}

const omissionBlocks = ({ text, details = [], steps = [] }: Omission): readonly string[] => [
  inline(clipped(text, maxOmissionLength)),
  ...details.map(safe),
  ...steps.map((step) => listItem('-', safe(actionText(step)))),
]

const changeList = ({ changes }: Report): readonly string[] => {
  if (changes === undefined) return []
  const items = changes.listed.slice(0, maxRows).map(({ kind, text }) => `- **${kind}:** ${safe(text)}`)
  const left = changes.listed.length - items.length
  if (left > 0) items.push(`- and ${counted(left, 'more change')}`)
  return items.length === 0 ? [changesTitle(changes)] : [changesTitle(changes), items.join('\n')]
}

const detail = (finding: Finding, report: Report): string => {
  const { severity, check } = finding
  return [
    `<details><summary>${severity} <code>${check}</code></summary>`,
    findingTexts(finding, report)
      .map(([label, text, command]) =>
        listItem(
          '-',
          `**${capitalized(label)}:** ${label === 'fix' ? inline(clipped(text, maxStepLength)) : safe(text)}`,
          command,
        ),
      )
      .join('\n'),
    '</details>',
  ].join('\n\n')
}

const footer = ({ run, tool }: Report): string =>
  `${code(`${tool.name} ${tool.version}`)} · ${run.endedAt} · profile ${safe(run.profile)} · ${counted(run.rpcs, 'RPC')}`
