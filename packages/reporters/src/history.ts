import { type ClusterState, counted, type NameOf, type NodeState } from '@restate-preflight/core'
import { elapsedToSecond } from '@restate-preflight/core/host'
import {
  describeChange,
  type HistoryEvent,
  type HistoryEventKind,
  type HistoryReport,
  type HistoryRun,
  type RegistrationReport,
  toRelease,
} from '@restate-preflight/engine'
import { namesOf, sortedByName } from './node-names.ts'
import { decisionWords, verdictGlyphs } from './phrases.ts'
import { hanging, padEnd, wrap } from './screen/layout.ts'
import { joinBlocks, pageOf, textWidth, type Block, type Page } from './screen/page.ts'
import { printable } from './printable.ts'
import { fittingTable, tableLines, type Column } from './screen/table.ts'
import type { ReporterOptions } from './reporter.ts'
import { timeOf } from './time-of.ts'

/** What has happened to a cluster, for people: its events, the restarts of its nodes, and its last runs. */
export const historyPretty = (original: HistoryReport, options: ReporterOptions = {}): string => {
  const page = pageOf(options)
  const report = printable(original)
  const { cluster, from, until, before, events, omitted, runs } = report
  if (runs.length === 0 && before !== null)
    return `${cluster} has no runs from ${timeOf(from)} to ${timeOf(before)} UTC.\n`
  if (runs.length === 0)
    return `${cluster} has not been checked since ${timeOf(from)} UTC. The last run was on ${timeOf(until)}.\n`
  const title = `${cluster} · ${timeOf(from)} to ${timeOf(before ?? until)} UTC`
  return joinBlocks([
    wrap(title, textWidth(page)).map(page.style.strong),
    [
      ...(omitted === 0 ? [] : [earlierLine(page, counted(omitted, 'earlier event'), events[0]?.since)]),
      ...events.flatMap((event) => eventLines(page, event, report)),
      ...(events.length === 0 ? ['Nothing has changed.'] : []),
    ],
    restartLines(page, report),
    runLines(page, runs),
    report.hasEarlierRuns ? [earlierLine(page, 'earlier runs', runs[0]?.endedAt)] : [],
  ])
}

/** The changes of the metadata, for people. Those of one key between two runs stand together. */
export const metadataHistoryPretty = (original: HistoryReport, options: ReporterOptions = {}): string => {
  if (original.runs.length === 0) return historyPretty(original, options)
  const page = pageOf(options)
  const report = printable(original)
  const { cluster, from, until, before, events, omitted } = report
  const byWrite = Map.groupBy(
    events,
    (event) => `${padEnd(timeOf(event.since), timeWidth)}  ${versionsText(event)}`,
  )
  return joinBlocks([
    wrap(`${cluster} · metadata · ${timeOf(from)} to ${timeOf(before ?? until)} UTC`, textWidth(page)).map(
      page.style.strong,
    ),
    omitted === 0 ? [] : [earlierLine(page, counted(omitted, 'earlier change'), events[0]?.since)],
    [...byWrite].flatMap(([head, own]) => [
      page.style.faint(head),
      ...own.flatMap(({ value }) => hanging('  • ', wrap(value, textWidth(page) - 4))),
    ]),
    wrap(unlistedText(report), textWidth(page)).filter(Boolean),
  ])
}

/** `nodes_config v17 → v19`. */
export const versionsText = ({ change }: HistoryEvent): string => {
  const { key = '', fromVersion = null, toVersion = null } = change ?? {}
  return fromVersion === null || toVersion === null || fromVersion === toVersion
    ? key
    : `${key} v${fromVersion} → v${toVersion}`
}

/** What a list of metadata changes does not show, in sentences; empty if it shows all. */
export const unlistedText = ({ events, routineChanges = 0 }: HistoryReport): string =>
  [
    ...(events.length === 0
      ? ['No change of nodes, replication, deployments or settings was recorded.']
      : []),
    ...(routineChanges === 0
      ? []
      : [
          `Not listed: ${counted(routineChanges, 'routine change')}, such as new log segments and leader epochs.`,
        ]),
  ].join(' ')

const earlierLine = (page: Page, what: string, before = ''): string =>
  page.style.faint(`… ${what}: use --before ${before}`)

const timeWidth = 'Dec 12, 03:10'.length
const idWidth = 8

const shortId = (id: string): string => id.slice(0, idWidth)

const eventLines = (page: Page, event: HistoryEvent, { nodes, until }: HistoryReport): Block => {
  const start = `${padEnd(timeOf(event.since), timeWidth)}  ${padEnd(shortId(event.run ?? ''), idWidth)}`
  return hanging(
    `${page.style.faint(start)}  `,
    wrap(eventText(event, until, namesOf(nodes)), textWidth(page) - start.length - 2),
  )
}

/** An event as a sentence without its time: `n2 (N2) was unreachable for 4 min`. */
export const eventText = (event: HistoryEvent, now: string, name: NameOf): string =>
  sentences[event.kind](event, now, name)

type Sentence = (event: HistoryEvent, now: string, name: NameOf) => string

const sentences: Readonly<Record<HistoryEventKind, Sentence>> = {
  cluster: (event, now) => `the cluster ${wasFor(event, now, clusterWords[event.value as ClusterState])}`,
  node: (event, now, name) =>
    `${name(event.node ?? '')} ${wasFor(event, now, nodeWords[event.value as NodeState])}`,
  process: ({ node, value: after, before }, _, name) =>
    describeChange({ subject: name(node ?? ''), what: 'generation', before, after }),
  version: ({ node, value: after, before }, _, name) =>
    describeChange({ subject: name(node ?? ''), what: 'Restate', before, after }),
  'metadata-leader': ({ value, before }, _, name) =>
    `the leader of the metadata store moved from ${name(before ?? '')} to ${name(value)}`,
  fingerprint: ({ value, before }) =>
    `a different cluster answered, without the state of the earlier one (fingerprint ${value}, before ${before})`,
  metadata: ({ value }) => value,
  finding: (event, now) => withDuration(event, now),
  outage: (event, now) => withDuration(event, now),
  deployment: ({ value, registration }) =>
    registrationText(registration ?? { deployment: value, count: 0, services: [] }),
}

/** `revision 8 of Cart was registered (dp_14Ls)`. */
export const registrationText = (registration: Omit<RegistrationReport, 'registeredAt'>): string =>
  describeChange(toRelease(registration))

const withDuration = (event: HistoryEvent, now: string): string =>
  `${event.value} (${event.until === null ? 'ongoing' : durationOf(event, now)})`

const wasFor = (event: HistoryEvent, now: string, words = event.value): string => {
  if (event.until !== null) return `was ${words} ${durationOf(event, now)}`
  return event.since === now ? `is ${words}` : `has been ${words} ${durationOf(event, now)}`
}

const durationOf = (event: HistoryEvent, now: string): string =>
  `for ${describeLength({ ...event, until: event.until ?? now })}`

type EventTimes = Pick<HistoryEvent, 'since' | 'lastSeenAt' | 'until'>

/** `4 min`, or `at most 4 min`. Something that goes on counts until it was last seen. */
export const describeLength = (times: EventTimes): string => {
  const ms = Date.parse(times.until ?? times.lastSeenAt) - Date.parse(times.since)
  return `${isEndUncertain(times) ? 'at most ' : ''}${elapsedToSecond(ms)}`
}

/** If there were few runs, something may have ended long before a run noticed it. */
export const isEndUncertain = ({ since, lastSeenAt, until }: EventTimes): boolean => {
  const seenMs = Date.parse(lastSeenAt) - Date.parse(since)
  return Date.parse(until ?? lastSeenAt) - Date.parse(lastSeenAt) > Math.min(seenMs, maxUnseenMs)
}

const maxUnseenMs = 5 * 60_000

/** States that are not adjectives. */
const clusterWords: Readonly<Partial<Record<ClusterState, string>>> = {
  'not-examined': 'reachable',
  'no-contact': 'unreachable',
  'metadata-unavailable': 'without metadata',
}

const nodeWords: Readonly<Partial<Record<NodeState, string>>> = {
  hung: 'hanging',
  'awaiting-provisioning': 'awaiting provisioning',
  orphan: 'an orphan',
  zombie: 'a zombie',
  'shutting-down': 'shutting down',
}

const restartLines = (page: Page, { nodes, from }: HistoryReport): Block => {
  const restarted = sortedByName(nodes).filter(({ restarts }) => restarts > 0)
  const name = namesOf(nodes)
  const each = restarted.map(({ id, restarts }) => `${restarts} on ${name(id)}`).join(', ')
  return restarted.length === 0 ? [] : wrap(`Restarts since ${timeOf(from)}: ${each}`, textWidth(page))
}

const runLines = (page: Page, runs: readonly HistoryRun[]): Block => {
  const table = fittingTable(page, runs, columns, ({ verdict }) => ({
    glyph: verdictGlyphs[verdict as keyof typeof verdictGlyphs],
    tone: 'strong',
  }))
  return table === null ? [] : tableLines(table, runs)
}

const columns: readonly Column<HistoryRun>[] = [
  { title: 'RUN', text: ({ id }) => shortId(id), rank: 0 },
  { title: 'TIME (UTC)', text: ({ endedAt }) => timeOf(endedAt), rank: 0 },
  { title: 'GRADE', text: ({ grade }) => grade ?? '–', rank: 0 },
  { title: 'RESULT', text: ({ verdict }) => decisionWords[verdict as keyof typeof decisionWords], rank: 0 },
  { title: 'FINDINGS', text: ({ findings }) => String(findings), alignRight: true, rank: 0 },
  { title: 'CLUSTER', text: ({ state }) => state, rank: 1 },
  { title: 'PROFILE', text: ({ profile }) => profile, rank: 2 },
]
