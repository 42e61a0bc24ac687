import { logServerStatusOf, roleReadiness } from './role-readiness.ts'
import { logWithId } from '../facts/derived.ts'
import { freshness, freshViews } from '../cluster/fresh-views.ts'
import { leadersOf } from '../cluster/leaders.ts'
import type { Json } from '../model/index.ts'
import { canPlaceReplicas, isActiveWorkerNode, sealMajority } from '../cluster/quorum.ts'
import { isRecord } from '../words/unknown-values.ts'
import type { Component, Failure, NodeSet, Readiness } from './component.ts'
import type { ClusterParts } from './parts-of.ts'
import { nodesInRole } from './readiness.ts'
import { lastLsnOf, replicaReadiness } from './replicas.ts'
import { segmentsToReplay, type StoredSegment } from './replay.ts'
import { needsRepository, usablePartitionSnapshotLsn } from './partition-snapshots.ts'
import { findSnapshotsAhead } from '../cluster/partition-snapshots-ahead.ts'

/**
 * Partitions with replicas on the same nodes. A partition works as long as one replica that has applied its log is left. Without one, it can
 * start again on other worker nodes if they can read its partition snapshot and its log. If the leader election is frozen, only its leader counts, or all
 * replicas if the leader is not known.
 */
export const partitionComponents = (parts: ClusterParts): readonly Component[] => {
  const { table, epochs, logs, trimPoints } = parts
  const views = freshViews(parts.views, freshness.maxAgeMs.default)
  const leaders = leadersOf(views, epochs)
  const workers = nodesInRole(parts, 'worker', ({ workerStatus }) => roleReadiness(workerStatus))
  const servers = nodesInRole(parts, 'log-server', logServerStatusOf)
  const unreadReplicas = new Map(
    [...workers].map(([id, readiness]): [number, Readiness] => [
      id,
      readiness === 'down' ? 'down' : 'unknown',
    ]),
  )
  // Restate selects among these by hashes, and does not know which of them can get the data.
  const candidates = parts.configuration.nodes
    .filter((node) => isActiveWorkerNode(node) && workers.get(node.id) !== 'down')
    .map(({ id }) => id)
  const seen = { ...parts, views, workers }
  const ahead = new Set([...views.values()].flatMap((view) => [...findSnapshotsAhead(view, parts)]))
  const placed = table.partitions.flatMap(({ id, logId }) => {
    const epoch = epochs.get(String(id))
    if (epoch === undefined) return [{ id: String(id), nodes: unreadReplicas, needed: [], replay: null }]
    // Without a replica set, it is not placed yet, or was stopped on purpose.
    if (epoch === null || epoch.current.replicaSet.length === 0) return []
    const chain = logWithId(logs, String(logId))?.chain ?? []
    const nodes = replicaReadiness(id, epoch, BigInt(chain.at(-1)?.baseLsn ?? 0), seen)
    const states = [...nodes.values()]
    const leader = leaders?.get(id) ?? null
    const needed = isFrozen(epoch.leadershipPolicy) ? (leader === null ? [...nodes.keys()] : [leader]) : []
    // Waiting until another replica has caught up is better than starting a new one.
    const isCatchingUp = states.includes('ready') && states.includes('arriving')
    const others = candidates.filter((node) => !nodes.has(node))
    const archivedLsn = usablePartitionSnapshotLsn(id, others, seen)
    // A new replica starts from the latest partition snapshot even if the log is complete, and breaks if that is ahead of the log.
    const isBlocked =
      (ahead.has(id) || parts.isRepositoryDown === true) &&
      others.some((node) => needsRepository(parts, node))
    const takesLong = parts.isBeforeStep === true && lastLsnOf(id, views) - (archivedLsn ?? 0n) > maxReplay
    const replay =
      isCatchingUp || takesLong || isBlocked || chain.length === 0 || isFrozen(epoch.placementPolicy)
        ? null
        : segmentsToReplay({ chain, archivedLsn, trimPoint: trimPoints.get(String(id)) })
    return [{ id: String(id), nodes, needed, replay }]
  })
  const serversAndWorkers = new Map([...servers, ...workers])
  const canStart = (replay: readonly StoredSegment[], up: NodeSet) =>
    canPlaceReplicas(parts.configuration, table.replication, up) &&
    replay.every((segment) => canRead(segment, parts, servers, up))
  return [
    ...Map.groupBy(placed, ({ nodes, needed, replay }) =>
      JSON.stringify([[...nodes], needed, replay]),
    ).values(),
  ].flatMap((group) => {
    const [first] = group
    if (first === undefined) return []
    const { nodes: replicas, needed, replay } = first
    const nodes = replay === null ? replicas : withReplicas(serversAndWorkers, replicas)
    return {
      subsystem: 'partitions' as const,
      ids: group.map(({ id }) => id),
      nodes,
      uses: [...replicas.values()].includes('ready') ? replicas : nodes,
      fails: (up: NodeSet): Failure | null => {
        if (!needed.every((id) => up.has(id))) return { kind: 'election-frozen', detail: '' }
        if ([...replicas.keys()].some((id) => up.has(id)) || (replay !== null && canStart(replay, up)))
          return null
        return { kind: 'no-replica', detail: '' }
      },
    }
  })
}

/**
 * For a planned step, which can wait for what Restate repairs by itself. A partition then does not count as able to start on another node if it
 * has many records to apply again, and neither does a log that is about to get a better segment. A replica must be as far as the others.
 */
export const beforeStep = (parts: ClusterParts): ClusterParts => ({ ...parts, isBeforeStep: true })

/** A node with a replica is as ready as its replica. Usually this changes nothing, and all partitions share one map. */
const withReplicas = (nodes: Component['nodes'], replicas: Component['nodes']): Component['nodes'] =>
  [...replicas].every(([id, readiness]) => nodes.get(id) === readiness)
    ? nodes
    : new Map([...nodes, ...replicas])

/** Whether a copy of each record is left. Sealing needs the same majority, but a node that has lost its data can take part in that. */
const canRead = (
  { nodeset, replication }: StoredSegment,
  { configuration }: ClusterParts,
  servers: ReadonlyMap<number, Readiness>,
  up: NodeSet,
): boolean => {
  const withData = configuration.nodes
    .filter(
      ({ id, storageState }) => storageState !== 'data-loss' && servers.get(id) === 'ready' && up.has(id),
    )
    .map(({ id }) => id)
  return sealMajority({
    nodesConfiguration: configuration,
    nodeset,
    replication,
    ready: new Set(withData),
  }).reached
}

/** Number of records. A new replica that has to apply more needs minutes before it can lead. */
const maxReplay = 1_000_000n

/** `{"freeze": {"reason": …}}` */
const isFrozen = (policy: Json): boolean => isRecord(policy) && 'freeze' in policy
