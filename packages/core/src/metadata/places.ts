import { epochKey, metadataKeys, type Ident, type LaterKey, type PartitionTable } from '../model/index.ts'

/** The keys that nodes cache and return (`GetMetadata`). */
export const cachedKeys = [...metadataKeys, 'schema_registry'] as const
/** One of `cachedKeys`. */
export type CachedKey = (typeof cachedKeys)[number]

/** Whether nodes cache a key. */
export const isCachedKey = (key: string): key is CachedKey => cachedKeys.some((known) => known === key)

/** The names of the keys in `cachedVersions`. */
export const cachedVersionNames = {
  nodes_config: 'nodesConfiguration',
  partition_table: 'partitionTable',
  bifrost_config: 'logs',
  schema_registry: 'schema',
} as const satisfies Record<CachedKey, keyof Ident['cachedVersions']>

/** The version of a key in the cache of a node, as GetIdent reports it; 0 if the node does not have the key. */
export const cachedVersion = ({ cachedVersions }: Ident, key: CachedKey): number =>
  cachedVersions[cachedVersionNames[key]]

/** The keys that are created with their first use. */
export const laterKeys = ['schema_registry', 'rule_book'] as const satisfies readonly LaterKey[]

/** The keys that do not depend on the number of partitions. Some do not exist until they are first used. */
export const wellKnownKeys = [...metadataKeys, ...laterKeys] as const

/** All keys of a cluster with this partition table. The store itself cannot list them. */
export const listMetadataKeys = (table: PartitionTable | undefined): readonly string[] => [
  ...wellKnownKeys,
  ...(table?.partitions ?? []).map(({ id }) => epochKey(id)),
]
