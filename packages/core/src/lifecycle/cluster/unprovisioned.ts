import { agree } from '../../words/words.ts'
import type { ClusterStateDefinition } from '../definition.ts'
import { reviewProvisioning } from '../provision-review.ts'
import { isSilent, listNodesByState } from '../../cluster/states-in.ts'
import { listNodes } from '../../snapshot/node-names.ts'

export const unprovisioned: ClusterStateDefinition = {
  state: 'unprovisioned',
  meaning: 'The nodes are running, but the cluster has not been provisioned yet.',
  holds:
    'every node that answers is booting or waiting to be provisioned, at least one is waiting, and there is no nodes_config',
  usualSeconds: null,
  ends: 'from-outside',
  stage: 0,
  next: ['provisioning', 'forming', 'split'],
  judge: (view, nodes) => {
    const answering = listNodesByState(nodes, (state) => !isSilent(state))
    const waiting = answering.filter((key) => nodes.get(key)?.state === 'awaiting-provisioning')
    const rest = answering.filter((key) => !waiting.includes(key))
    if (waiting.length === 0 || view.nodesConfiguration !== undefined) return null
    if (!rest.every((key) => nodes.get(key)?.state === 'booting')) return null
    return {
      because: `${listNodes(waiting, view.nameOf)} ${agree(waiting.length, 'is', 'are')} waiting to be provisioned, and no node belongs to a cluster`,
      waitsFor: ['the cluster to be provisioned'],
    }
  },
  nextSteps: ({ snapshot }) => reviewProvisioning(snapshot).nextSteps,
}
