import type { GenerationalNodeId, Instant, U64 } from './scalar.ts'

/** The known roles. A node can have others. */
export type Role = 'worker' | 'admin' | 'metadata-server' | 'log-server' | 'http-ingress'

/** The storage state of a log server in nodes_config. */
export type StorageState =
  'provisioning' | 'disabled' | 'read-only' | 'gone' | 'read-write' | 'data-loss' | 'unknown'

/** Whether a node is a member of the Raft group of the metadata store. */
export type MetadataServerState = 'member' | 'standby' | 'provisioning' | 'unknown'

/** Whether a worker node can get partitions, according to nodes_config. */
export type WorkerState = 'provisioning' | 'active' | 'draining' | 'disabled' | 'unknown'

/** The registered nodes of the cluster; metadata key `nodes_config`. */
export interface NodesConfiguration {
  readonly version: number
  readonly clusterName: string
  /** Null only in the placeholder of an unprovisioned node, or in clusters older than 1.6. */
  readonly clusterFingerprint: U64 | null
  readonly nodes: readonly RegisteredNode[]
  /** IDs of removed nodes. They are never reused. */
  readonly tombstones: readonly number[]
  /** Node name → plain node ID. */
  readonly nameLookup: { readonly [name: string]: number }
  readonly modifiedAt: Instant | null
  /** Features of the cluster that were fixed at provisioning; null if the field is missing (written by 1.6). */
  readonly features: readonly string[] | null
  /**
   * Set if the running nodes use an external store, while others are still registered as metadata servers. It is not part of the
   * stored value, and is only known if the settings were read.
   */
  readonly hasMovedOut?: true
}

/** The address without a trailing slash, for output and connections. Nodes report their own address with one. */
export const plainAddress = (address: string): string => address.replace(/\/$/, '')

/** A node in nodes_config. */
export interface RegisteredNode {
  readonly id: number
  readonly name: string
  readonly currentGeneration: GenerationalNodeId
  /** The advertised fabric address, which the other nodes use. */
  readonly address: string
  /** The address for control connections; missing if it is the same as `address`. */
  readonly controlAddress?: string
  /** Further addresses for tools in other networks, since 1.8.2; missing if there are none. An empty location stands for all. */
  readonly outsideAddresses?: readonly { readonly address: string; readonly location: string }[]
  /** Role names as in Restate, including unknown ones. */
  readonly roles: readonly string[]
  /** `region.zone`, `region`, or empty. */
  readonly location: string
  readonly storageState: StorageState
  readonly metadataServerState: MetadataServerState
  readonly workerState: WorkerState
  /** The version that registered the current generation; null before 1.6. */
  readonly binaryVersion: string | null
}

/**
 * Whether a node is registered as a member of the metadata store. Restate 1.2 to 1.4 registered all nodes as members, also those without the
 * role.
 */
export const isMetadataMember = ({
  roles,
  metadataServerState,
}: Pick<RegisteredNode, 'roles' | 'metadataServerState'>): boolean =>
  roles.includes('metadata-server') && metadataServerState === 'member'
