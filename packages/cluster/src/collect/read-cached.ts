import type { CachedKey } from '@restate-preflight/core/host'
import { MetadataKind, rpcs, type VersionedValue } from '@restate-preflight/wire'
import { mapReply, type Reply } from '../transport/reply.ts'
import type { CallContext } from '../transport/session.ts'
import type { Contact } from './contact.ts'

/** Reads a value from the cache of a node. Cached values have no envelope, so no version. */
export const readCached = async (
  { session }: Contact,
  key: CachedKey,
  call: CallContext,
): Promise<Reply<VersionedValue>> =>
  mapReply(await session.call(rpcs.getMetadata, { kind: kinds[key] }, call), ({ encoded }) => ({
    bytes: encoded,
    version: undefined,
  }))

const kinds: Readonly<Record<CachedKey, MetadataKind>> = {
  nodes_config: MetadataKind.NODES_CONFIGURATION,
  partition_table: MetadataKind.PARTITION_TABLE,
  bifrost_config: MetadataKind.LOGS,
  schema_registry: MetadataKind.SCHEMA,
}
