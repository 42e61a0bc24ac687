import { errorKind } from '../../facts/silence.ts'
import { factOfNode, outOfReach } from '../cluster-view.ts'
import type { NodeStateDefinition } from '../definition.ts'

export const unreachable: NodeStateDefinition = {
  state: 'unreachable',
  meaning: 'The node does not accept connections, or the process that answers is not a Restate node.',
  holds: 'its identity could not be read, it is not hung, and no admin node reports it as alive',
  usualSeconds: null,
  ends: 'from-outside',
  stage: null,
  next: 'any',
  judge: (view, { key }) => {
    const fact = factOfNode(view, key)
    if (fact?.status === 'collected' || (fact !== undefined && errorKind(fact.error) === 'hung')) return null
    if (outOfReach(view, key) !== undefined) return null
    return fact?.error.message ?? 'it was not checked'
  },
  nextStep: {
    text: 'start the node, restart it if it hangs, or restore its network connection. If it is permanently gone, remove it from the cluster.',
    tasks: ['start', 'read-log', 'restart'],
  },
}
