import { nodeKey, type ErrorRecord } from '@restate-preflight/core'
import type { NodesConfiguration, RegisteredNode } from '@restate-preflight/core/model'
import type { Address } from '../address.ts'
import { bodyOfReply, type Collection } from './collection.ts'
import { createContact, fingerprintOf, isNode } from './contact.ts'
import { findOutsideAddress } from './outside-addresses.ts'
import type { NodeQuestions } from './plan.ts'
import { readNode } from './read-node.ts'
import { dialableAddressOf, dialable } from '../registered-address.ts'
import { sleep } from './signals.ts'

/** An address can be recognized as an alias of a registered one only after GetIdent. */
const aliasGraceMs = 100

/** Round A: sends all requests to the given addresses. */
export const contactGiven = (collection: Collection): void => {
  const { addresses, sharedNames, plan } = collection.context
  for (const address of addresses) {
    if (sharedNames?.has(address.url) === true) contactAddress(collection, address, null, false)
    else contactAddress(collection, address, plan.ofGiven, true)
  }
}

/** Round B: contacts further nodes in nodes_config as soon as it is known. */
export const contactRegistered = async (
  collection: Collection,
  configuration: NodesConfiguration,
): Promise<void> => {
  const { contacts, context } = collection
  const { plan } = context
  const unknown = configuration.nodes.flatMap((node) => {
    const address = dialableAddressOf(node)
    return address === null || contacts.has(address.url) ? [] : [{ node, address }]
  })
  if (unknown.length > 0) await identified(collection)
  const given = [...contacts.values()].filter((contact) => contact.given)
  const registeredIn = configuration.clusterFingerprint ?? undefined
  for (const { node, address } of unknown) {
    const error = context.skipped(nodeKey(node.id))
    if (error !== undefined) collection.skipped.set(address.url, error)
    else if (!given.some((contact) => isNode(contact, node, configuration))) {
      contactAddress(collection, address, questionsFor(plan.ofNodes, node), false, registeredIn)
    } else if (plan.advertised) contactAddress(collection, address, null, false, registeredIn)
  }
  const tries = configuration.nodes.map(async (node) => {
    const address = await findOutsideAddress(collection, node, configuration)
    if (address !== undefined)
      contactAddress(collection, address, questionsFor(plan.ofNodes, node), false, registeredIn)
  })
  await Promise.all(tries)
}

/**
 * Contacts the metadata server that an error names. A node that has not joined knows its cluster only from this server. The server
 * answers, so this does not cause a delay. It may have joined in the meantime, or belong to a cluster that the first node cannot
 * find.
 */
export const contactPeer = async (collection: Collection, error: ErrorRecord): Promise<void> => {
  const { contacts, context } = collection
  const address = error.peer === undefined ? null : dialable(error.peer)
  if (address === null || context.singleAddress || contacts.size >= maxContacts) return
  await identified(collection)
  const isAlias = [...contacts.values()].some(
    ({ replies: { ident } }) =>
      ident?.ok === true &&
      ident.value.advertisedAddresses.some((advertised) => dialable(advertised)?.url === address.url),
  )
  if (!isAlias && !context.signal.aborted) contactAddress(collection, address, context.plan.ofGiven, false)
}

/** Resolves when all current contacts have identified themselves, or take too long. */
const identified = async ({ contacts, changes, context }: Collection): Promise<void> => {
  const before = [...contacts.values()]
  const areIdentified = () => (before.every(({ replies }) => replies.ident !== undefined) ? true : undefined)
  if (areIdentified() === undefined) {
    await Promise.race([changes.until(areIdentified), sleep(aliasGraceMs, context.signal)])
  }
}

/** Limits the number of followed addresses, whatever the nodes report. */
const maxContacts = 256

/** Whether all addresses that could name further nodes have answered or failed. */
export const isDiscovered = ({ contacts, context }: Collection): boolean =>
  context.singleAddress ||
  context.signal.aborted ||
  [...contacts.values()].every(
    ({ given, replies }) =>
      !given ||
      (replies.cachedNodes !== undefined &&
        (!context.plan.ofGiven.linearizableRead || replies.linearizableRead !== undefined)),
  )

const contactAddress = (
  collection: Collection,
  address: Address,
  questions: NodeQuestions | null,
  given: boolean,
  /** The fingerprint of the cluster whose nodes_config contains the address. */
  registeredIn?: string,
): void => {
  const { contacts, context, changes, tasks, found } = collection
  if (contacts.has(address.url)) return
  const error = context.skipped(address.url)
  if (error !== undefined) return void collection.skipped.set(address.url, error)
  const contact = createContact(context.session(address), { given, identOnly: questions === null })
  contacts.set(address.url, contact)
  const { replies } = contact
  // The address of a registered node may now belong to another cluster, which is not read further.
  const isMeant = () =>
    registeredIn === undefined ||
    [registeredIn, undefined].includes(fingerprintOf(contact)) ||
    [...contacts.values()].some((one) => one.given && fingerprintOf(one) === fingerprintOf(contact))
  const configuration = (reply: typeof replies.linearizableRead) => {
    const value = bodyOfReply(reply)
    if (value !== undefined && isMeant()) found.nodesConfiguration(value)
  }
  tasks.add(
    readNode(contact, questions, collection, (key) => {
      if (key === 'cachedNodes') configuration(replies.cachedNodes)
      if (key === 'linearizableRead') {
        contact.proxy.proven ||= replies.linearizableRead?.ok === true
        configuration(replies.linearizableRead)
      }
      if (key === 'cachedPartitionTable') {
        const table = bodyOfReply(replies.cachedPartitionTable)
        if (table !== undefined && isMeant()) found.partitionTable(table)
      }
      changes.notify()
    }),
  )
}

/** Omits requests that the roles of the node do not support. */
const questionsFor = (questions: NodeQuestions, { roles }: RegisteredNode): NodeQuestions => ({
  ...questions,
  metadataServer: questions.metadataServer && roles.includes('metadata-server'),
  clusterState: questions.clusterState && roles.includes('admin'),
  gossip: questions.gossip && roles.includes('admin'),
})
