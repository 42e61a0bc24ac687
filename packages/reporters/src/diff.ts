import { counted } from '@restate-preflight/core'
import { formatUtcMinute } from '@restate-preflight/core/host'
import type { ChangeKind, ChangeLine, DiffReport } from '@restate-preflight/engine'
import { eventText } from './history.ts'
import { inline } from './markdown/escape.ts'
import { namesOf } from './node-names.ts'
import { hanging, padEnd, wrap } from './screen/layout.ts'
import { joinBlocks, pageOf } from './screen/page.ts'
import { printable } from './printable.ts'
import type { ReporterOptions } from './reporter.ts'
import { timeOf } from './time-of.ts'

interface DiffOptions extends ReporterOptions {
  /** Shows only the first lines of each section, so that a week fits on a screen. Default false. */
  readonly isBrief?: boolean
}

/** The changes for people, with one line for each event. */
export const diffPretty = (original: DiffReport, options: DiffOptions = {}): string => {
  const { style, width } = pageOf(options)
  const report = printable(original)
  const sections = listSections(report, options)
  const indent = Math.max(...sections.map(([title]) => title.length)) + 2
  return joinBlocks([
    listWarnings(report).flatMap((text) => hanging(`${style.warning('!')} `, wrap(text, width - 2))),
    sections.flatMap(([title, lines]) =>
      hanging(
        style.strong(padEnd(title, indent)),
        lines.flatMap((text) =>
          wrap(text, width - indent - 2).map((line, index) => (index === 0 ? line : `  ${line}`)),
        ),
      ),
    ),
    listNotes(report).flatMap((text) => wrap(text, width).map(style.faint)),
  ])
}

/** The same as a list, for a chat or an issue. */
export const diffMarkdown = (original: DiffReport, options: DiffOptions = {}): string => {
  const report = printable(original)
  const items = listSections(report, options).map(([title, lines]) =>
    lines.length === 1
      ? `- **${title}:** ${lines.map(inline).join()}`
      : [`- **${title}:**`, ...lines.map((line) => `  - ${inline(line)}`)].join('\n'),
  )
  const blocks = [
    `### ${inline(`Changes of ${report.cluster ?? report.after.cluster.name ?? 'the cluster'}`)}`,
    ...listWarnings(report).map(inline),
    items.join('\n'),
    ...listNotes(report).map(inline),
  ]
  return `${blocks.join('\n\n')}\n`
}

type Section = readonly [title: string, lines: readonly string[]]

const titles: readonly (readonly [title: string, kinds: readonly ChangeKind[]])[] = [
  ['Cluster', ['cluster']],
  ['Releases', ['release']],
  ['Upgrades', ['version']],
  ['Nodes', ['node', 'restart']],
  ['Findings', ['finding']],
  ['Settings', ['metadata', 'tool']],
]

const maxBriefLines = 3

const listSections = (report: DiffReport, { isBrief = false }: DiffOptions): readonly Section[] => {
  const { before, after, lines, outages, nodes, period } = report
  if (period?.isWatched === false) return [describePeriod(report, period)]
  const describeGrade = ({ grade, takenAt }: DiffReport['before']): string =>
    period === undefined || grade === null ? (grade ?? 'none') : `${grade} (${timeOf(takenAt)})`
  const ofOutages = (outages ?? [])
    .toSorted(
      (a, b) =>
        Date.parse(b.lastSeenAt) - Date.parse(b.since) - (Date.parse(a.lastSeenAt) - Date.parse(a.since)),
    )
    .map((event) => `${timeOf(event.since)}: ${eventText(event, event.lastSeenAt, namesOf(nodes))}`)
  const sections: readonly Section[] = [
    ...listFrame(report),
    ['Grade', [[before, after].map(describeGrade).join(' → ')]],
    ['Outages', outages?.length === 0 ? ['none recorded'] : ofOutages],
    ...titles.map(([title, kinds]): Section => [
      title,
      lines.filter(({ kind }) => kinds.includes(kind)).map(writeLine),
    ]),
  ]
  return sections
    .filter(([, own]) => own.length > 0)
    .map(([title, own]) => [title, isBrief && own.length > maxBriefLines ? shorten(own, title) : own])
}

/** What was compared, or which time is summed up. */
const listFrame = (report: DiffReport): readonly Section[] => {
  const { before, after, period } = report
  if (period === undefined)
    return [
      ['From', [before.name]],
      ['To', [after.name]],
    ]
  return [describePeriod(report, period), ['Not watched', period.unwatched.map(describeSpan)]]
}

const describePeriod = ({ cluster }: DiffReport, period: Span): Section => [
  'Period',
  [`${cluster ?? 'the cluster'}, ${formatUtcMinute(period.since)} to ${formatUtcMinute(period.until)}`],
]

type Span = { readonly since: string; readonly until: string }

const describeSpan = ({ since, until }: Span): string => `${timeOf(since)} to ${timeOf(until)}`

/** Releases are in the order of time, and the latest ones matter most. Other sections begin with what matters most. */
const shorten = (lines: readonly string[], title: string): readonly string[] => {
  const kept = maxBriefLines - 1
  const left = lines.length - kept
  if (title === 'Releases') return [`… ${left} earlier ones (-v lists them)`, ...lines.slice(-kept)]
  return [...lines.slice(0, kept), `… and ${left} more (-v lists them)`]
}

const writeLine = ({ kind, outcome, text }: ChangeLine): string =>
  kind === 'finding' ? `${outcome}: ${text}` : text

/** Between two different clusters, nearly everything differs, so the differences are not useful. */
const listWarnings = ({ sameCluster, before, after }: DiffReport): readonly string[] =>
  sameCluster === false
    ? [`These are different clusters: ${nameCluster(before)} and ${nameCluster(after)}.`]
    : []

const nameCluster = ({ cluster: { name, fingerprint } }: DiffReport['before']): string =>
  `${name ?? 'unnamed'} (fingerprint ${fingerprint})`

const listNotes = (report: DiffReport): readonly string[] =>
  report.period?.isWatched === false
    ? [`No run was recorded in this time, so nothing is known. The last one is ${report.after.name}.`]
    : listOmissions(report)

const listOmissions = ({
  lines,
  outages = [],
  omitted,
  routineChanges,
  notCompared,
}: DiffReport): readonly string[] => [
  ...(lines.length === 0 && outages.length === 0 ? ['There are no differences.'] : []),
  ...(omitted === 0 ? [] : [`${counted(omitted, 'further difference')} cannot be listed.`]),
  ...(routineChanges === 0
    ? []
    : [
        `Not listed: ${counted(routineChanges, 'routine change')}, such as new log segments and leader epochs.`,
      ]),
  ...notCompared.map((what) => `Not compared: ${what}.`),
]
