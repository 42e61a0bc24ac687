import { bytesText, isSkipped, secondsText } from '@restate-preflight/core/host'
import type {
  MetadataAccessReport,
  MetadataServerReport,
  MetadataServiceReport,
  StatusReport,
} from '@restate-preflight/engine'
import { isUncheckedMember } from '../quorum.ts'
import { hanging, listed, wrap } from '../screen/layout.ts'
import { outcomeMarks } from '../screen/marks.ts'
import type { Block, ScreenMark, Page } from '../screen/page.ts'
import { fittingTable, none, tableLines, type Column } from '../screen/table.ts'
import { memberColumns, memberMarks } from '../members.ts'

/** The members of the metadata store, if requested or with -v. Then also shows the store as seen by each node. */
export const storeLines = (page: Page, { cluster }: StatusReport): readonly Block[] => {
  const { store, metadata } = cluster
  if (store === null && !page.verbose) return []
  const members = store?.members ?? []
  const columns = memberColumns.map((column) => ({ ...column, title: column.title.toUpperCase() }))
  return [
    members.length === 0
      ? []
      : section(page, 'As each node measures it', members, columns, ({ state }) => memberMarks[state]),
    metadata === null || metadata.servers.length === 0
      ? []
      : section(page, 'Metadata members', metadata.servers, serverColumns(metadata), memberMark(metadata)),
    store === null || store.nodes.length === 0
      ? []
      : [
          ...section(page, 'Through each node', store.nodes, nodeColumns, nodeMark),
          ...notes(page, store.nodes),
        ],
  ]
}

type TableMark = Pick<ScreenMark, 'glyph' | 'tone'>

const good = outcomeMarks.pass
const unknown = outcomeMarks.unknown
const bad = { glyph: '✗', tone: 'bad' } as const
const warning = { glyph: '▲', tone: 'warning' } as const

const section = <Row>(
  page: Page,
  title: string,
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  markOf: (row: Row) => TableMark,
): Block => {
  const table = fittingTable(page, rows, columns, markOf)
  return [page.style.strong(title), ...(table === null ? [] : tableLines(table, rows))]
}

const serverColumns = (service: MetadataServiceReport): readonly Column<MetadataServerReport>[] => [
  { title: 'MEMBER', text: ({ node }) => node, rank: 0 },
  {
    title: 'STATUS',
    text: (server) => server.status ?? (isUncheckedMember(service, server) ? 'not checked' : 'no answer'),
    rank: 0,
  },
  { title: 'LEADER', text: ({ leader }) => leader ?? none, rank: 0 },
  { title: 'TERM', text: ({ term }) => term ?? none, alignRight: true, rank: 0 },
  { title: 'APPLIED', text: ({ applied }) => applied ?? none, alignRight: true, rank: 0 },
  { title: 'COMMITTED', text: ({ committed }) => committed ?? none, alignRight: true, rank: 1 },
  { title: 'BEHIND', text: ({ behind }) => behind ?? none, alignRight: true, rank: 0 },
  {
    title: 'LOG',
    text: ({ firstIndex, lastIndex }) =>
      firstIndex === null || lastIndex === null ? none : `${firstIndex} to ${lastIndex}`,
    alignRight: true,
    rank: 2,
  },
  { title: 'SNAPSHOT', text: ({ snapshotIndex }) => snapshotIndex ?? none, alignRight: true, rank: 2 },
  {
    title: 'SIZE',
    text: ({ snapshotBytes }) => (snapshotBytes === null ? none : bytesText(Number(snapshotBytes))),
    alignRight: true,
    rank: 3,
  },
]

const memberMark =
  (service: MetadataServiceReport) =>
  (server: MetadataServerReport): TableMark => {
    const { node, status, leader } = server
    if (status === 'member') return leader === null ? warning : good
    if (isUncheckedMember(service, server)) return outcomeMarks.skipped
    return status === 'standby' && !service.members.includes(node) ? good : bad
  }

const nodeColumns: readonly Column<MetadataAccessReport>[] = [
  { title: 'NODE', text: ({ node }) => node, rank: 0 },
  { title: 'READ', text: ({ read }) => readText(read), rank: 0 },
  {
    title: 'VERSION',
    text: ({ read }) => (read.version === null ? none : `v${read.version}`),
    alignRight: true,
    rank: 2,
  },
  { title: 'WRITES', text: ({ storage }) => writesText(storage), rank: 0 },
  {
    title: 'STALLED',
    text: ({ storage }) =>
      storage?.writeStallSeconds == null ? none : secondsText(1_000 * storage.writeStallSeconds),
    alignRight: true,
    rank: 3,
  },
  {
    title: 'ERRORS',
    text: ({ storage }) => (storage?.backgroundErrors == null ? none : String(storage.backgroundErrors)),
    alignRight: true,
    rank: 1,
  },
  {
    title: 'TO COMPACT',
    text: ({ storage }) =>
      storage?.pendingCompactionBytes == null ? none : bytesText(storage.pendingCompactionBytes),
    alignRight: true,
    rank: 3,
  },
  { title: 'SEES', text: ({ failureDetector }) => seenText(failureDetector), rank: 0 },
  {
    title: 'FULLEST POOL',
    text: ({ fullestPool }) => (fullestPool === null ? none : `${fullestPool.name} ${fullestPool.percent}%`),
    rank: 4,
  },
]

/** The time of our own read would mostly measure this machine. */
const readText = ({ tookMs, error }: MetadataAccessReport['read']): string => {
  if (tookMs !== null) return 'works'
  if (error === null) return none
  return isSkipped(error) ? 'not checked' : `no: ${error.code}`
}

const writesText = (storage: MetadataAccessReport['storage']): string => {
  if (storage === null) return 'unknown'
  if (storage.stopped.length > 0) return `stopped: ${listed(storage.stopped, 2)}`
  return storage.delayed.length > 0 ? `slowed: ${listed(storage.delayed, 2)}` : 'flow'
}

const seenText = (detector: MetadataAccessReport['failureDetector']): string => {
  if (detector === null) return 'unknown'
  const { alive, others, lonely } = detector
  return `${alive} of ${alive + others}${lonely === true ? ', lonely' : ''}`
}

const nodeMark = ({ read, storage, failureDetector, metricsError }: MetadataAccessReport): TableMark => {
  if (read.error !== null && isSkipped(read.error)) return outcomeMarks.skipped
  if (read.error !== null || (storage?.stopped.length ?? 0) > 0) return bad
  const troubled =
    (storage?.delayed.length ?? 0) > 0 ||
    (storage?.backgroundErrors ?? 0) > 0 ||
    (failureDetector?.others ?? 0) > 0 ||
    failureDetector?.lonely === true
  if (troubled) return warning
  return metricsError === null ? good : unknown
}

/** Why reads failed or metrics are missing. Each reason is shown once. */
const notes = (page: Page, nodes: readonly MetadataAccessReport[]): Block => {
  const all = nodes.flatMap(({ node, read, metricsError }) =>
    [read.error, metricsError].flatMap((error) => (error === null ? [] : [{ node, error }])),
  )
  const byReason = Map.groupBy(all, ({ error }) => `${error.code} ${error.message}`)
  return [...byReason].flatMap(([reason, own]) =>
    hanging('    ', wrap(`${listed([...new Set(own.map(({ node }) => node))])}: ${reason}`, page.width - 4)),
  )
}
