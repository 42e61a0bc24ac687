import { facts, type NodeEntry, type Snapshot, valueOf } from '@restate-preflight/core'
import type {
  Ident,
  MetadataServerState,
  MetadataServerStatus,
  RoleStatus,
  StorageState,
  U64,
  WorkerState,
} from '@restate-preflight/core/model'
import { logsByNode, type NodeLogs } from './logs.ts'
import { partitionsByNode, type NodePartitions } from './partitions.ts'

/** Details of a node in a report. */
export interface NodeDetail {
  /** Fingerprint of the cluster that the node belongs to; null if the node does not report one. */
  readonly fingerprint: U64 | null
  /** `region.zone`; null if it is not configured or the node is not registered. */
  readonly location: string | null
  /** As reported by the node, for its own roles; null if it did not answer. */
  readonly roleStatuses: {
    readonly admin: RoleStatus | null
    readonly worker: RoleStatus | null
    readonly logServer: RoleStatus | null
    readonly metadataServer: MetadataServerStatus | null
  } | null
  /** From nodes_config; null if the node is not registered. */
  readonly registered: {
    /** The address that the node advertises. Missing in reports of earlier versions. */
    readonly address?: string
    readonly storageState: StorageState
    readonly workerState: WorkerState
    readonly metadataServerState: MetadataServerState
  } | null
  /** Versions in its metadata cache; null if it did not answer. */
  readonly cachedVersions: Ident['cachedVersions'] | null
  /** Null if no admin node sees the node as alive. */
  readonly partitions: NodePartitions | null
  readonly logs: NodeLogs | null
}

/** Reads the data of the cluster once for all nodes. */
export const nodeDetails = (snapshot: Snapshot): ((node: NodeEntry) => NodeDetail) => {
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  const partitions = partitionsByNode(snapshot)
  const logsOfNode = logsByNode(snapshot)
  return ({ key, id }) => {
    const ident = valueOf(snapshot, facts.ident, key)
    const registered = configuration?.nodes.find((node) => node.id === id)
    return {
      fingerprint:
        valueOf(snapshot, facts.fingerprint, key) ??
        valueOf(snapshot, facts.linearizableRead, key)?.clusterFingerprint ??
        null,
      location: registered?.location || null,
      roleStatuses: ident === undefined ? null : roleStatuses(ident),
      registered:
        registered === undefined
          ? null
          : {
              address: registered.address,
              storageState: registered.storageState,
              workerState: registered.workerState,
              metadataServerState: registered.metadataServerState,
            },
      cachedVersions: ident?.cachedVersions ?? null,
      partitions: partitions.get(key) ?? null,
      logs: id === null || logsOfNode === null ? null : logsOfNode(id),
    }
  }
}

/** A node reports `unknown` for roles that it does not have. This is not a status. */
const roleStatuses = (ident: Ident): NodeDetail['roleStatuses'] => {
  const where = <Status>(role: string, status: Status): Status | null =>
    ident.roles.includes(role) ? status : null
  return {
    admin: where('admin', ident.adminStatus),
    worker: where('worker', ident.workerStatus),
    logServer: where('log-server', ident.logServerStatus),
    metadataServer: where('metadata-server', ident.metadataServerStatus),
  }
}
