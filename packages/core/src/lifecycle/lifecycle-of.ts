import { draftOf, toAction } from '../steps/action.ts'
import { keepSafeSteps } from '../advice/safe-steps.ts'
import { pollingCalls } from '../calls/judge/polling.ts'
import { derived } from '../facts/derived.ts'
import { handlerDoubts } from '../outages/handlers.ts'
import { outagesIn } from '../outages/outages-in.ts'
import { podsIn, stepsInPods } from '../checks/pod-steps.ts'
import type { Snapshot } from '../snapshot/snapshot.ts'
import { clusterStateTable } from './cluster-states.ts'
import { viewCluster } from './cluster-view.ts'
import { nodeStateOf } from './node-states.ts'
import type { Lifecycle } from '../model/state.ts'
import { isSettling, transitionsIn } from './transitions.ts'

/** Derives the state of the cluster and its nodes. Pure. Every snapshot has exactly one state. */
export const lifecycleOf: (snapshot: Snapshot) => Lifecycle = derived((snapshot: Snapshot) => {
  const view = viewCluster(snapshot)
  const nodes = new Map(view.nodes.map((node) => [node.key, nodeStateOf(view, node)]))
  for (const { state, judge, nextSteps } of clusterStateTable) {
    const judgement = judge(view, nodes)
    if (judgement === null) continue
    const steps = keepSafeSteps(nextSteps(view, nodes), snapshot)
      .map(draftOf)
      .map((step) => ({
        action: toAction(step),
        tasks: step.tasks,
        nodes: step.on === undefined ? undefined : [step.on],
      }))
    const [doubts, polling] = [handlerDoubts(snapshot), pollingCalls(snapshot)]
    return {
      state,
      because: judgement.because,
      waitsFor: judgement.waitsFor ?? [],
      nextSteps: stepsInPods(steps, podsIn(snapshot)),
      nodes,
      settling: isSettling(state, view),
      transitions: transitionsIn(state, judgement, view, nodes),
      outages: outagesIn(snapshot, { state, nodes }),
      ...(doubts.length > 0 && { doubts }),
      ...(polling.length > 0 && { polling }),
    }
  }
  throw new Error('the last state of a cluster always holds')
})
