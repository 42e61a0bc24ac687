import type {
  ClusterStateView,
  GossipView,
  Ident,
  Logs,
  MetadataServerView,
  MetadataValue,
  NodeClock,
  NodeMetrics,
  NodesConfiguration,
  PartitionTable,
  RegisteredNode,
} from '@restate-preflight/core/model'
import type { Reply } from '../transport/reply.ts'
import type { Session } from '../transport/session.ts'

/** An address, and its replies so far. */
export interface Contact {
  readonly session: Session
  /** Whether the user gave the address. */
  readonly given: boolean
  /** Only GetIdent is called, because everything else is read through another address of the same node. */
  readonly identOnly: boolean
  readonly replies: NodeReplies
  /** The name of the node; read only if the node cannot be identified otherwise. */
  name?: string
  /** The name of the node that its metrics are from. */
  metricsFrom?: string | undefined
  /** Reads the store through the node, which forwards to the metadata leader. */
  readonly proxy: Route
  /** Reads the store from the node itself, which works only for the metadata leader. */
  readonly direct: Route
}

/** A way to the metadata store. */
export interface Route {
  readonly contact: Contact
  readonly kind: 'proxy' | 'direct'
  /** Whether a read has succeeded through this route in this collection. */
  proven: boolean
}

/** Facts that were not requested are missing. */
export type NodeReplies = Partial<RepliesByName>

export interface RepliesByName {
  ident: Reply<Ident>
  cachedNodes: Reply<MetadataValue<NodesConfiguration>>
  cachedPartitionTable: Reply<MetadataValue<PartitionTable>>
  cachedLogs: Reply<MetadataValue<Logs>>
  cachedRegistry: Reply<MetadataValue<{ readonly version: number }>>
  metadataServer: Reply<MetadataServerView>
  clusterState: Reply<ClusterStateView>
  /** nodes_config from the store; null if the key does not exist. */
  linearizableRead: Reply<MetadataValue<NodesConfiguration> | null>
  metrics: Reply<NodeMetrics>
  gossip: Reply<GossipView>
  clock: Reply<NodeClock>
}

export const createContact = (
  session: Session,
  { given, identOnly }: Pick<Contact, 'given' | 'identOnly'>,
): Contact => {
  const contact: Contact = {
    session,
    given,
    identOnly,
    replies: {},
    get proxy() {
      return proxy
    },
    get direct() {
      return direct
    },
  }
  const proxy: Route = { contact, kind: 'proxy', proven: false }
  const direct: Route = { contact, kind: 'direct', proven: false }
  return contact
}

/** The fingerprint of a contact, from the store or from its cache; undefined if unknown. */
export const fingerprintOf = ({ replies }: Contact): string | undefined =>
  configurationIn(replies.linearizableRead)?.clusterFingerprint ??
  configurationIn(replies.cachedNodes)?.clusterFingerprint ??
  undefined

/** Whether a contact has identified itself as this node of this cluster. */
export const isNode = (contact: Contact, node: RegisteredNode, configuration: NodesConfiguration): boolean =>
  contact.replies.ident?.ok === true &&
  contact.replies.ident.value.nodeId?.id === node.id &&
  (fingerprintOf(contact) ?? configuration.clusterFingerprint) === configuration.clusterFingerprint

/**
 * The contacts of the collected cluster: the one that most of the given addresses belong to, or else the first one found. Nodes
 * without a fingerprint may still belong to it.
 */
export const ownContacts = (contacts: readonly Contact[]): readonly Contact[] => {
  const given = contacts.filter((contact) => contact.given && fingerprintOf(contact) !== undefined)
  const [most] = [...Map.groupBy(given, fingerprintOf)].toSorted(([, a], [, b]) => b.length - a.length)
  const fingerprint = most?.[0] ?? contacts.map(fingerprintOf).find((found) => found !== undefined)
  return contacts.filter((contact) => (fingerprintOf(contact) ?? fingerprint) === fingerprint)
}

/**
 * Whether the node uses an empty metadata store, while others read nodes_config. This happens if its metadata is in etcd or an object store,
 * and it was started with the wrong prefix or bucket. What it does not find can still exist.
 */
export const usesEmptyStore = ({ replies }: Contact, contacts: readonly Contact[]): boolean =>
  replies.linearizableRead?.ok === true &&
  replies.linearizableRead.value === null &&
  contacts.some(({ replies: { linearizableRead: read } }) => read?.ok === true && read.value !== null)

const configurationIn = (
  reply: Reply<MetadataValue<NodesConfiguration> | null> | undefined,
): NodesConfiguration | undefined =>
  reply?.ok === true && reply.value?.body.ok === true ? reply.value.body.value : undefined
