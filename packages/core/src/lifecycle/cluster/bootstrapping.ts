import type { NodeStates } from '../../model/state.ts'
import { unansweredProbes } from '../../outages/ingress.ts'
import { counted } from '../../words/words.ts'
import { secondsSince, type ClusterView } from '../cluster-view.ts'
import type { ClusterStateDefinition } from '../definition.ts'
import { wasNotAsked } from '../node-states.ts'
import {
  hasLostParts,
  isYoung,
  leaderlessPartitions,
  missingParts,
  wasNeverRestarted,
  type Lack,
} from './bootstrap.ts'

/** Probes that are sent up to 2 s after the first replica sets can go unanswered (seen on 1.8.1). A read ends some seconds later. */
const routingSeconds = 10

/** In this state, restatectl suggests provisioning the cluster again. */
export const bootstrapping: ClusterStateDefinition = {
  state: 'bootstrapping',
  meaning:
    'The cluster is provisioned and its nodes have joined, but some partitions have no log, replica set or leader yet, or do not answer yet.',
  holds: `nodes_config changed less than 60 s ago, and logs or replica sets are missing that no replica has used, or, while all nodes are serving and no node was ever restarted, partitions have no leader or do not answer within ${routingSeconds} s of the first replica set`,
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
  if (!isYoung(view) || hasLostParts(view)) return []
  const missing = missingParts(view)
  if (missing.length > 0) return missing
  const leaderless = leaderlessPartitions(view).length
  const complete = view.nodes.every(
    (node) => !node.registered || wasNotAsked(view, node) || nodes.get(node.key)?.state === 'serving',
  )
  if (!complete || !wasNeverRestarted(view)) return []
  if (leaderless === 0) return unreachedLeaders(view)
  const all = view.partitionTable?.partitions.length ?? 0
  return [
    {
      because: `${leaderless} of ${all} partitions have no leader yet`,
      waitsFor: `a leader for ${counted(leaderless, 'partition')}`,
    },
  ]
}

/** An ingress reaches the first leaders a moment after they were chosen. */
const unreachedLeaders = (view: ClusterView): readonly Lack[] => {
  const ages = [...view.epochs.values()].map((epoch) => secondsSince(view, epoch?.current.modifiedAt))
  if (ages.length === 0 || ages.some((seconds) => seconds >= routingSeconds)) return []
  return unansweredProbes(view.snapshot)
    .slice(0, 1)
    .map(({ problem }) => ({ because: `${problem} yet`, waitsFor: 'calls to get through' }))
}
