import type { NodeStateDefinition } from '../definition.ts'
import { unjoinedOf } from './unjoined.ts'

export const awaitingProvisioning: NodeStateDefinition = {
  state: 'awaiting-provisioning',
  meaning:
    'The node is waiting for a cluster, and no other node belongs to one. It exits after its initialization-timeout (default: 5 min).',
  holds:
    'it has no node ID, its metadata store is not provisioned, and no other node has joined a cluster with the same name',
  usualSeconds: null,
  ends: 'from-outside',
  stage: 0,
  next: ['joining', 'orphan', 'shutting-down'],
  judge: (view, node) =>
    unjoinedOf(view, node)?.joinedPeer === null ? 'no node belongs to a cluster yet' : null,
  nextStep: 'before you provision it, find out why it cannot find its cluster.',
}
