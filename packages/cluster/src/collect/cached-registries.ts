import { formatNodeId, type MetadataValue } from '@restate-preflight/core/model'
import { toCachedValue } from '@restate-preflight/wire'
import { createLimiter } from '../transport/limiter.ts'
import { mapReply } from '../transport/reply.ts'
import type { Collection } from './collection.ts'
import type { Contact } from './contact.ts'
import { decoders } from './decoding.ts'
import { readCached } from './read-cached.ts'

/** The copies in transfer are in memory together. */
const registriesAtOnce = 3

interface KeptCopy {
  /** The node ID with its generation. */
  readonly process: string
  readonly value: MetadataValue<{ readonly version: number }>
}

/**
 * A process never replaces its copy with one of the same version. Encoding 10 MB takes a node over a second, and reading it again for each
 * re-check delayed its gossip until the others counted it as dead.
 */
const keptCopies = new WeakMap<Contact['session'], KeptCopy>()

/**
 * Adds the registry in its cache to the replies of each node that answers. Call it last: a transfer of megabytes delays the other replies of
 * the node, whose times are judged.
 */
export const readCachedRegistries = async (
  { call }: Collection,
  contacts: readonly Contact[],
): Promise<void> => {
  const context = { ...call, lane: createLimiter(registriesAtOnce) }
  const readRegistry = async (contact: Contact): Promise<void> => {
    const { session, replies } = contact
    const { ident } = replies
    if (ident?.ok !== true) return
    const { nodeId, cachedVersions } = ident.value
    const process = nodeId && formatNodeId(nodeId)
    const kept = keptCopies.get(session)
    if (kept?.process === process && kept.value.version === cachedVersions.schema) {
      replies.cachedRegistry = { ...ident, value: kept.value }
      return
    }
    const reply = mapReply(await readCached(contact, 'schema_registry', context), ({ bytes }) =>
      toCachedValue(bytes, decoders.schemaVersion),
    )
    replies.cachedRegistry = reply
    if (reply.ok && process !== null) keptCopies.set(session, { process, value: reply.value })
  }
  await Promise.all(contacts.map(readRegistry))
}
