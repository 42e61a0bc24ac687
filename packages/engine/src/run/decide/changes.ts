import { facts, type Lifecycle, nodeKey, type Outage, type Snapshot, valuesOf } from '@restate-preflight/core'
import { lifecycleOf, waitingLeaders } from '@restate-preflight/core/host'
import { outageIdentity } from '../../judge/outage-identity.ts'

/** How a re-check differs from the snapshot that was checked. */
export interface Changes {
  /** Whether something has stopped working, which contradicts a pass. */
  readonly hasNewFailure: boolean
  /** Whether something works again. */
  readonly hasRecovery: boolean
  readonly isLeaderBehind: boolean
}

export const noChanges: Changes = { hasNewFailure: false, hasRecovery: false, isLeaderBehind: false }

/** Compares only facts that every re-check reads. */
export const changesBetween = (first: Snapshot, later: Snapshot): Changes => {
  const [known, now] = [troublesIn(first), troublesIn(later)]
  return {
    hasNewFailure: !now.isSubsetOf(known),
    hasRecovery: !known.isSubsetOf(now),
    isLeaderBehind: isFallingBehind(first, later),
  }
}

/** What does not work: the cluster, nodes, connections between nodes, paths of calls, and partitions without a leader that answers. */
const troublesIn = (snapshot: Snapshot): ReadonlySet<string> => {
  const lifecycle = lifecycleOf(snapshot)
  // Only the epochs of partitions show that replicas are moving, and not every re-check reads them.
  const isUp = lifecycle.state === 'serving' || lifecycle.state === 'reconfiguring'
  return new Set([
    ...(isUp ? [] : [lifecycle.state]),
    ...[...lifecycle.nodes].flatMap(([key, { state }]) => (state === 'serving' ? [] : [`${key} ${state}`])),
    ...brokenConnections(snapshot, lifecycle),
    ...lifecycle.outages.flatMap(keysOf),
  ])
}

/** A partition that stays out for another reason is no change. Other outages change the state, or a re-check does not read them. */
const keysOf = (outage: Outage): readonly string[] => {
  if (outage.because === 'no-answer') return [`broken ${outage.path.part} ${outage.nodes.join(' ')}`]
  if (outage.because === 'refused') return [outageIdentity(outage)]
  const hasNoLeader = outage.because === 'no-leader' || outage.because === 'leader-silent'
  return hasNoLeader ? outage.partitions.map((id) => `partition ${id}`) : []
}

/** The nodes that are serving, but that an admin node sees as dead. */
const brokenConnections = (snapshot: Snapshot, lifecycle: Lifecycle): readonly string[] =>
  [...valuesOf(snapshot, facts.clusterState)].flatMap(([admin, { nodes }]) =>
    nodes
      .filter(({ id, state }) => state === 'dead' && lifecycle.nodes.get(nodeKey(id))?.state === 'serving')
      .map(({ id }) => `${admin} cannot reach ${nodeKey(id)}`),
  )

/** Whether a leader may have stopped since the first snapshot. */
const isFallingBehind = (first: Snapshot, last: Snapshot): boolean =>
  waitingLeaders(last, first).some(({ progress }) => progress !== 'busy')
