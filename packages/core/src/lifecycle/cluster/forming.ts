import { type NodeStates, settlingSeconds } from '../../model/state.ts'
import { agree } from '../../words/words.ts'
import { identOf, secondsSince, type ClusterView } from '../cluster-view.ts'
import type { ClusterStateDefinition } from '../definition.ts'
import { isArriving } from '../../cluster/states-in.ts'
import { listNodes } from '../../snapshot/node-names.ts'

export const forming: ClusterStateDefinition = {
  state: 'forming',
  meaning: 'Nodes are joining the cluster or its metadata store.',
  holds:
    'no node is serving yet and some are booting, joining or starting, an unregistered node is doing so, or a metadata server that registered less than 30 s ago has not joined the metadata store yet',
  usualSeconds: [0, 5],
  ends: 'by-itself',
  // Nodes also boot before the cluster is provisioned.
  stage: null,
  next: [
    'unprovisioned',
    'provisioning',
    'bootstrapping',
    'degraded',
    'reconfiguring',
    'serving',
    'metadata-unavailable',
    'split',
  ],
  judge: (view, nodes) => {
    const awaited = findAwaitedNodes(view, nodes)
    const keys = [...awaited.keys()]
    if (keys.length === 0) return null
    const byReason = Map.groupBy(keys, (key) => awaited.get(key))
    return {
      because: `${listNodes(keys, view.nameOf)} ${agree(keys.length, 'has', 'have')} not fully joined yet`,
      waitsFor: [...byReason].map(([reason, own]) => `${listNodes(own, view.nameOf)} to join (${reason})`),
    }
  },
  nextSteps: () => [
    'Wait. A node usually joins within a second. If this takes longer than 60 s, check the log of that node.',
  ],
}

/** The nodes that the cluster waits for, each with its reason. */
const findAwaitedNodes = (view: ClusterView, nodes: NodeStates): ReadonlyMap<string, string> => {
  const awaited = new Map<string, string>()
  const isAnyServing = [...nodes.values()].some(({ state }) => state === 'serving')
  for (const [key, { state, because }] of nodes) {
    // A registered node that returns to a running cluster only degrades it.
    const isReturning = isAnyServing && view.nodes.some((node) => node.key === key && node.registered)
    if (isArriving(state) && !isReturning) awaited.set(key, because)
  }
  for (const { key, id } of view.nodes)
    if (isJoiningTheStore(view, key, id))
      awaited.set(key, 'its metadata server is joining the metadata store')
  return awaited
}

/** Whether the metadata server of a live node is about to join automatically. This usually takes 5 s. */
const isJoiningTheStore = (view: ClusterView, key: string, id: number | null): boolean => {
  const registered = view.nodesConfiguration?.nodes.find((node) => node.id === id)
  const server = view.metadataServers.get(key)
  const ident = identOf(view, key)
  if (registered === undefined || ident === undefined || !registered.roles.includes('metadata-server'))
    return false
  if (secondsSince(view, view.nodesConfiguration?.modifiedAt) > settlingSeconds) return false
  if (registered.metadataServerState === 'provisioning') return true
  // The server is a standby first, then a member. It has no configuration until the leader has sent it one.
  return (
    registered.metadataServerState === 'member' &&
    (server?.status === 'standby' || (server?.status === 'member' && server.configuration?.version === 0))
  )
}
