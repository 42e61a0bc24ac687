import { nodeName, type NodeState } from '@restate-preflight/core'
import { ageText, isSkipped } from '@restate-preflight/core/host'
import type { NodeReport } from '@restate-preflight/engine'
import { hanging, wrap } from '../screen/layout.ts'
import { outcomeMarks } from '../screen/marks.ts'
import type { Block, ScreenMark, Page } from '../screen/page.ts'
import { fittingTable, none, type Column } from '../screen/table.ts'
import { sortedByName } from '../node-names.ts'

/** A row for each node, and below it why it is not serving, and roles with an unusual status. */
export const nodeLines = (page: Page, nodes: readonly NodeReport[]): Block => {
  if (nodes.length === 0) return []
  const isMixed = (of: (node: NodeReport) => string | null) =>
    new Set(nodes.flatMap((node) => of(node) ?? [])).size > 1
  const shown = columns.filter(({ isDetail, differsBy }) => {
    if (isDetail === true && page.verbose) return true
    return differsBy === undefined ? isDetail !== true : isMixed(differsBy)
  })
  const table = fittingTable(page, nodes, shown, nodeMark)
  // A node that has not joined is shown with its address, which may be too long for a line.
  const lineOf = table?.lineOf ?? ((node) => `${nodeMark(node).glyph} ${nodeName(node)} ${nodeWord(node)}`)
  return [
    ...(table === null ? [] : [table.head]),
    ...sortedByName(nodes).flatMap((node) => [lineOf(node), ...noteLines(page, node)]),
  ]
}

const column = (
  title: string,
  rank: number,
  text: (node: NodeReport) => string | number | null | undefined,
): Column<NodeReport> => ({
  title,
  rank,
  text: (node) => String(text(node) ?? none),
})

interface NodeColumn extends Column<NodeReport> {
  /** Shown with -v. */
  readonly isDetail?: true
  /** Shown if the nodes differ in this value. */
  readonly differsBy?: (node: NodeReport) => string | null
}

const columns: readonly NodeColumn[] = [
  column('NODE', 0, nodeName),
  column('STATE', 0, (node) => nodeWord(node)),
  {
    ...column('CLUSTER', 0, ({ fingerprint }) => fingerprint && `…${fingerprint.slice(-4)}`),
    differsBy: ({ fingerprint }) => fingerprint,
  },
  { ...column('UP', 2, ({ ageSeconds }) => age(ageSeconds)), alignRight: true },
  { ...column('LEADS', 2, ({ partitions }) => partitions?.leads), alignRight: true },
  { ...column('FOLLOWS', 5, ({ partitions }) => partitions?.follows), alignRight: true, isDetail: true },
  { ...column('VERSION', 3, ({ version }) => version), isDetail: true, differsBy: ({ version }) => version },
  { ...column('LOCATION', 4, ({ location }) => location), isDetail: true },
  column('ADDRESS', 1, ({ id, address }) => (id === address ? null : address)),
]

const noteLines = (page: Page, node: NodeReport): Block => {
  const { state, because, error, address } = node
  // The message of a failed connection would repeat the address in the row.
  const isConnection = error?.target === address && error.message === because
  const why = (isConnection ? error.failedLayer : undefined) ?? because
  const notes = [
    ...((state === 'serving' && error === null) || state === 'awaiting-provisioning' || why === ''
      ? []
      : [error === null ? why : `${why} (${error.code})`]),
    ...unusualRoles(node),
  ]
  return notes.flatMap((note) => hanging('    ', wrap(note, page.width - 4).map(page.style.faint)))
}

/** Roles of a node that has not joined are not expected to be ready. */
const unusualRoles = ({ roleStatuses, registered, state, roles }: NodeReport): readonly string[] => {
  const hasJoined = state !== 'awaiting-provisioning' && state !== 'orphan'
  const said = {
    ...(hasJoined
      ? {
          admin: roleStatuses?.admin,
          worker: roleStatuses?.worker,
          'log-server': roleStatuses?.logServer,
          'metadata-server': roleStatuses?.metadataServer,
        }
      : {}),
    'the state of its worker': roles.includes('worker') ? registered?.workerState : null,
    'the state of its log storage': roles.includes('log-server') ? registered?.storageState : null,
  }
  const unusual = Object.entries(said).filter(([, status]) => status != null && !usualStatuses.has(status))
  return unusual.length === 0 ? [] : [unusual.map(([role, status]) => `${role} is ${status}`).join(', ')]
}

const usualStatuses: ReadonlySet<string> = new Set(['ready', 'member', 'standby', 'active', 'read-write'])

const wrong = { glyph: '✗', tone: 'bad' } as const
const onTheWay = { glyph: '…', tone: 'notice' } as const

const nodeMarks: Readonly<Record<NodeState, Pick<ScreenMark, 'glyph' | 'tone'>>> = {
  unreachable: wrong,
  hung: wrong,
  booting: onTheWay,
  'awaiting-provisioning': { glyph: '○', tone: 'notice' },
  orphan: wrong,
  joining: onTheWay,
  starting: onTheWay,
  serving: { glyph: '✓', tone: 'good' },
  zombie: wrong,
  isolated: wrong,
  'shutting-down': onTheWay,
}

type NodeOutcome = Pick<NodeReport, 'state'> & Partial<Pick<NodeReport, 'error'>>

const wasSkipped = ({ error }: NodeOutcome): boolean => error != null && isSkipped(error)

export const nodeMark = (node: NodeOutcome): Pick<ScreenMark, 'glyph' | 'tone'> =>
  wasSkipped(node) ? outcomeMarks.skipped : nodeMarks[node.state]

/** The state of a node for people. Nodes that were not asked may well be reachable. */
export const nodeWord = (node: NodeOutcome): string => (wasSkipped(node) ? 'not checked' : node.state)

/** The uptime of a node, for tables. */
export const age = (seconds: number | null): string => (seconds === null ? none : ageText(1_000 * seconds))
