import type { NodeEntry } from '@restate-preflight/core'
import type { Pods, PodView } from '@restate-preflight/core/model'
import type { RestatePod } from '../restate-pods.ts'
import { expectedPodAt, podAt } from './pod-addresses.ts'
import { missingPod, stateOf } from './pod-view.ts'
import type { Zones } from './zones.ts'

/** The pods with their nodes, and the pods that nodes lack. */
export const matchPodsToNodes = (
  pods: readonly RestatePod[],
  nodes: readonly NodeEntry[],
  { zones, error }: Zones,
): Pods => {
  const views = nodes.flatMap(({ key, name, address }): readonly PodView[] => {
    const pod = podAt(pods, address) ?? pods.find(({ nodeName }) => nodeName === name)
    if (pod !== undefined) return [{ ...stateOf(pod), node: key, zone: zones.get(pod.name) ?? null }]
    const expected = expectedPodAt(pods, address)
    return expected === undefined ? [] : [{ ...missingPod(expected), node: key, zone: null }]
  })
  const others = pods
    .filter((pod) => !views.some(({ name }) => name === pod.name))
    .map((pod) => ({ ...stateOf(pod), node: null, zone: zones.get(pod.name) ?? null }))
  return { pods: [...views, ...others], error }
}
