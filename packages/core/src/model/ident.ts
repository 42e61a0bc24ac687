import type { GenerationalNodeId } from './scalar.ts'

/** `ALIVE` only means that all roles have started once, not that the node is healthy. */
export type NodeStatus = 'alive' | 'starting-up' | 'shutting-down' | 'unknown'
/** The status of a role, as reported by the node. */
export type RoleStatus = 'ready' | 'starting-up' | 'failsafe' | 'stopping' | 'unknown'
/** The status of the metadata server, as reported by the node. */
export type MetadataServerStatus = 'starting-up' | 'awaiting-provisioning' | 'member' | 'standby' | 'unknown'

/** What a node reports about itself (`NodeCtlSvc.GetIdent`), from its own memory. */
export interface Ident {
  readonly status: NodeStatus
  /** Null until the node has joined a cluster. */
  readonly nodeId: GenerationalNodeId | null
  /** The configured name, even if the node has joined another cluster. */
  readonly clusterName: string
  /** The configured roles. */
  readonly roles: readonly string[]
  readonly ageSeconds: number
  readonly adminStatus: RoleStatus
  readonly workerStatus: RoleStatus
  readonly logServerStatus: RoleStatus
  readonly metadataServerStatus: MetadataServerStatus
  /** Versions in the metadata cache of the node; 0 if it is empty. */
  readonly cachedVersions: {
    readonly nodesConfiguration: number
    readonly partitionTable: number
    readonly logs: number
    readonly schema: number
  }
  /** The advertised addresses, as the node formats them. */
  readonly advertisedAddresses: readonly string[]
  /** Where the ingress and the Admin API of the node listen. Missing in snapshots of older versions. */
  readonly listeners?: {
    readonly ingress: Listener
    readonly admin: Listener
  }
}

/** Where a server of a node listens, on the host of the node. Both fields are null if the server does not run. */
export interface Listener {
  /** The TCP port. The advertised address is not used, because it can belong to a load balancer. */
  readonly port: number | null
  /** The path of the Unix socket. */
  readonly socketPath: string | null
}
