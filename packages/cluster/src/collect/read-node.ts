import { errorCodes } from '@restate-preflight/core/host'
import {
  MetadataKind,
  rpcs,
  toCachedValue,
  toClusterStateView,
  toGossipView,
  toIdent,
  toMetadataServerView,
} from '@restate-preflight/wire'
import type { MetadataValue, NodesConfiguration } from '@restate-preflight/core/model'
import { mapReply, type Reply } from '../transport/reply.ts'
import type { Contact, NodeReplies, RepliesByName } from './contact.ts'
import { decoders } from './decoding.ts'
import { readMetrics } from './metrics.ts'
import type { NodeQuestions } from './plan.ts'
import { readKey } from './routes.ts'
import type { Collection } from './collection.ts'
import { isNeededInsteadOfStore, type CacheReply } from './instead-of-store.ts'

/**
 * Sends all requests at once, except those to caches that replace the metadata store. Calls `onReply` after each answer. Resolves when
 * all are answered or have failed.
 */
export const readNode = async (
  contact: Contact,
  questions: NodeQuestions | null,
  collection: Asking,
  onReply: (reply: keyof NodeReplies) => void,
): Promise<void> => {
  const wanted = readers.filter(({ question }) => question === null || Boolean(questions?.[question]))
  await Promise.all(
    wanted.map(async ({ key, question, read }) => {
      if (isCache(question) && questions?.[question] === 'instead') {
        if (!(await isNeededInsteadOfStore(question, contact, collection))) return
      }
      await read(contact, collection)
      onReply(key)
    }),
  )
}

const isCache = (question: keyof NodeQuestions | null): question is CacheReply =>
  question === 'cachedNodes' || question === 'cachedPartitionTable' || question === 'cachedLogs'

type Asking = Pick<Collection, 'call' | 'changes' | 'contacts' | 'found' | 'largeCall' | 'store'>

interface Reader {
  readonly key: keyof NodeReplies
  /** Null for requests that are always sent. */
  readonly question: keyof NodeQuestions | null
  readonly read: (contact: Contact, collection: Asking) => Promise<void>
}

const reader = <K extends keyof NodeReplies>(
  key: K,
  question: keyof NodeQuestions | null,
  ask: (contact: Contact, collection: Asking) => Promise<RepliesByName[K]>,
): Reader => ({
  key,
  question,
  read: async (contact, collection) => {
    contact.replies[key] = await ask(contact, collection)
  },
})

const cache = async <T>(
  contact: Contact,
  collection: Asking,
  kind: MetadataKind,
  decode: (encoded: Uint8Array) => T,
): Promise<Reply<T>> => {
  const call = kind === MetadataKind.NODES_CONFIGURATION ? collection.call : collection.largeCall
  const reply = await contact.session.call(rpcs.getMetadata, { kind }, call)
  return mapReply(reply, ({ encoded }) => decode(encoded))
}

/**
 * A node that has not joined asks a random configured metadata server, but not the same one twice in a row. It can be one of them
 * itself (see `ChannelManager` in Restate). Because its own reads come in between, it may name itself several times in a row: for a
 * node with one other address, 3 requests missed it in 3 of 180 tests. A node that names several servers is asked less often, because
 * each of them is contacted.
 */
const maxAsks = { ofOneThatNamesOne: 10, ofOneThatNamesSeveral: 5 }

const readConfiguration = async (
  contact: Contact,
  collection: Asking,
): Promise<Reply<MetadataValue<NodesConfiguration> | null>> => {
  const named = new Set<string | undefined>()
  for (let asks = 1; ; asks++) {
    const reply = await readKey(contact.proxy, 'nodes_config', decoders.nodesConfiguration, collection.call)
    if (reply.ok || reply.error.code !== errorCodes.storeNotProvisioned) return reply
    collection.found.unprovisionedPeer(reply.error)
    named.add(reply.error.peer)
    if (asks >= (named.size === 1 ? maxAsks.ofOneThatNamesOne : maxAsks.ofOneThatNamesSeveral)) return reply
  }
}

/** In the order in which they are sent. Replies that others wait for come first. */
const readers: readonly Reader[] = [
  reader('linearizableRead', 'linearizableRead', readConfiguration),
  reader('ident', null, async ({ session }, { call }) =>
    mapReply(await session.call(rpcs.getIdent, {}, call), toIdent),
  ),
  reader('cachedNodes', 'cachedNodes', (contact, collection) =>
    cache(contact, collection, MetadataKind.NODES_CONFIGURATION, (bytes) =>
      toCachedValue(bytes, decoders.nodesConfiguration),
    ),
  ),
  reader('metadataServer', 'metadataServer', async ({ session }, { call }) =>
    mapReply(await session.call(rpcs.metadataServerStatus, {}, call), toMetadataServerView),
  ),
  reader('cachedPartitionTable', 'cachedPartitionTable', (contact, collection) =>
    cache(contact, collection, MetadataKind.PARTITION_TABLE, (bytes) =>
      toCachedValue(bytes, decoders.partitionTable),
    ),
  ),
  reader('cachedLogs', 'cachedLogs', (contact, collection) =>
    cache(contact, collection, MetadataKind.LOGS, (bytes) => toCachedValue(bytes, decoders.logs)),
  ),
  reader('clusterState', 'clusterState', async ({ session }, { largeCall }) =>
    mapReply(await session.call(rpcs.getClusterState, {}, largeCall), toClusterStateView),
  ),
  reader('gossip', 'gossip', async ({ session }, { call }) =>
    mapReply(await session.query('nodes', call), ({ rows }) => toGossipView(rows)),
  ),
  reader('metrics', 'metrics', readMetrics),
]
