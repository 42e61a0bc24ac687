/** The simulated versions of Restate. 1.8.2 follows its source, and the others follow recordings of real servers. */
export type SimulatedVersion = '1.8.2' | '1.8.1' | '1.7.12' | '1.6.2'

/** The roles that a simulated node can have. */
export type SimulatedRole = 'http-ingress' | 'admin' | 'worker' | 'log-server' | 'metadata-server'

/** A cluster at one moment. Immutable: each step creates a new model. Times are in milliseconds of the model's clock. */
export interface ClusterModel {
  readonly now: number
  readonly seed: number
  readonly settings: ModelSettings
  readonly nodes: readonly NodeModel[]
  /** Null until the cluster is provisioned. */
  readonly store: MetadataStore | null
  /** Null until the cluster is provisioned. */
  readonly raft: RaftModel | null
  /** Scheduled tasks, sorted by time. */
  readonly tasks: readonly ScheduledTask[]
}

export interface ModelSettings {
  readonly clusterName: string
  readonly fingerprint: bigint
  readonly partitions: number
  readonly logReplication: number
  readonly partitionReplication: number
}

export interface NodeModel {
  readonly name: string
  /** The advertised address, with a trailing slash. */
  readonly address: string
  /** The advertised address does not work: the node can reach others, but not the other way round. */
  readonly isMisled: boolean
  /** The address that it advertises for tools in the location `external`, since 1.8.2. */
  readonly outsideAddress?: string | undefined
  /** The cluster name in its settings. */
  readonly clusterName: string
  readonly version: SimulatedVersion
  readonly roles: readonly SimulatedRole[]
  /** Whether its settings contain the other metadata servers. An orphan only has its own address. */
  readonly knowsOthers: boolean
  /** Only nodes in the same group can communicate. */
  readonly group: number
  /** How far its clock is ahead of the clock of the cluster, in milliseconds. */
  readonly clockAheadMs: number
  readonly life: NodeLife
  /** The registration on its disk. The plain ID stays the same, and the generation increases with each start. */
  readonly id: number | null
  readonly generation: number
  /** Since when the other nodes have not heard it, and whether its port refuses connections. Null if they hear it. */
  readonly silence: { readonly since: number; readonly refuses: boolean } | null
  /** Whether the node no longer gets replicas because it has been silent for too long. */
  readonly isGivenUp: boolean
  /** Since when it has not been alive for the other nodes, also over restarts. Null if it is alive, or has never been. */
  readonly awaySince: number | null
  /** Since when this generation takes part in gossip, which is after all roles have started. Null until then. */
  readonly gossipsSince: number | null
  /** When the node and the others heard each other again after they had marked each other as dead. */
  readonly reunitedAt: number
  /** The data of its log server is lost. */
  readonly hasLostDisk: boolean
  /** Whether the node is being removed, so it gets no new replicas. */
  readonly isDraining: boolean
  readonly cache: MetadataCache
  readonly metadataView: MetadataServerViewModel | null
  readonly clusterView: ClusterViewModel | null
}

export type NodeLife =
  | { readonly phase: 'down' }
  | {
      readonly phase: 'booting' | 'waiting' | 'joining' | 'starting' | 'alive'
      readonly startedAt: number
      /** SIGSTOP: the node accepts connections but does not answer. */
      readonly isHung: boolean
    }

/** The metadata cache of a node; null for values that it has not received. */
export interface MetadataCache {
  readonly nodes: NodesRegister | null
  readonly table: PartitionTableBody | null
  readonly logs: LogsBody | null
}

/** The keys of the store. The version of an entry is the one of its envelope. */
export interface MetadataStore {
  readonly provisionedAt: number
  readonly nodes: StoreEntry<NodesRegister>
  readonly table: StoreEntry<PartitionTableBody>
  readonly logs: StoreEntry<LogsBody>
  /** By partition ID; null if the key does not exist. */
  readonly epochs: readonly (StoreEntry<EpochBody> | null)[]
}

export interface StoreEntry<Body> {
  readonly version: number
  /** Bytes if the value was overwritten with data that cannot be decoded. */
  readonly body: Body | Uint8Array
}

export interface NodesRegister {
  readonly version: number
  readonly nodes: readonly RegisteredNodeBody[]
  readonly tombstones: readonly number[]
  readonly modifiedAt: number
  /** Null if a server with 1.6 has removed the field. */
  readonly features: readonly string[] | null
}

export interface RegisteredNodeBody {
  readonly id: number
  readonly generation: number
  readonly name: string
  readonly address: string
  readonly outsideAddress?: string | undefined
  readonly roles: readonly SimulatedRole[]
  readonly version: SimulatedVersion
  readonly storageState: 'provisioning' | 'read-write' | 'data-loss'
  readonly metadataServerState: 'provisioning' | 'member' | 'standby'
  readonly workerState: 'provisioning' | 'active'
}

export interface PartitionTableBody {
  readonly version: number
  readonly partitions: readonly { readonly id: number; readonly start: bigint; readonly end: bigint }[]
}

export interface LogsBody {
  readonly version: number
  readonly logs: readonly { readonly id: number; readonly chain: readonly SegmentBody[] }[]
}

export interface SegmentBody {
  readonly baseLsn: number
  readonly index: number
  readonly sequencer: NodeAt
  readonly nodeset: readonly number[]
}

export interface EpochBody {
  readonly version: number
  readonly epoch: number
  readonly leader: NodeAt | null
  readonly current: ReplicaSetBody
  readonly next: ReplicaSetBody | null
}

export interface ReplicaSetBody {
  readonly version: number
  readonly replicaSet: readonly number[]
  readonly modifiedAt: number
}

export interface NodeAt {
  readonly id: number
  readonly generation: number
}

/** The Raft group of the metadata store. */
export interface RaftModel {
  readonly configVersion: number
  readonly members: readonly { readonly id: number; readonly createdAt: number }[]
  /** Null if there is none. It may have failed without being noticed yet. */
  readonly leader: number | null
  readonly term: number
  readonly index: number
  /** The last leader, if it is silent. Connected nodes still wait for it. */
  readonly silentLeader: number | null
}

/** The last status of a metadata server. */
export interface MetadataServerViewModel {
  readonly configVersion: number
  readonly members: RaftModel['members']
  readonly leader: number | null
  readonly term: number
  readonly index: number
}

/** The last view of an admin node. */
export interface ClusterViewModel {
  readonly refreshedAt: number
  readonly nodes: readonly SeenNode[]
  readonly epochs: MetadataStore['epochs']
}

export type SeenNode =
  | {
      readonly state: 'alive'
      readonly node: NodeAt
      readonly version: SimulatedVersion
      readonly startedAt: number
    }
  | { readonly state: 'dead'; readonly id: number; readonly lastSeenAt: number }

/** A scheduled task. It checks again whether it still applies. */
export type ScheduledTask = { readonly at: number } & (
  | { readonly what: 'boot' | 'join' | 'become-alive' | 'give-up'; readonly node: string }
  | { readonly what: 'elect' | 'step-down' | 'place' | 'end-placement' | 'lead' | 'extend-logs' | 'spread' }
)
