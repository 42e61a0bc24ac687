import { nodeKey, type Target } from '@restate-preflight/core'
import { newestView } from '@restate-preflight/core/helpers'
import type { ClusterStateView, ReplicaView } from '@restate-preflight/core/model'
import type { Endings } from './silence.ts'

/** The part of a check's context that finds the partitions of a worker node. */
interface WorkerNodeContext extends Endings {
  readonly target: Target
  readonly options: { readonly maxAgeMs: number }
  available(fact: 'views'): ReadonlyMap<string, ClusterStateView>
}

/** The partitions of the target node in the newest view of an admin node. If there is none, the evaluation ends. */
export const partitionsOfWorkerNode = ({
  target,
  options,
  available,
  unknown,
  notApplicable,
}: WorkerNodeContext) => {
  const view = newestView(available('views'), options.maxAgeMs)
  if (view === undefined) return unknown('no admin node has a fresh view of the partitions')
  const worker = view.nodes.find(({ id }) => nodeKey(id) === target.id)
  if (worker?.state !== 'alive') return notApplicable('the admin node does not see it: see health/node-alive')
  const { partitions, uptimeSeconds } = worker
  return { view, partitions, uptimeSeconds, led: partitions.filter(isLed) }
}

/** Whether the replica leads its partition. */
export const isLed = ({ effectiveMode }: ReplicaView): boolean => effectiveMode === 'leader'
