import { majority } from '../../cluster/quorum.ts'
import { isDown, isGatewayFailure } from '../../facts/silence.ts'
import { isMetadataMember } from '../../model/index.ts'
import { type NodeEntry, nodeKey } from '../../snapshot/snapshot.ts'
import { identOf, type ClusterView } from '../cluster-view.ts'
import type { NodeStateDefinition } from '../definition.ts'
import { whyOutdated } from './outdated.ts'

export const isolated: NodeStateDefinition = {
  state: 'isolated',
  meaning: 'The node cannot reach the metadata store, but the other nodes can.',
  holds:
    'it is alive and its generation is current, but the metadata store can only be read through other nodes, its own metadata server does not know a leader, and the store has a majority without it',
  usualSeconds: null,
  ends: 'from-outside',
  stage: 1,
  next: ['serving', 'zombie', 'shutting-down'],
  judge: (view, node) =>
    whyOutdated(view, node) === null && isCutOff(view, node) && !isVoteNeeded(view, node)
      ? 'it cannot reach the metadata store, but the other nodes can'
      : null,
  nextStep: 'restore the network connection between it and the other nodes.',
}

const isCutOff = (view: ClusterView, node: NodeEntry): boolean => {
  const own = view.reads.get(node.key)
  if (own === undefined || own.status === 'collected' || identOf(view, node.key) === undefined) return false
  if (isGatewayFailure(own.error)) return false
  const server = view.metadataServers.get(node.key)
  if (server !== undefined && server.leader !== null) return false
  return [...view.reads].some(([key, read]) => key !== node.key && read.status === 'collected')
}

/**
 * Whether the store has no majority without this member. A read that worked through another node then shows that they are connected, and
 * that the quorum was lost or regained between the requests.
 */
const isVoteNeeded = ({ nodesConfiguration, idents }: ClusterView, node: NodeEntry): boolean => {
  const members = nodesConfiguration?.nodes.filter(isMetadataMember).map(({ id }) => nodeKey(id)) ?? []
  const others = members.filter((key) => key !== node.key && !isDown(idents.get(key)))
  return members.includes(node.key) && others.length < majority(members.length)
}
