import { preflight, restatectl } from '../../steps/command.ts'
import { counted } from '../../words/words.ts'
import type { ActionDraft } from '../../steps/action.ts'
import { plainAddress, type RegisteredNode } from '../../model/index.ts'
import { nodeKey } from '../../snapshot/snapshot.ts'
import { isLeaving } from '../../what-if/kept-out.ts'
import { nodeAt, type ClusterView } from '../cluster-view.ts'
import type { ClusterStateDefinition } from '../definition.ts'

export const reconfiguring: ClusterStateDefinition = {
  state: 'reconfiguring',
  meaning: 'Every node is serving, and replicas are being moved or a worker is being drained.',
  holds: 'replicas of a partition are being moved, or a worker is being drained',
  // For moving replicas. How long a worker node is drained depends on the operator.
  usualSeconds: [1, 60],
  ends: 'by-cause',
  stage: 2,
  next: ['serving', 'degraded', 'metadata-unavailable', 'forming'],
  judge: (view) => {
    const causes = causesIn(view)
    return causes.length === 0
      ? null
      : {
          because: causes.map(({ because }) => because).join('; '),
          waitsFor: causes.map(({ waitsFor }) => waitsFor),
        }
  },
  nextSteps: (view) => causesIn(view).flatMap(({ steps }) => steps),
}

/** One change in progress, what ends it, and the next steps. */
interface OngoingChange {
  readonly because: string
  readonly waitsFor: string
  readonly steps: readonly ActionDraft[]
}

const causesIn = (view: ClusterView): readonly OngoingChange[] => {
  const { epochs, nodesConfiguration } = view
  const registered = nodesConfiguration?.nodes ?? []
  const moving = [...epochs].filter(([, epoch]) => epoch?.next != null).length
  const draining = registered.filter(isLeaving)
  return [...(moving > 0 ? [move(moving)] : []), ...draining.map((node) => drain(view, node))]
}

const move = (partitions: number): OngoingChange => {
  const because = `replicas of ${counted(partitions, 'partition')} are being moved`
  return { because, waitsFor: `the replicas of ${counted(partitions, 'partition')} to be moved`, steps: [] }
}

/** A worker node is draining until an operator removes it or sets it to active again, even if it has no partitions left. */
const drain = (view: ClusterView, { id, address }: RegisteredNode): OngoingChange => {
  const key = nodeKey(id)
  const node = view.nameOf(key)
  return {
    because: `${node} is being drained`,
    waitsFor: `${node} to be removed or set to active again`,
    steps: [
      {
        text: `${nodeAt(view, key, plainAddress(address))} is being removed. To get the next step:`,
        command: preflight('can-i', 'remove', key),
      },
      {
        text: 'To keep it instead:',
        command: restatectl('nodes', 'set-worker-state', '--node', key, '--worker-state', 'active'),
      },
    ],
  }
}
