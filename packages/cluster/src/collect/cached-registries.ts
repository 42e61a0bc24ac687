import { toCachedValue } from '@restate-preflight/wire'
import { createLimiter } from '../transport/limiter.ts'
import { mapReply } from '../transport/reply.ts'
import type { Collection } from './collection.ts'
import type { Contact } from './contact.ts'
import { decoders } from './decoding.ts'
import { readCached } from './read-cached.ts'

/** The copies in transfer are in memory together. */
const registriesAtOnce = 3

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
    const reply = await readCached(contact, 'schema_registry', context)
    contact.replies.cachedRegistry = mapReply(reply, ({ bytes }) =>
      toCachedValue(bytes, decoders.schemaVersion),
    )
  }
  await Promise.all(contacts.filter(({ replies }) => replies.ident?.ok === true).map(readRegistry))
}
