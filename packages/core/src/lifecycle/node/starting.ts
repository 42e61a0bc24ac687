import { formatNodeId } from '../../model/index.ts'
import { identOf } from '../cluster-view.ts'
import type { NodeStateDefinition } from '../definition.ts'

export const starting: NodeStateDefinition = {
  state: 'starting',
  meaning: 'The node has joined the cluster, and its roles are starting.',
  holds: 'it has a node ID, but its status is not ALIVE yet',
  usualSeconds: [0, 1],
  ends: 'by-itself',
  stage: 1,
  next: ['serving', 'zombie', 'isolated', 'shutting-down'],
  judge: (view, { key }) => {
    const ident = identOf(view, key)
    if (ident === undefined || ident.nodeId === null || ident.status === 'alive') return null
    return `it has joined as ${view.nameOf(formatNodeId(ident.nodeId))}, and its roles are starting`
  },
  nextStep: { text: 'wait. If this takes longer than 60 s, check its log.', tasks: ['read-log'] },
}
