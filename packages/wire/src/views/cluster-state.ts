import type { ClusterStateView, NodeView, ReplicaView } from '@restate-preflight/core/model'
import type { ClusterStateResponse } from '../gen/restate/cluster_ctrl_svc.ts'
import {
  BrokenReason,
  DetailedRunMode,
  ReplayStatus,
  RunMode,
  type NodeState,
  type PartitionProcessorStatus,
} from '../gen/restate/cluster.ts'
import { toGenerationalNodeId, toInstant, toU64 } from './scalars.ts'

/**
 * Converts the answer of `rpcs.getClusterState`, with nodes and partitions by ascending ID. Nodes with an unknown or missing state
 * are omitted.
 */
export const toClusterStateView = (response: ClusterStateResponse): ClusterStateView => {
  const state = response.clusterState
  const age = state?.lastRefreshed
  const shared = createShared()
  return {
    refreshedAgoMs: age === undefined ? null : Number(age.seconds) * 1000 + Math.trunc(age.nanos / 1_000_000),
    nodes: byId(state?.nodes ?? {}).flatMap(([id, node]) => nodeView(id, node, shared)),
  }
}

const nodeView = (id: number, { state }: NodeState, shared: Shared): readonly NodeView[] => {
  switch (state?.$case) {
    case 'alive': {
      const { generationalNodeId, lastHeartbeatAt, uptimeS, partitions } = state.value
      return [
        {
          state: 'alive',
          id,
          nodeId: toGenerationalNodeId(generationalNodeId) ?? { id, generation: 0 },
          lastHeartbeatAt: toInstant(lastHeartbeatAt),
          uptimeSeconds: Number(uptimeS),
          partitions: byId(partitions).map(([partitionId, status]) =>
            replicaView(partitionId, status, shared),
          ),
        },
      ]
    }
    case 'dead':
      return [{ state: 'dead', id, lastSeenAliveAt: toInstant(state.value.lastSeenAlive) }]
    case undefined:
      return []
  }
}

const replicaView = (partitionId: number, status: PartitionProcessorStatus, shared: Shared): ReplicaView => ({
  partitionId,
  updatedAt: shared.instant(status.updatedAt),
  plannedMode: runModes.get(status.plannedMode) ?? 'unknown',
  effectiveMode:
    detailedRunModes.get(status.detailedEffectiveMode) ?? runModes.get(status.effectiveMode) ?? 'unknown',
  replayStatus: replayStatuses.get(status.replayStatus) ?? 'unknown',
  lastObservedLeaderEpoch: shared.u64(status.lastObservedLeaderEpoch),
  lastObservedLeaderNode: shared.nodeId(status.lastObservedLeaderNode),
  lastAppliedLsn: shared.u64(status.lastAppliedLogLsn),
  durableLsn: shared.u64(status.durableLsn),
  archivedLsn: shared.u64(status.lastArchivedLogLsn),
  targetTailLsn: shared.u64(status.targetTailLsn),
  appliedSchemaVersion: status.lastAppliedSchemaVersion?.value ?? null,
  enabledFeatures: shared.features(status.enabledFeatures),
  brokenReason: brokenReason(status.brokenReason),
})

type Shared = ReturnType<typeof createShared>

/** A view can have 200,000 replicas, which mostly have these values in common. */
const createShared = () => ({
  instant: sharing(toInstant, (time) => time && `${time.seconds} ${Math.trunc(time.nanos / 1_000_000)}`),
  nodeId: sharing(toGenerationalNodeId, (node) => node && `${node.id} ${node.generation}`),
  u64: sharing(toU64, (wrapper) => wrapper?.value),
  features: sharing(
    (names: readonly string[]) => names,
    (names) => JSON.stringify(names),
  ),
})

/** Converts inputs with the same key only once. */
const sharing = <Input, Output>(
  convert: (input: Input) => Output,
  keyOf: (input: Input) => unknown,
): ((input: Input) => Output) => {
  const known = new Map<unknown, Output>()
  return (input) => known.getOrInsertComputed(keyOf(input), () => convert(input))
}

const runModes: ReadonlyMap<number, 'leader' | 'follower'> = new Map([
  [RunMode.LEADER, 'leader'],
  [RunMode.FOLLOWER, 'follower'],
])

/** More precise than the plain mode, and missing before 1.7. */
const detailedRunModes: ReadonlyMap<number, ReplicaView['effectiveMode']> = new Map<
  number,
  ReplicaView['effectiveMode']
>([
  [DetailedRunMode.DetailedRunMode_CANDIDATE, 'candidate'],
  [DetailedRunMode.DetailedRunMode_FOLLOWER, 'follower'],
  [DetailedRunMode.DetailedRunMode_BECOMING_LEADER, 'becoming-leader'],
  [DetailedRunMode.DetailedRunMode_LEADER, 'leader'],
])

const replayStatuses: ReadonlyMap<number, ReplicaView['replayStatus']> = new Map<
  number,
  ReplicaView['replayStatus']
>([
  [ReplayStatus.STARTING, 'starting'],
  [ReplayStatus.ACTIVE, 'active'],
  [ReplayStatus.CATCHING_UP, 'catching-up'],
])

/** An unknown reason still means that the partition is broken. */
const brokenReason = (reason: number): string | null => {
  if (reason === BrokenReason.BrokenReason_NOT_BROKEN) return null
  return reason === BrokenReason.BrokenReason_AHEAD_OF_LOG ? 'ahead-of-log' : `unknown reason ${reason}`
}

const byId = <T>(map: { readonly [id: number]: T }): readonly (readonly [number, T])[] =>
  Object.entries(map)
    .map(([id, value]) => [Number(id), value] as const)
    .toSorted(([a], [b]) => a - b)
