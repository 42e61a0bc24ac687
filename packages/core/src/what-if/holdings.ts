import { isMetadataMember, type Loglet, type RegisteredNode } from '../model/index.ts'
import type { ClusterParts } from './parts-of.ts'
import { isActiveWorkerNode } from '../cluster/quorum.ts'

/** What some nodes have, or can still get. */
export interface Holdings {
  readonly partitions: readonly string[]
  /** The partitions whose nodes could not be read. */
  readonly unread: readonly string[]
  /** The logs whose new records they store. */
  readonly written: readonly string[]
  /** The other logs of which they have records. */
  readonly older: readonly string[]
  /** The logs with a segment on a single node. The metadata does not say on which. */
  readonly onOneNode: readonly string[]
  readonly voting: readonly RegisteredNode[]
  readonly active: readonly RegisteredNode[]
  readonly writable: readonly RegisteredNode[]
}

/** The replicas, records and votes of some nodes. */
export const findHoldings = (
  { configuration, table, epochs, logs: { logs }, servers }: ClusterParts,
  ids: ReadonlySet<number>,
): Holdings => {
  const isUsed = (nodes: readonly number[] = []): boolean => nodes.some((id) => ids.has(id))
  const own = configuration.nodes.filter(({ id }) => ids.has(id))
  const stored = logs.filter(({ chain }) => chain.some(({ loglet }) => isUsed(nodesetOf(loglet))))
  const written = stored.filter(({ chain }) => isUsed(nodesetOf(chain.at(-1)?.loglet)))
  // Like restatectl, which uses the nodes configuration, and also if any server still counts on the node.
  const members = [...servers.values()].flatMap((view) => Object.keys(view.configuration?.members ?? {}))
  return {
    partitions: [...epochs]
      .filter(([, epoch]) => isUsed(epoch?.current.replicaSet) || isUsed(epoch?.next?.replicaSet))
      .map(([id]) => id),
    unread: listIds(table.partitions).filter((id) => !epochs.has(id)),
    written: listIds(written),
    older: listIds(stored.filter((log) => !written.includes(log))),
    onOneNode: listIds(logs.filter(({ chain }) => chain.some(({ loglet }) => isOnOneNode(loglet)))),
    voting: own.filter((node) => members.includes(String(node.id)) || isMetadataMember(node)),
    active: own.filter(isActiveWorkerNode),
    writable: own.filter(({ storageState }) => storageState === 'read-write'),
  }
}

/** Whether a node has nothing, and can get nothing. */
export const isDrained = (parts: ClusterParts, id: number): boolean =>
  Object.values({ ...findHoldings(parts, new Set([id])) }).every(({ length }) => length === 0)

/** The log servers of a segment. */
export const nodesetOf = (loglet: Loglet | undefined): readonly number[] =>
  loglet?.kind === 'replicated' ? loglet.nodeset : []

const isOnOneNode = ({ kind }: Loglet): boolean => kind !== 'replicated' && kind !== 'sealed'

const listIds = (items: readonly { readonly id: number }[]): readonly string[] =>
  items.map(({ id }) => String(id))
