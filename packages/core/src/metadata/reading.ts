import type { ErrorRecord } from '../model/error-record.ts'
import type { Instant } from '../model/index.ts'

/** The sources of a value: the store through any node, the Raft leader, or the cache of a node. */
export const metadataPlaces = ['linearizable', 'cached', 'leader'] as const
/** The source of a value: the store, the cache of a node, or the leader of the store. */
export type MetadataAt = (typeof metadataPlaces)[number]

/** A node that answered. */
export interface MetadataNode {
  /** `N3`, or the address of a node without an ID. */
  readonly key: string
  readonly name: string | null
  readonly address: string
}

/** The source and the result of a read. */
export interface MetadataReading {
  readonly key: string
  readonly at: MetadataAt
  /** The node that answered, or that should have. */
  readonly node: MetadataNode | null
  readonly readAt: Instant | null
  readonly tookMs: number | null
}

/** The version in one source. Null if the key does not exist in the store. */
export type VersionCell =
  | { readonly status: 'read'; readonly version: number | null }
  | { readonly status: 'unread'; readonly error: ErrorRecord }
  /** Nodes do not cache this key, or do not report its version. */
  | { readonly status: 'none' }
