import { clusterTarget, type Cause } from '@restate-preflight/core'

const of =
  (check: string) =>
  (node: string): Cause => ({ check, target: { kind: 'node', id: node } })

/** The node is down or cut off, or the cluster does not count it as alive. */
export const nodeIsDown = of('health/node-alive')
export const roleIsNotReady = of('health/roles-ready')
export const storageIsLost = of('health/log-storage-intact')
export const addressIsWrong = of('health/advertised-address-reachable')
export const partitionsAreBlocked = of('health/partitions-not-blocked')
export const clockIsWrong = of('health/clocks-agree')
export const nodeWasRemoved = of('consistency/removed-nodes-unused')
/** A member of the metadata store has lost its data. */
export const memberIsLost = of('consistency/raft-members-keep-up')
export const processIsOutdated = of('consistency/generation-current')

const ofPartition =
  (check: string) =>
  (partition: number): Cause => ({ check, target: { kind: 'partition', id: String(partition) } })

/** Without its log, no replica of the partition starts. */
export const logIsMissing = ofPartition('consistency/partition-has-log')
export const hasNoPlace = ofPartition('consistency/partition-has-epoch')
export const hasNoReplicas = ofPartition('consistency/replica-set-complete')

export const adminViewsDiffer: Cause = { check: 'consistency/admin-views-agree', target: clusterTarget }
export const metadataHasNoQuorum: Cause = { check: 'health/metadata-quorum', target: clusterTarget }
/** The partition table is the last value that provisioning writes. */
export const metadataIsIncomplete: Cause = {
  check: 'provisioning/provisioning-complete',
  target: { kind: 'metadata-key', id: 'partition_table' },
}
