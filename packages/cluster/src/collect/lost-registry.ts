import type { StoredVersions } from '@restate-preflight/core'
import { cachedVersion } from '@restate-preflight/core/helpers'
import type { Reply } from '../transport/reply.ts'
import type { Collection } from './collection.ts'
import type { Contact } from './contact.ts'
import { readCached } from './read-cached.ts'

/**
 * The codecs in which nodes hold a registry that the store has lost. Their settings do not show this: a registry is compressed by its next
 * change, and stays compressed without the setting.
 */
export const readLostRegistryCodecs = async (
  collection: Collection,
  own: readonly Contact[],
  stored: Reply<StoredVersions>,
): Promise<readonly (number | null)[]> => {
  if (!stored.ok) return []
  const version = stored.value.schema_registry ?? 0
  const ahead = own.filter(
    ({ replies: { ident } }) => ident?.ok === true && cachedVersion(ident.value, 'schema_registry') > version,
  )
  const readCodec = async (contact: Contact): Promise<number | null> => {
    const reply = await readCached(contact, 'schema_registry', collection.largeCall)
    return reply.ok ? (reply.value.bytes[0] ?? null) : null
  }
  return [...new Set(await Promise.all(ahead.map(readCodec)))]
}
