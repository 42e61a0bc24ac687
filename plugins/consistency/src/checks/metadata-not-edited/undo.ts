import { logWithId, nodeKey } from '@restate-preflight/core'
import { changesOfEdit, type MetadataEdit, type TypedMetadata } from '@restate-preflight/core/helpers'
import {
  formatNodeId,
  type Log,
  type LogletTails,
  type NodesConfiguration,
  type PartitionTable,
  type Segment,
} from '@restate-preflight/core/model'
import { type PatchOperation, toExactJson } from '../../repairs.ts'

type Patch = readonly PatchOperation[]

/** What a patch depends on besides the two values. */
interface Circumstances {
  /** The IDs of the nodes or logs in their stored order. */
  readonly order: readonly number[] | undefined
  readonly tails: LogletTails | undefined
}

/** Linux limits an argument to 128 kB. */
const maxLength = 100_000

/**
 * The JSON patch that undoes an edit. It is empty unless all nodes still run as they did with the good value, or the log servers confirm
 * that value. It is also empty if Restate may have changed the same fields since.
 */
export const undoPatch = (
  edit: MetadataEdit,
  now: TypedMetadata,
  { order = [], tails }: Circumstances,
): Patch => {
  const { good, witnesses, undone } = edit
  const hasNoneStarted = witnesses?.started === 'none'
  const mayBeConfirmed = witnesses?.started === 'some' && good.kind === 'logs'
  // After another edit was undone, the good value would bring that edit back.
  if (undone !== undefined || !(hasNoneStarted || mayBeConfirmed)) return []
  const changed = new Set(changesOfEdit(edit, now).map(({ subject }) => subject.id))
  if (good.kind === 'partition-table') return fitting([forTable(good.value)])
  if (good.kind === 'nodes-configuration' && now.kind === good.kind)
    return forNames(good.value, now.value, changed, order)
  if (good.kind !== 'logs' || now.kind !== good.kind) return []
  const isOnlyWrite = hasNoneStarted && now.value.version === good.value.version + 1
  const logs = good.value.logs.filter((log) => changed.has(String(log.id)) && !log.chain.some(isLossy))
  return fitting(
    logs.map((log) => {
      const stored = logWithId(now.value, String(log.id))?.chain
      // Restate creates a removed log again within seconds, and its replicas then mark themselves as broken on disk.
      if (stored === undefined || !order.includes(log.id)) return []
      const path = `/logs/${order.indexOf(log.id)}/1/chain`
      if (isOnlyWrite || isStillCurrent(log, stored, tails)) return forChain(log.chain, stored, path)
      return hasNoneStarted ? forNodesets(log.chain, stored, path) : []
    }),
  )
}

/** The next run prints the patches that do not fit. */
const fitting = (patches: readonly Patch[]): Patch => {
  const operations: PatchOperation[] = []
  let length = 0
  for (const patch of patches) {
    length += toExactJson(patch).length
    if (length > maxLength) break
    operations.push(...patch)
  }
  return operations
}

const forTable = ({ partitions }: PartitionTable): Patch => [
  { op: 'add', path: '/num_partitions', value: partitions.length },
  {
    op: 'add',
    path: '/partitions',
    value: partitions.map(({ id, start, end, columnFamily, database }) => [
      id,
      { key_range: { start: BigInt(start), end: BigInt(end) }, cf_name: columnFamily, db_name: database },
    ]),
  },
]

const forNames = (
  good: NodesConfiguration,
  now: NodesConfiguration,
  changed: ReadonlySet<string>,
  order: readonly number[],
): Patch => {
  const names = new Map(
    good.nodes.filter(({ id }) => changed.has(nodeKey(id))).map(({ id, name }) => [id, name]),
  )
  const renamed = now.nodes.filter(({ id, name }) => (names.get(id) ?? name) !== name)
  const lookup = new Map(now.nodes.map(({ id, name }) => [names.get(id) ?? name, id]))
  // A node that has restarted since the edit has registered again under its name.
  if (renamed.length === 0 || lookup.size < now.nodes.length || order.length === 0) return []
  return [
    ...renamed.map(({ id }): PatchOperation => ({
      op: 'add',
      path: `/nodes/${order.indexOf(id)}/1/Node/name`,
      value: names.get(id),
    })),
    { op: 'add', path: '/name_lookup', value: Object.fromEntries(lookup) },
  ]
}

/** Whether the log servers still write to the last good segment, and Restate has not continued the edited chain. */
const isStillCurrent = (
  { id, chain }: Log,
  stored: readonly Segment[],
  tails: LogletTails | undefined,
): boolean => {
  const last = chain.at(-1)
  if (last === undefined || tails === undefined || tails.unanswered.length > 0) return false
  const newest = tails.copies.filter(({ logId, segment }) => logId === id && segment >= last.index)
  return (
    newest.length > 0 &&
    newest.every(({ segment, isSealed }) => segment === last.index && !isSealed) &&
    stored.every(({ index }) => index < last.index)
  )
}

/** A snapshot does not have the exact parameters of these kinds. */
const isLossy = ({ loglet }: Segment): boolean => loglet.kind === 'sealed' || loglet.kind === 'unreadable'

/** Keeps the segments up to the first one that differs. */
const forChain = (chain: readonly Segment[], stored: readonly Segment[], path: string): Patch => {
  const kept = chain.findIndex(
    (segment, position) => JSON.stringify(segment) !== JSON.stringify(stored[position]),
  )
  if (kept <= 0) return [{ op: 'add', path, value: chain.map(storedForm) }]
  return [
    ...stored.slice(kept).map((): PatchOperation => ({ op: 'remove', path: `${path}/${kept}` })),
    ...chain
      .slice(kept)
      .map((segment): PatchOperation => ({ op: 'add', path: `${path}/-`, value: storedForm(segment) })),
  ]
}

/** Keeps later segments. A sequencer writes to the nodeset that it has started with, so the same sequencer shows where the records are. */
const forNodesets = (chain: readonly Segment[], stored: readonly Segment[], path: string): Patch => {
  const withoutNodeset = (segment?: Segment): string =>
    JSON.stringify({ ...segment, loglet: { ...segment?.loglet, nodeset: [] } })
  if (chain.some((segment, position) => withoutNodeset(segment) !== withoutNodeset(stored[position])))
    return []
  return chain.map(({ loglet }, position) => ({
    op: 'add',
    path: `${path}/${position}/1/params`,
    value: paramsOf(loglet),
  }))
}

/** Without the optional time of its creation, which a snapshot has only in milliseconds. */
const storedForm = ({ baseLsn, index, loglet }: Segment): unknown => [
  BigInt(baseLsn),
  { index, kind: loglet.kind, params: paramsOf(loglet) },
]

const paramsOf = (loglet: Segment['loglet']): string => {
  switch (loglet.kind) {
    case 'replicated': {
      const { logletId, sequencer, replication, nodeset } = loglet
      return toExactJson({
        loglet_id: BigInt(logletId),
        sequencer: formatNodeId(sequencer),
        replication,
        nodeset,
      })
    }
    case 'local':
    case 'in-memory':
      return loglet.params
    case 'sealed':
    case 'unreadable':
      throw new RangeError(`a segment that is ${loglet.kind} cannot be written back`)
  }
}
