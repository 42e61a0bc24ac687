import { isDown } from '../facts/silence.ts'
import { identOf, secondsSince, type ClusterView } from './cluster-view.ts'
import type { ClusterJudgement } from './definition.ts'
import { isArriving } from '../cluster/states-in.ts'
import { type ClusterState, type NodeStates, rejoiningSeconds } from '../model/state.ts'

/** A failover after a node hangs takes 13 to 15 s, a bootstrap up to 16 s. Slow machines may need twice as long. */
const recentSeconds = 60

/** Whether the cluster changed within the last minute. */
export const isSettling = (state: ClusterState, view: ClusterView): boolean =>
  isBeingFormed(state) ||
  secondsSince(view, view.nodesConfiguration?.modifiedAt) < recentSeconds ||
  view.nodes.some(({ key }) => (identOf(view, key)?.ageSeconds ?? Infinity) < recentSeconds) ||
  wasJustLost(view)

/** The changes in progress, one line each; empty if the cluster has settled. */
export const transitionsIn = (
  state: ClusterState,
  { waitsFor = [] }: ClusterJudgement,
  view: ClusterView,
  nodes: NodeStates,
): readonly string[] => [
  ...(isBeingFormed(state) ? waitsFor : []),
  ...[...nodes].flatMap(([key, own]) => {
    const node = view.nameOf(key)
    if (isArriving(own.state)) return [`${node} to start`]
    if (own.state === 'shutting-down') return [`${node} to stop`]
    // Without a cluster, there are no other nodes that could notice it.
    if (own.state === 'awaiting-provisioning') return []
    const ageSeconds = identOf(view, key)?.ageSeconds ?? Infinity
    return ageSeconds < rejoiningSeconds ? [`the other nodes to notice that ${node} is back`] : []
  }),
]

const isBeingFormed = (state: ClusterState): boolean =>
  state === 'provisioning' || state === 'forming' || state === 'bootstrapping'

/** Whether an admin node has seen a dead node alive within the last minute, or still sees a node that is down as alive. */
const wasJustLost = (view: ClusterView): boolean =>
  [...view.adminViews.values()]
    .flatMap((seen) => seen.nodes)
    .some((node) =>
      node.state === 'dead'
        ? secondsSince(view, node.lastSeenAliveAt) < recentSeconds
        : isDown(view.idents.get(`N${node.id}`)),
    )
