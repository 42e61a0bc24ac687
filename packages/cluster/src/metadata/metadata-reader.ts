import { errorRecord, type ErrorRecord, facts, nodeKey, type Snapshot } from '@restate-preflight/core'
import { cachedVersion, isCachedKey } from '@restate-preflight/core/helpers'
import {
  formatNodeId,
  plainAddress,
  type Ident,
  type MetadataServerView,
} from '@restate-preflight/core/model'
import { factOf, type MetadataAt, type MetadataNode, type VersionCell } from '@restate-preflight/core/host'
import { rpcs, toIdent, type VersionedValue } from '@restate-preflight/wire'
import { assemble } from '../assemble/assemble.ts'
import { mapContactsToNodes, type SnapshotMember } from '../collect/members.ts'
import type { AllCollected } from '../collect/admin-readers.ts'
import type { Contact, Route } from '../collect/contact.ts'
import { readCached } from '../collect/read-cached.ts'
import { mostTelling, readThroughAny, type StoreRead } from '../collect/read-through-any.ts'
import { readStored, readVersion, routesAmong } from '../collect/routes.ts'
import { createMeter } from '../transport/meter.ts'
import type { Reply } from '../transport/reply.ts'
import type { CallContext } from '../transport/session.ts'
import type { Secrets } from './content.ts'
import { toMetadataRead, unread, type MetadataRead } from './read.ts'

/** A registered node, or one that answered. */
export interface ReaderNode extends MetadataNode {
  /** Null if it does not answer. */
  readonly ident: Ident | null
  /** Why it does not answer. */
  readonly error: ErrorRecord | null
  /** Undefined if it was not asked, because it does not have the role. */
  readonly metadataServer: MetadataServerView | ErrorRecord | undefined
}

/** The value to read, and its source. */
export interface MetadataRequest {
  readonly key: string
  readonly at: MetadataAt
  /** The key of a node; null for any node that can answer. */
  readonly node: string | null
  /** How long the store may take to answer through any node. The transfer of `schema_registry` may take longer. Default: no limit of its own. */
  readonly patienceMs?: number
  /** Default: `hide`. */
  readonly secrets?: Secrets
}

/** The nodes at one moment, and functions to read metadata through them. */
export interface MetadataReader {
  readonly nodes: readonly ReaderNode[]
  /** Why no node answers; null if at least one does. */
  readonly silence: ErrorRecord | null
  /** The snapshot, for the lifecycle and advice. */
  readonly snapshot: Snapshot
  /** Finds a node by ID, name, address or `N3:2`; undefined if there is none. */
  find(word: string): ReaderNode | undefined
  /** Reads one key. Never rejects. */
  read(request: MetadataRequest): Promise<MetadataRead>
  /** Reads the version of a key from the store, through one node. */
  version(key: string, node: string): Promise<VersionCell>
  /**
   * The current state of the nodes. Nodes that answered early may have newer caches after the slow ones have answered. If there is no
   * time left, returns the earlier state.
   */
  nodesNow(): Promise<readonly ReaderNode[]>
  /** Number of RPCs so far. */
  rpcs(): number
}

export const readerOf = (
  collected: AllCollected,
  { signal, now }: { readonly signal: AbortSignal; readonly now: () => Date },
): MetadataReader => {
  const { members, own, keyOf } = mapContactsToNodes(collected)
  const meter = createMeter()
  const silence = silenceOf(collected)
  const call = { signal, meter }
  const snapshot = assemble(collected)
  const nodes = members.map((member) => nodeOf(member, snapshot))
  const contacts = new Map(members.map(({ entry, contact }) => [entry.key, contact] as const))
  const nodeOfRoute = ({ contact }: Route) => nodes.find(({ key }) => key === keyOf(contact)) ?? null

  const race = <T>(ask: (route: Route, context: CallContext) => Promise<Reply<T>>, patienceMs?: number) => {
    const { proxies } = routesAmong(own, false)
    const ending =
      patienceMs === undefined ? signal : AbortSignal.any([signal, AbortSignal.timeout(patienceMs)])
    return readThroughAny<T>(
      async (tried) => (ending.aborted ? null : (proxies.find((route) => !tried.has(route)) ?? null)),
      (route) => ask(route, { signal: ending, meter }),
      { now, signal: ending },
    )
  }
  /** A slow transfer looks like a node that hangs. So the nodes race for the version of the registry, and only the winner sends the value. */
  const findValue = async (
    key: string,
    patienceMs?: number,
  ): Promise<StoreRead<VersionedValue | undefined>> => {
    if (key === 'schema_registry') {
      const { reply, via } = await race((route, context) => readVersion(route, key, context), patienceMs)
      if (!reply.ok) return { reply, via }
      if (reply.value !== null && via !== null) return { reply: await readFromCluster(via, key, call), via }
    }
    return race((route, context) => readFromCluster(route, key, context), patienceMs)
  }
  const throughAny = async (asked: MetadataRequest) => {
    const found = await findValue(asked.key, asked.patienceMs)
    // The error of the node is more informative than the failed read.
    if (found.via === null && silence !== null) return unread(asked, null, silence)
    return toMetadataRead(asked, found.via === null ? null : nodeOfRoute(found.via), found.reply)
  }
  const throughLeader = async (asked: MetadataRequest) => {
    const { direct } = routesAmong(own, true)
    if (direct === null || direct === 'unknown') {
      // The leader may be known, but not reachable from here.
      const named = nodes.flatMap(({ metadataServer: server }) =>
        server !== undefined && 'leader' in server && server.leader !== null ? [nodeKey(server.leader)] : [],
      )
      const leader = nodes.find(({ key, error }) => named.includes(key) && error !== null)
      return unread(asked, leader ?? null, silence ?? leader?.error ?? errorRecord('RP4003'))
    }
    return toMetadataRead(asked, nodeOfRoute(direct), await readStored(direct, asked.key, call))
  }
  const throughNode = async (
    asked: MetadataRequest,
    node: ReaderNode,
    contact: Contact,
  ): Promise<MetadataRead> => {
    const { key, at } = asked
    if (node.error !== null) return unread(asked, node, node.error)
    switch (at) {
      case 'linearizable':
        return toMetadataRead(asked, node, await readStored(contact.proxy, key, call))
      case 'leader':
        return toMetadataRead(asked, node, await readStored(contact.direct, key, call))
      case 'cached': {
        if (!isCachedKey(key)) throw new Error(`nodes do not cache ${key}`)
        const read = toMetadataRead(asked, node, await readCached(contact, key, call))
        if (read.status !== 'present' || read.content.notUnpacked === undefined || node.ident === null)
          return read
        // A cache has no entry with a version, but the node reports it.
        const version = cachedVersion(node.ident, key)
        return { ...read, content: { ...read.content, version, bodyVersion: version } }
      }
    }
  }

  return {
    nodes,
    silence,
    snapshot,
    find: (word) => meanings.flatMap((means) => nodes.filter((node) => means(node, word)))[0],
    read: async (request) => {
      const { key, at } = request
      const named = request.node ?? (at === 'cached' ? firstAnswering(nodes) : null)
      if (named === null) {
        if (at === 'cached') return unread({ key, at }, null, silence ?? undefined)
        return at === 'leader' ? throughLeader(request) : throughAny(request)
      }
      const node = nodes.find((one) => one.key === named)
      const contact = contacts.get(named)
      if (node === undefined) throw new Error(`${named} is not a node of this snapshot`)
      if (contact == null) return unread({ key, at }, node, node.error ?? undefined)
      return throughNode(request, node, contact)
    },
    version: async (key, named) => {
      const node = nodes.find((one) => one.key === named)
      const contact = contacts.get(named)
      if (node?.error != null) return { status: 'unread', error: node.error }
      if (contact == null) throw new Error(`${named} answers without a contact`)
      const reply = await readVersion(contact.proxy, key, call)
      return reply.ok ? { status: 'read', version: reply.value } : { status: 'unread', error: reply.error }
    },
    nodesNow: () =>
      Promise.all(
        nodes.map(async (node) => {
          const session = contacts.get(node.key)?.session
          if (node.ident === null || session === undefined || signal.aborted) return node
          const reply = await session.call(rpcs.getIdent, {}, call)
          return reply.ok
            ? { ...node, ident: toIdent(reply.value) }
            : { ...node, ident: null, error: reply.error }
        }),
      ),
    rpcs: () => collected.cost.rpcs + meter.cost(0).rpcs,
  }
}

/** Like `readStored`, but fails if the key is missing because the node uses an empty store, so that another node is asked. */
const readFromCluster = async (
  route: Route,
  key: string,
  call: CallContext,
): Promise<Reply<VersionedValue | undefined>> => {
  const reply = await readStored(route, key, call)
  if (!reply.ok || reply.value !== undefined) return reply
  const configuration = await readStored(route, 'nodes_config', call)
  if (!configuration.ok) return configuration
  if (configuration.value !== undefined) return reply
  return { ok: false, askedAt: reply.askedAt, gaveUpAt: configuration.readAt, error: errorRecord('RP4001') }
}

const nodeOf = ({ entry, contact }: SnapshotMember, snapshot: Snapshot): ReaderNode => {
  const { key, name, address } = entry
  const { ident, metadataServer } = contact?.replies ?? {}
  const known = factOf(snapshot, facts.ident, key)
  return {
    key,
    name,
    address,
    ident: ident?.ok === true ? ident.value : null,
    error:
      ident?.ok === true ? null : (ident?.error ?? (known.status === 'unavailable' ? known.error : null)),
    metadataServer:
      metadataServer === undefined
        ? undefined
        : metadataServer.ok
          ? metadataServer.value
          : metadataServer.error,
  }
}

/** The ways to name a node, most specific first. Case-sensitive, because the node named n2 need not be N2. */
const meanings: readonly ((node: ReaderNode, word: string) => boolean)[] = [
  ({ key }, word) => key === word,
  ({ name }, word) => name === word,
  ({ key }, word) => key === `N${word}`,
  ({ ident }, word) => ident?.nodeId != null && formatNodeId(ident.nodeId) === word,
  ({ address, ident }, word) =>
    [address, ...(ident?.advertisedAddresses ?? [])].some(
      (one) => withoutScheme(one) === withoutScheme(word),
    ),
]

/** With or without the scheme. */
const withoutScheme = (address: string): string =>
  plainAddress(address.toLowerCase().replace(/^https?:\/\//, ''))

const firstAnswering = (nodes: readonly ReaderNode[]): string | null =>
  nodes.find(({ error }) => error === null)?.key ?? null

/** Why no node answers; null if at least one does. */
const silenceOf = ({ contacts }: AllCollected): ErrorRecord | null => {
  const idents = contacts.flatMap(({ replies }) => replies.ident ?? [])
  if (idents.some(({ ok }) => ok)) return null
  return (
    mostTelling(
      idents.flatMap((ident) => (ident.ok ? [] : [ident.error])),
      (error) => error,
    ) ?? errorRecord('RP6004')
  )
}
