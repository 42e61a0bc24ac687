import { kubectl } from '../../steps/command.ts'
import { failingPods, podsIn, stepsForFailingPods } from '../../checks/pod-steps.ts'
import { addressSteps } from '../../error/address-steps.ts'
import { isWithoutNodes } from '../../evaluate/scope.ts'
import { identOf } from '../cluster-view.ts'
import type { ClusterStateDefinition } from '../definition.ts'

export const noContact: ClusterStateDefinition = {
  state: 'no-contact',
  meaning: 'No node answered, so nothing is known about the cluster.',
  holds: 'no node reported its identity',
  usualSeconds: null,
  ends: 'from-outside',
  stage: null,
  next: 'any',
  judge: (view) => {
    if (isWithoutNodes(view.snapshot))
      return { because: 'the Admin API could not be read', waitsFor: ['the Admin API to answer'] }
    return view.nodes.some(({ key }) => identOf(view, key) !== undefined)
      ? null
      : { because: 'no node answered', waitsFor: ['a node to answer'] }
  },
  nextSteps: ({ snapshot }) => {
    if (isWithoutNodes(snapshot))
      return ['Check the URL of the Admin API (default port: 9070) and its token.']
    const failing = failingPods(podsIn(snapshot))
    if (failing.length > 0) return stepsForFailingPods(failing)
    if (snapshot.kubernetes !== undefined)
      return [{ text: 'Check that the pods are running:', command: kubectl('get', 'pods') }]
    return [
      'Check that the addresses are fabric addresses (default port: 5122) and that the nodes are running.',
      'If restate-server does not start, its log shows why.',
      addressSteps.add,
    ]
  },
}
