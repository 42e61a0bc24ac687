import { errorKind } from '../../facts/silence.ts'
import { factOfNode } from '../cluster-view.ts'
import type { NodeStateDefinition } from '../definition.ts'

/** A hung node accepts connections. An unreachable node does not. */
export const hung: NodeStateDefinition = {
  state: 'hung',
  meaning:
    'The node accepts connections but does not answer. It is suspended, swapping or overloaded, or it has just started and is still opening its data.',
  holds: 'it accepted a connection, but did not report its identity before the timeout',
  usualSeconds: null,
  ends: 'from-outside',
  stage: null,
  next: 'any',
  judge: (view, { key }) => {
    const fact = factOfNode(view, key)
    if (fact?.status !== 'unavailable' || errorKind(fact.error) !== 'hung') return null
    return 'it accepts connections but does not answer'
  },
  nextStep: {
    text: 'if it has just started, wait until it has opened its data. Otherwise, check whether its process is suspended, swapping or out of disk space. Restart it if it does not recover.',
    tasks: ['inspect', 'restart'],
  },
}
