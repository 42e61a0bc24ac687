import type { NodeStateDefinition } from '../definition.ts'
import { unjoinedOf } from './unjoined.ts'

export const joining: NodeStateDefinition = {
  state: 'joining',
  meaning: 'The cluster exists, but the node has not joined it yet.',
  holds:
    'it has no node ID, and it can read the cluster metadata, its metadata server is a member or on standby, or another node has joined, but no node can read the metadata store, or the node had less than 10 s to join',
  usualSeconds: [0, 1],
  ends: 'by-itself',
  stage: null,
  next: ['starting', 'orphan', 'shutting-down'],
  judge: (view, node) => {
    const unjoined = unjoinedOf(view, node)
    if (unjoined === null) return null
    const { readsItsCluster, waits, joinedPeer, hadTime } = unjoined
    if (readsItsCluster !== null) return readsItsCluster
    if (!waits || joinedPeer === null) return null
    const isReadable = [...view.reads.values()].some((read) => read.status === 'collected')
    if (!isReadable) return 'its cluster exists, but no node can read the metadata store'
    if (hadTime) return null
    return `${view.nameOf(joinedPeer.key)} belongs to a cluster, and this node has just started to join it`
  },
  nextStep: { text: 'wait. If this takes longer than 60 s, check its log.', tasks: ['read-log'] },
}
