import type { NodeStateDefinition } from '../definition.ts'
import { unjoinedOf } from './unjoined.ts'

export const booting: NodeStateDefinition = {
  state: 'booting',
  meaning: 'The process has just started and does not know its cluster yet.',
  holds: 'it has no node ID, and neither the node nor its metadata store is waiting to be provisioned',
  usualSeconds: [0, 1],
  ends: 'by-itself',
  // Either a first start or a restart.
  stage: null,
  next: ['awaiting-provisioning', 'joining', 'starting', 'shutting-down'],
  judge: (view, node) => {
    const unjoined = unjoinedOf(view, node)
    return unjoined !== null && !unjoined.waits ? 'its process has just started' : null
  },
  nextStep: { text: 'wait. If this takes longer than 60 s, check its log.', tasks: ['read-log'] },
}
