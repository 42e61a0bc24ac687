import type { StoredVersions } from '@restate-preflight/core'
import { cachedKeys, cachedVersion } from '@restate-preflight/core/helpers'
import type { CachedKey } from '@restate-preflight/core/host'
import type { MetadataValue } from '@restate-preflight/core/model'
import type { Reply } from '../transport/reply.ts'
import type { Versioned } from './collected.ts'
import type { Collection } from './collection.ts'
import type { Contact } from './contact.ts'
import type { StoreRead } from './read-through-any.ts'
import { readVersions } from './store.ts'

type StoredValues = { readonly [key in CachedKey]: StoreRead<MetadataValue<Versioned> | null> | undefined }

/**
 * Round C: the versions in the store after all nodes have reported theirs. Versions only grow, so a key is read again only if a node has a newer
 * version of it than the store had before. `own` are the contacts of the cluster.
 */
export const readVersionsAfter = async (
  collection: Collection,
  own: readonly Contact[],
  stored: StoredValues,
): Promise<StoreRead<StoredVersions>> => {
  const idents = own.flatMap(({ replies: { ident } }) => (ident?.ok === true ? [ident.value] : []))
  const isCurrent = (key: CachedKey): boolean => {
    const read = stored[key]
    if (read?.reply.ok !== true || read.via === null || !own.includes(read.via.contact)) return false
    const version = versionIn(read.reply) ?? 0
    return idents.every((ident) => cachedVersion(ident, key) <= version)
  }
  const before = {
    nodes_config: versionIn(stored.nodes_config?.reply),
    partition_table: versionIn(stored.partition_table?.reply),
    bifrost_config: versionIn(stored.bifrost_config?.reply),
    schema_registry: versionIn(stored.schema_registry?.reply),
  }
  const changed = cachedKeys.filter((key) => !isCurrent(key))
  const table = stored.partition_table
  if (changed.length === 0 && table?.reply.ok === true)
    return { ...table, reply: { ...table.reply, value: before } }
  const { reply, ...read } = await readVersions(collection, changed)
  return { ...read, reply: reply.ok ? { ...reply, value: { ...before, ...reply.value } } : reply }
}

const versionIn = (reply: Reply<MetadataValue<unknown> | null> | undefined): number | null =>
  reply?.ok === true ? (reply.value?.version ?? null) : null
