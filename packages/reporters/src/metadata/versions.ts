import { counted, type NameOf, nodeNames } from '@restate-preflight/core'
import type { MetadataNode } from '@restate-preflight/core/host'
import {
  cellText,
  type ComparedCell,
  type MetadataVersionsReport,
  type RaftMemberRow,
  type VersionRelation,
  type VersionRow,
} from '@restate-preflight/engine'
import { hanging, wrap, wrapParts } from '../screen/layout.ts'
import { joinBlocks, pageOf, type Block, type ScreenMark, type Page } from '../screen/page.ts'
import { printable } from '../printable.ts'
import { fittingTable, none, tableLines, type Column } from '../screen/table.ts'
import type { ReporterOptions } from '../reporter.ts'
import { readErrorLines } from './get.ts'

/** The versions of all keys for people: in the caches, in the store as read through each node, and on its members. */
export const metadataVersionsPretty = (
  original: MetadataVersionsReport,
  options: ReporterOptions = {},
): string => {
  const page = pageOf(options)
  const report = printable(original)
  const { keys, error } = report
  const name = nodeNames(report.nodes)
  const members = report.members.map((member) => ({
    ...member,
    node: name(member.node),
    leader: member.leader && name(member.leader),
  }))
  const cachedKeys = keys.filter(({ cached }) => Object.values(cached).some((cell) => cell !== null))
  return joinBlocks([
    ...matrix(page, 'Node caches', cachedKeys, report.nodes, ({ cached }) => cached),
    ...matrix(page, 'Metadata store, read through each node', keys, report.nodes, ({ through }) => through),
    memberLines(page, members),
    error === null ? [] : readErrorLines(page, error),
    differences(report, name).flatMap((text) => hanging('  • ', wrap(text, page.width - 4))),
    wrapParts(summaryOf(report), page.width).map(page.style.faint),
  ])
}

const summaryOf = ({ keys, rpcs, error }: MetadataVersionsReport): readonly string[] => {
  if (error !== null) return ['the store could not be read', counted(rpcs, 'RPC')]
  const has = (wanted: readonly VersionRelation[]) =>
    keys.filter(({ cached, through }) =>
      [...Object.values(cached), ...Object.values(through)].some(
        (cell) => cell !== null && wanted.includes(cell.relation),
      ),
    ).length
  const differing = has(['behind', 'ahead'])
  const unknown = has(['unknown'])
  return [
    differing === 0 ? 'no differences' : `${counted(differing, 'key')} with differences`,
    ...(unknown === 0 ? [] : [`${unknown} not fully read`]),
    counted(rpcs, 'RPC'),
  ]
}

/** The differences in words: the node, the key, and the number of versions. */
const differences = ({ keys }: MetadataVersionsReport, name: NameOf): readonly string[] =>
  keys.flatMap(({ key, store, cached, through }) => [
    ...Object.entries(cached).flatMap(([node, cell]) =>
      difference(key, store, `the cache of ${name(node)}`, cell),
    ),
    ...Object.entries(through).flatMap(([node, cell]) =>
      difference(key, store, `the store through ${name(node)}`, cell),
    ),
  ])

const difference = (
  key: string,
  store: number | null,
  place: string,
  cell: ComparedCell | null,
): readonly string[] => {
  if (cell === null || cell.error !== null) return []
  if (cell.relation !== 'behind' && cell.relation !== 'ahead') return []
  return [
    `${key}: ${place} has ${cell.version === null ? 'no version' : `version ${cell.version}`} instead of ${store ?? 'none'} (${cell.distance} ${cell.relation})`,
  ]
}

/** Shows as many node columns as possible, and the others in further tables. */
const matrix = (
  page: Page,
  title: string,
  rows: readonly VersionRow[],
  nodes: readonly MetadataNode[],
  cellsOf: (row: VersionRow) => { readonly [node: string]: ComparedCell | null },
): readonly Block[] => {
  if (rows.length === 0 || nodes.length === 0) return []
  const mark = (row: VersionRow): Pick<ScreenMark, 'glyph' | 'tone'> => {
    const cells = Object.values(cellsOf(row))
    if (cells.some((cell) => cell?.relation === 'behind' || cell?.relation === 'ahead'))
      return { glyph: '▲', tone: 'warning' }
    return cells.some((cell) => cell?.relation === 'unknown')
      ? { glyph: '?', tone: 'warning' }
      : { glyph: '✓', tone: 'good' }
  }
  for (let width = nodes.length; width > 0; width--) {
    const tables = chunks(nodes, width).map((shown) =>
      fittingTable(
        page,
        rows,
        [keyColumn, storeColumn, ...shown.map((node) => nodeColumn(node, cellsOf))],
        mark,
      ),
    )
    if (tables.every((table) => table !== null)) {
      return tables.map((table, index) => [
        ...(index === 0 ? [page.style.strong(title)] : []),
        ...tableLines(table, rows),
      ])
    }
  }
  return [rows.map((row) => `${mark(row).glyph} ${row.key}  store ${row.store ?? none}`)]
}

const keyColumn: Column<VersionRow> = { title: 'KEY', text: ({ key }) => key, rank: 0 }
const storeColumn: Column<VersionRow> = {
  title: 'STORE',
  text: ({ store, storeRead }) => (storeRead ? String(store ?? 'absent') : '?'),
  alignRight: true,
  rank: 0,
}

const nodeColumn = (
  node: MetadataNode,
  cellsOf: (row: VersionRow) => { readonly [node: string]: ComparedCell | null },
): Column<VersionRow> => ({
  title: nodeNames([node])(node.key),
  text: (row) => cellText(cellsOf(row)[node.key] ?? null),
  rank: 0,
})

const chunks = <T>(items: readonly T[], size: number): readonly (readonly T[])[] =>
  Array.from({ length: Math.ceil(items.length / size) }, (_, index) =>
    items.slice(index * size, (index + 1) * size),
  )

const memberColumns: readonly Column<RaftMemberRow>[] = [
  { title: 'MEMBER', text: ({ node }) => node, rank: 0 },
  {
    title: 'STATUS',
    text: ({ status, error }) => status ?? `no answer${error === null ? '' : ` ${error.code}`}`,
    rank: 0,
  },
  { title: 'LEADER', text: ({ leader, error }) => (error === null ? (leader ?? 'none') : none), rank: 0 },
  { title: 'TERM', text: ({ term }) => term ?? none, alignRight: true, rank: 0 },
  { title: 'APPLIED', text: ({ applied }) => applied ?? none, alignRight: true, rank: 0 },
  { title: 'COMMITTED', text: ({ committed }) => committed ?? none, alignRight: true, rank: 1 },
  { title: 'SNAPSHOT', text: ({ snapshotIndex }) => snapshotIndex ?? none, alignRight: true, rank: 2 },
]

const memberLines = (page: Page, members: readonly RaftMemberRow[]): Block => {
  if (members.length === 0) return []
  const leaders = new Set(members.flatMap(({ leader }) => leader ?? []))
  const table = fittingTable(page, members, memberColumns, ({ status, leader, error }) =>
    error !== null
      ? { glyph: '✗', tone: 'bad' }
      : status === 'member' && (leader === null || leaders.size > 1)
        ? { glyph: '▲', tone: 'warning' }
        : { glyph: '✓', tone: 'good' },
  )
  const title = 'Status of each metadata server (up to 5 s old)'
  return table === null ? [] : [page.style.strong(title), ...tableLines(table, members)]
}
