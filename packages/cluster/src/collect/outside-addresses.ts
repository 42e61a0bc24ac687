import type { NodesConfiguration, RegisteredNode } from '@restate-preflight/core/model'
import type { Address } from '../address.ts'
import { dialable, dialableAddressOf } from '../registered-address.ts'
import type { Collection } from './collection.ts'
import { type Contact, createContact, isNode } from './contact.ts'
import { isUnconnected } from './out-of-reach.ts'
import type { NodeQuestions } from './plan.ts'
import { readNode } from './read-node.ts'

/**
 * An address that a node advertises for tools outside of its network, if it cannot be reached at its own address and answers at that one.
 * Such an address is often a port of localhost, where another cluster can run, so the node must first identify itself there.
 */
export const findOutsideAddress = async (
  collection: Collection,
  node: RegisteredNode,
  configuration: NodesConfiguration,
): Promise<Address | undefined> => {
  const { contacts, context, changes } = collection
  const own = dialableAddressOf(node)
  const candidates = listCandidates(node, configuration, context.addresses).filter(
    ({ url }) => url !== own?.url,
  )
  if (candidates.length === 0) return undefined
  const contact = own === null ? null : contacts.get(own.url)
  // The node is skipped, or is read through a given address.
  if (contact === undefined || contact?.identOnly === true) return undefined
  const ident = contact && (await changes.until(() => contact.replies.ident))
  if (ident !== null && (ident.ok || !isUnconnected(ident.error))) return undefined
  const isMeant = (one: Contact): boolean => isNode(one, node, configuration)
  if ([...contacts.values()].some(isMeant)) return undefined
  const trials = candidates.map(async (address) => {
    const trial = createContact(context.session(address), { given: false, identOnly: true })
    await readNode(trial, identity, collection, () => undefined)
    return isMeant(trial) ? address : undefined
  })
  for (const trial of trials) {
    const address = await trial
    if (address !== undefined) return address
  }
  return undefined
}

/** Limits the connections, whatever a node advertises. */
const maxCandidates = 4

/** Like `restatectl`, this prefers the location in which a given address is advertised (`tools/restatectl/src/connection.rs` of v1.8.2). */
const listCandidates = (
  { outsideAddresses = [], controlAddress }: RegisteredNode,
  { nodes }: NodesConfiguration,
  given: readonly Address[],
): readonly Address[] => {
  if (outsideAddresses.length === 0 && controlAddress === undefined) return []
  const ours = new Set(
    nodes
      .flatMap((node) => node.outsideAddresses ?? [])
      .filter(({ address }) => given.some(({ url }) => url === dialable(address)?.url))
      .map(({ location }) => location),
  )
  const ordered = [
    ...outsideAddresses.filter(({ location }) => ours.has(location)),
    ...outsideAddresses.filter(({ location }) => location === ''),
    ...(controlAddress === undefined ? [] : [{ address: controlAddress }]),
    ...outsideAddresses,
  ]
  return [...new Set(ordered.map(({ address }) => address))]
    .flatMap((address) => dialable(address) ?? [])
    .slice(0, maxCandidates)
}

/** The cached nodes_config has the fingerprint of the cluster. */
const identity: NodeQuestions = {
  cachedNodes: true,
  cachedPartitionTable: false,
  cachedLogs: false,
  metadataServer: false,
  clusterState: false,
  linearizableRead: false,
  metrics: false,
  gossip: false,
}
