import type { NodeStateDefinition } from '../definition.ts'
import { unjoinedOf } from './unjoined.ts'

/** The node looks like a node of a new cluster, so restatectl suggests provisioning it. That would create a second cluster. */
export const orphan: NodeStateDefinition = {
  state: 'orphan',
  meaning:
    'The node is waiting to be provisioned although its cluster exists, because it uses the wrong metadata server addresses. Provisioning it would create a second cluster.',
  holds:
    'it is waiting to be provisioned, another node with the same cluster name has joined, both have been running for at least 10 s, and a node can read the metadata store',
  usualSeconds: null,
  ends: 'by-repair',
  stage: 0,
  next: ['joining', 'awaiting-provisioning', 'shutting-down'],
  judge: (view, node) => {
    const peer = unjoinedOf(view, node)?.joinedPeer
    if (peer == null) return null
    return `${view.nameOf(peer.key)} belongs to the cluster "${peer.clusterName}", but this node is waiting for another one`
  },
  nextStep: {
    text: 'do not provision it. Correct its metadata-client.addresses, then restart it.',
    tasks: ['configure'],
  },
}
