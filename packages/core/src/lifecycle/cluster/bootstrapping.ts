import { counted } from '../../words/words.ts'
import type { ClusterView } from '../cluster-view.ts'
import type { ClusterStateDefinition, NodeStates } from '../definition.ts'
import { wasNotAsked } from '../node-states.ts'
import { isYoung, leaderlessPartitions, missingParts, wasNeverRestarted, type Lack } from './bootstrap.ts'

/** In this state, restatectl suggests provisioning the cluster again. */
export const bootstrapping: ClusterStateDefinition = {
  state: 'bootstrapping',
  meaning:
    'The cluster is provisioned and its nodes have joined, but some partitions have no log, replica set or leader yet.',
  holds:
    'nodes_config changed less than 60 s ago, and logs or replica sets are missing, or partitions have no leader while all nodes are serving and no node was ever restarted',
  usualSeconds: [6, 16],
  ends: 'by-itself',
  stage: 2,
  next: ['serving', 'degraded', 'reconfiguring', 'metadata-unavailable', 'forming', 'split'],
  judge: (view, nodes) => {
    const pending = pendingParts(view, nodes)
    if (pending.length === 0) return null
    return {
      because: `${pending.map(({ because }) => because).join('; ')}: a bootstrap usually takes 6 to 16 s`,
      waitsFor: pending.map(({ waitsFor }) => waitsFor),
    }
  },
  nextSteps: () => ['Wait. This usually takes 6 to 16 s. Do not provision again.'],
}

/** What is still missing during the bootstrap. Empty after the bootstrap: if something is missing later, it was lost. */
const pendingParts = (view: ClusterView, nodes: NodeStates): readonly Lack[] => {
  if (!isYoung(view)) return []
  const missing = missingParts(view)
  if (missing.length > 0) return missing
  const leaderless = leaderlessPartitions(view).length
  const complete = view.nodes.every(
    (node) => !node.registered || wasNotAsked(view, node) || nodes.get(node.key)?.state === 'serving',
  )
  if (leaderless === 0 || !complete || !wasNeverRestarted(view)) return []
  const all = view.partitionTable?.partitions.length ?? 0
  return [
    {
      because: `${leaderless} of ${all} partitions have no leader yet`,
      waitsFor: `a leader for ${counted(leaderless, 'partition')}`,
    },
  ]
}
