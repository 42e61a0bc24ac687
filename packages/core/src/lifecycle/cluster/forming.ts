import { settlingSeconds } from '../../model/state.ts'
import { agree } from '../../words/words.ts'
import { identOf, secondsSince, type ClusterView } from '../cluster-view.ts'
import type { ClusterStateDefinition } from '../definition.ts'
import { isArriving, keysIn } from '../../cluster/states-in.ts'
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
    const arriving = keysIn(nodes, isArriving)
    const served = keysIn(nodes, (state) => state === 'serving')
    const newcomers = arriving.filter(
      (key) => !view.nodes.some((node) => node.key === key && node.registered),
    )
    const joinsStore = view.nodes
      .filter(({ key, id }) => isJoiningTheStore(view, key, id))
      .map(({ key }) => key)
    const someServe = view.nodesConfiguration !== undefined && served.length > 0
    if (someServe && newcomers.length + joinsStore.length === 0) return null
    const pending = [...new Set([...(served.length === 0 ? arriving : newcomers), ...joinsStore])]
    if (pending.length === 0) return null
    return {
      because: `${listNodes(pending, view.nameOf)} ${agree(pending.length, 'has', 'have')} not fully joined yet`,
      waitsFor: [
        ...Map.groupBy(pending, (key) =>
          joinsStore.includes(key)
            ? 'its metadata server is joining the metadata store'
            : nodes.get(key)?.because,
        ),
      ].map(
        ([because = 'it gives no reason', keys]) => `${listNodes(keys, view.nameOf)} to join (${because})`,
      ),
    }
  },
  nextSteps: () => [
    'Wait. A node usually joins within a second. If this takes longer than 60 s, check the log of that node.',
  ],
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
