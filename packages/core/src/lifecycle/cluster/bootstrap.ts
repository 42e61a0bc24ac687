import { logWithId, replicasIn } from '../../facts/derived.ts'
import { facts } from '../../facts/facts.ts'
import { leadersOf } from '../../cluster/leaders.ts'
import type { Partition } from '../../model/index.ts'
import type { NodeStates } from '../../model/state.ts'
import { factOf } from '../../snapshot/snapshot.ts'
import { counted } from '../../words/words.ts'
import { secondsSince, type ClusterView } from '../cluster-view.ts'
import { errorCodes } from '../../error/catalogue.ts'

/** Bootstraps take 6 to 16 s. If something is still missing after this time, the bootstrap is not the reason. */
const bootstrapSeconds = 60

/** Something that should exist but does not. */
export interface Lack {
  readonly because: string
  readonly waitsFor: string
}

/** Logs and replica sets that the partition table requires but that do not exist. */
export const missingParts = (view: ClusterView): readonly Lack[] => {
  const partitions = view.partitionTable?.partitions ?? []
  const logs = view.logs?.logs.length ?? partitions.length
  const unplaced = partitions.filter(({ id }) => {
    const epoch = view.epochs.get(String(id))
    return epoch === null || epoch?.current.version === 0
  }).length
  return [
    ...(logs < partitions.length
      ? [
          {
            because: `${logs} of ${partitions.length} logs exist`,
            waitsFor: `the logs of ${counted(partitions.length - logs, 'partition')} to be created`,
          },
        ]
      : []),
    ...(unplaced > 0
      ? [
          {
            because: `${unplaced} of ${partitions.length} partitions have no replica set${hasLostParts(view) ? '' : ' yet'}`,
            waitsFor: `replica sets for ${counted(unplaced, 'partition')}`,
          },
        ]
      : []),
  ]
}

/** Whether a running replica shows that a missing log or epoch has existed. */
export const hasLostParts = ({ partitionTable, logs, epochs, adminViews, nodes }: ClusterView): boolean => {
  const views = nodes.flatMap(({ key, registered }) => (registered && adminViews.get(key)) || [])
  for (const { id, logId } of partitionTable?.partitions ?? []) {
    const lacksLog = logs !== undefined && logWithId(logs, String(logId)) === undefined
    if (!lacksLog && epochs.get(String(id)) !== null) continue
    const replicas = views.flatMap((view) => replicasIn(view, id))
    if (replicas.some(({ replica }) => BigInt(replica.lastAppliedLsn ?? 0) > 0n)) return true
  }
  return false
}

/** Whether nodes_config has changed recently. During a bootstrap, each joining node changes it. */
export const isYoung = (view: ClusterView): boolean =>
  secondsSince(view, view.nodesConfiguration?.modifiedAt) < bootstrapSeconds

/**
 * Whether each node is in its first generation. The node that was provisioned registers twice: once with the cluster,
 * once when it joins it (seen on 1.6.2 and 1.7.12).
 */
export const wasNeverRestarted = (view: ClusterView): boolean =>
  (view.nodesConfiguration?.nodes ?? []).reduce(
    (sum, node) => sum + node.currentGeneration.generation - 1,
    0,
  ) <= 1

/** Partitions without a leader, as seen by the admin nodes. Empty if no admin node has a view. */
export const leaderlessPartitions = (view: ClusterView): readonly Partition[] => {
  const leaders = leadersOf(view.adminViews, view.epochs)
  if (leaders === null) return []
  return (view.partitionTable?.partitions ?? []).filter(({ id }) => !leaders.has(id))
}

/** Partitions whose leader is only known from the leader itself, while the metadata store names another node. */
const contestedPartitions = (view: ClusterView): number =>
  [...(leadersOf(view.adminViews, view.epochs)?.values() ?? [])].filter((leader) => leader === null).length

/**
 * Why it is unknown whether partitions have leaders: no admin node has read them yet (up to 1.5 s after its start), no admin node reports
 * them, or only the leader itself does. After a full stop of the cluster, there are no leaders for about 8 s more. Null if the leaders are
 * known or no admin node was read.
 */
export const unknownLeaders = (view: ClusterView, nodes: NodeStates): Lack | null => {
  const contested = contestedPartitions(view)
  if (contested > 0) {
    return {
      because: `only the leader itself reports that it leads ${counted(contested, 'partition')}, and the metadata store names another node`,
      waitsFor: 'another admin node to report the partition leaders',
    }
  }
  if (leadersAreVouchedFor(view)) return null
  if (view.adminViews.size > 0) {
    return {
      because: 'no admin node has read the partition leaders since it started',
      waitsFor: 'an admin node to read the partition leaders for the first time, which takes up to 2 s',
    }
  }
  const silent = silentAdmins(view, nodes).map(({ key, code }) => `${view.nameOf(key)}: ${code}`)
  return silent.length === 0
    ? null
    : {
        because: `no admin node reports the partition leaders (${silent.join(', ')})`,
        waitsFor: 'an admin node to report the partition leaders',
      }
}

/** Whether an admin node has read the leaders since it started, or there are no partitions. */
export const leadersAreVouchedFor = ({ adminViews, partitionTable }: ClusterView): boolean =>
  partitionTable?.partitions.length === 0 ||
  [...adminViews.values()].some(({ refreshedAgoMs }) => refreshedAgoMs !== null)

/** A serving admin node that did not report its view of the cluster. */
export interface SilentAdmin {
  readonly key: string
  /** Why the view is missing. */
  readonly code: string
}

/** The admin nodes without a view; empty if at least one admin node reports its view. */
export const silentAdmins = (view: ClusterView, nodes: NodeStates): readonly SilentAdmin[] =>
  view.adminViews.size > 0
    ? []
    : view.nodes.flatMap(({ key }) => {
        const fact = factOf(view.snapshot, facts.clusterState, key)
        if (fact.status === 'collected' || nodes.get(key)?.state !== 'serving') return []
        const { code } = fact.error
        return wasAsked(code) ? [{ key, code }] : []
      })

/** Nodes without the admin role do not have this fact. */
const wasAsked = (code: string): boolean =>
  code !== errorCodes.notInSnapshot && code !== errorCodes.nodeSkipped
