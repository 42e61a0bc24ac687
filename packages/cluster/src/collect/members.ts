import { compareText, nodeKey, type ErrorRecord, type NodeEntry } from '@restate-preflight/core'
import type { MetadataValue, NodesConfiguration, RegisteredNode } from '@restate-preflight/core/model'
import { dialableAddressOf } from '../registered-address.ts'
import type { Collected } from './collected.ts'
import { fingerprintOf, ownContacts, type Contact } from './contact.ts'
import { mostTelling, type StoreRead } from './read-through-any.ts'
import { bodyOfReply } from './collection.ts'
import { contactsOfOthers } from './other-cluster.ts'

/** A node of the snapshot, and the contact that its facts were read through. */
export interface SnapshotMember {
  readonly entry: NodeEntry
  /** Null for a registered node without an answer. */
  readonly contact: Contact | null
  readonly registered: RegisteredNode | null
  /** The contact at the node's address in nodes_config, if there is one. */
  readonly advertised: Contact | null
}

export interface SnapshotMembers {
  readonly members: readonly SnapshotMember[]
  /** The contacts that belong to the cluster of the snapshot. */
  readonly own: readonly Contact[]
  /** Contacts at the address of a registered node that belong to another cluster, with the error of that node. */
  readonly ofOthers: ReadonlyMap<Contact, ErrorRecord>
  /** nodes_config from the store, read by the first contact that could. */
  readonly stored: StoreRead<MetadataValue<NodesConfiguration> | null> | undefined
  readonly keyOf: (contact: Contact) => string
}

/**
 * Maps contacts to nodes. The cluster is the one that most of the given addresses belong to. Contacts with another fingerprint belong
 * to another cluster with its own node IDs, so their key is their address. A cluster that was found only because it reuses the
 * address of a registered node is ignored.
 */
export const mapContactsToNodes = (
  collected: Pick<Collected, 'contacts' | 'nodesConfiguration'>,
): SnapshotMembers => {
  const { contacts } = collected
  const sharing = ownContacts(contacts)
  const stored = storedConfiguration(collected, sharing)
  const configuration = effectiveConfiguration(stored, sharing)
  const nodes = configuration?.nodes ?? []
  const byAddress = new Map(
    nodes.flatMap((node) => {
      const url = dialableAddressOf(node)?.url
      return url === undefined ? [] : [[url, node] as const]
    }),
  )

  const ofOthers = contactsOfOthers(contacts, configuration, byAddress)
  const own = sharing.filter((contact) => !ofOthers.has(contact))
  const isForeign = (contact: Contact) => !own.includes(contact)
  const given = contacts.filter((contact) => contact.given && !ofOthers.has(contact)).map(fingerprintOf)
  const left = new Set([...ofOthers.keys()].map(fingerprintOf).filter((found) => !given.includes(found)))

  const idOf = (contact: Contact): number | null => {
    if (isForeign(contact)) return null
    const { ident } = contact.replies
    const named = nodes.find(({ name }) => name === contact.name)
    const registered = named ?? byAddress.get(contact.session.address.url)
    if (ident?.ok !== true) return registered?.id ?? null
    // After a restart, a registered node has no ID until it has joined again.
    return ident.value.nodeId?.id ?? registered?.id ?? null
  }
  const keyOf = (contact: Contact): string => {
    const id = idOf(contact)
    return id === null ? contact.session.address.url : nodeKey(id)
  }
  const byId = Map.groupBy(own, idOf)
  const best = (id: number, url: string | undefined): Contact | null => {
    const candidates = (byId.get(id) ?? []).filter(({ identOnly }) => !identOnly)
    const answering = candidates.filter(({ replies }) => replies.ident?.ok === true)
    const all = answering.length > 0 ? answering : candidates
    return all.find(({ session }) => session.address.url === url) ?? all[0] ?? null
  }

  const registered = nodes
    .toSorted((a, b) => a.id - b.id)
    .map((node): SnapshotMember => {
      const url = dialableAddressOf(node)?.url
      const contact = best(node.id, url)
      const advertised = contacts.find(({ session }) => session.address.url === url) ?? null
      return {
        contact,
        registered: node,
        advertised,
        entry: {
          key: nodeKey(node.id),
          id: node.id,
          name: node.name,
          address: contact?.session.address.url ?? url ?? node.address,
          registered: true,
        },
      }
    })
  const known = new Set(nodes.map(({ id }) => id))
  const strangers = contacts.filter((contact) => {
    const id = idOf(contact)
    if (ofOthers.has(contact) || (isForeign(contact) && left.has(fingerprintOf(contact)))) return false
    return contact.replies.ident?.ok === true && !contact.identOnly && (id === null || !known.has(id))
  })
  const others = new Map(
    strangers.map((contact): [string, SnapshotMember] => [
      keyOf(contact),
      {
        contact,
        registered: null,
        advertised: null,
        entry: strangerEntry(contact, keyOf(contact), idOf(contact)),
      },
    ]),
  )
  return {
    members: [...registered, ...[...others.values()].toSorted(byIdThenAddress)],
    own,
    ofOthers,
    stored,
    keyOf,
  }
}

const strangerEntry = ({ session, replies }: Contact, key: string, id: number | null): NodeEntry => ({
  key,
  id: id ?? (replies.ident?.ok === true ? (replies.ident.value.nodeId?.id ?? null) : null),
  name: null,
  address: session.address.url,
  registered: false,
})

const byIdThenAddress = (a: SnapshotMember, b: SnapshotMember): number =>
  (a.entry.id ?? Number.POSITIVE_INFINITY) - (b.entry.id ?? Number.POSITIVE_INFINITY) ||
  compareText(a.entry.address, b.entry.address)

const storedConfiguration = (
  collected: Pick<Collected, 'nodesConfiguration'>,
  own: readonly Contact[],
): SnapshotMembers['stored'] => {
  const reads = own.flatMap((via) => {
    const reply = via.replies.linearizableRead
    return reply === undefined ? [] : [{ reply, via: via.proxy }]
  })
  const single = collected.nodesConfiguration
  const usable =
    single === undefined || (single.via !== null && !own.includes(single.via.contact))
      ? reads
      : [single, ...reads]
  return (
    // A node that uses an empty store by mistake does not find the key.
    usable.find(({ reply }) => reply.ok && reply.value !== null) ??
    usable.find(({ reply }) => reply.ok) ??
    mostTelling(usable, ({ reply }) => (reply.ok ? null : reply.error))
  )
}

const effectiveConfiguration = (
  stored: SnapshotMembers['stored'],
  own: readonly Contact[],
): NodesConfiguration | undefined =>
  bodyOfReply(stored?.reply) ??
  newest(
    own.flatMap(({ replies }) => {
      const value = bodyOfReply(replies.cachedNodes)
      return value === undefined ? [] : [{ value }]
    }),
  )?.value

/** The entry with the highest version, or the first one of several. */
export const newest = <T extends { readonly value: { readonly version: number } }>(
  entries: readonly T[],
): T | undefined =>
  entries.reduce<T | undefined>(
    (best, entry) => (best === undefined || entry.value.version > best.value.version ? entry : best),
    undefined,
  )
