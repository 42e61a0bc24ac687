import {
  agree,
  compareText,
  componentsOf,
  facts,
  list,
  nodeNames,
  type Snapshot,
  valuesOf,
  without,
  working,
} from '@restate-preflight/core'
import { failingPods, loopingNodes } from '@restate-preflight/core/helpers'
import {
  capitalized,
  isWithoutNodes,
  readStoreMembers,
  partsOf,
  podsIn,
  type Tolerance,
} from '@restate-preflight/core/host'
import { firstHandlersWording } from './outages/services.ts'
import { allOf, partitionsOut } from './outages/stalled.ts'
import type { OutageReport } from './outages/outage-report.ts'
import type { ClusterOverview, Impact } from './report.ts'
import type { Observations } from './scope/examination.ts'
import type { Examinations } from './scope/scope.ts'

/** The first outage, or else what was seen to work. */
export const impactOf = (
  observations: Observations,
  cluster: ClusterOverview,
  [first]: readonly OutageReport[],
  examined: Examinations,
): Impact => {
  const { snapshot, lifecycle } = observations
  const stoppedPartitions = first === undefined ? 0 : partitionsOut(lifecycle.outages).size
  const loop = loopIn(snapshot)
  if (lifecycle.state === 'no-contact' && failingPods(podsIn(snapshot)).length > 0)
    return { problem: 'Restate runs in no pod', effect: 'All calls fail.', stoppedPartitions, nodes: [] }
  if (lifecycle.state === 'no-contact')
    return {
      problem: isWithoutNodes(snapshot) ? 'the Admin API could not be read' : (loop ?? 'no node answers'),
      effect: 'Nothing is known about the cluster.',
      stoppedPartitions,
      nodes: [],
    }
  if (first !== undefined) {
    const { problem, effect, nodes } = first.kind === 'handler' ? firstHandlersWording(observations) : first
    return { problem: loop ?? problem, effect, stoppedPartitions, nodes }
  }
  return {
    problem: null,
    effect: isWithoutNodes(snapshot)
      ? [examined.calls.summary ?? [], examined.services.summary ?? []].flat().join(' ')
      : workingText(observations, cluster, examined),
    stoppedPartitions,
    nodes: cluster.metadata?.missing ?? [],
  }
}

/** In a loop, which nodes are down and which partitions have a leader changes from one read to the next. */
const loopIn = (snapshot: Snapshot): string | undefined => {
  const names = loopingNodes(valuesOf(snapshot, facts.restarts))
    .map(nodeNames(snapshot.nodes))
    .sort(compareText)
  return names.length === 0
    ? undefined
    : `${list(names)} ${agree(names.length, 'restarts', 'restart')} in a loop`
}

const workingText = (
  observations: Observations,
  { partitions, tolerance, nodes }: ClusterOverview,
  { calls, services }: Examinations,
): string =>
  [
    calls.summary ?? leadersText(partitions),
    ...(services.summary === undefined ? [] : [services.summary]),
    ...(tolerance === null || nodes.length === 1 ? [] : [nextFailure(tolerance, observations)]),
  ].join(' ')

/** Without probes, it is known at most that the partitions have leaders. */
const leadersText = (partitions: ClusterOverview['partitions']): string => {
  if (partitions?.count === 0) return 'Without partitions, no call can run.'
  return partitions?.led == null
    ? 'It is unknown whether all partitions have a leader.'
    : `${capitalized(allOf(partitions.count))} ${agree(partitions.count, 'has', 'have')} a leader.`
}

/** What the next failure means for callers. */
const nextFailure = ({ survives, subsystems }: Tolerance, observations: Observations): string => {
  if (survives === 0) {
    const weakest = subsystems.filter((each) => each.survives === 0).map(({ subsystem }) => subsystem)
    const what = weakest.includes('metadata') ? 'the metadata store' : 'a part of the cluster'
    return `The next failure can stop ${what}.`
  }
  const machines = fatalMachines(observations)
  if (machines.length > 0) {
    const machine =
      machines.length === 1
        ? `the Kubernetes node ${machines[0]}`
        : `one of ${machines.length} Kubernetes nodes`
    return `Survives the loss of one pod, but stops if ${machine} fails.`
  }
  const { snapshot } = observations
  const slow = readStoreMembers(snapshot).members.filter(
    ({ slowness, role }) => slowness !== null && (role !== 'client' || slowness.cause === 'disk'),
  )
  const names = list(slow.map(({ node }) => nodeNames(snapshot.nodes)(node)))
  const caveat =
    slow.length === 0
      ? ''
      : `, but writes ${snapshot.nodes.length > 2 * survives + 1 ? 'could' : 'would'} then wait for ${names}`
  return `Survives the loss of ${agree(survives, 'any one node', `any ${survives} nodes`)}${caveat}.`
}

/** The Kubernetes nodes that run so many pods that calls stop without them. */
const fatalMachines = ({ snapshot, lifecycle }: Observations): readonly string[] => {
  const shared = [...Map.groupBy(podsIn(snapshot), ({ kubeNode }) => kubeNode)].filter(
    ([, pods]) => pods.length > 1,
  )
  if (shared.length === 0) return []
  const parts = partsOf(snapshot, lifecycle)
  if ('unread' in parts) return []
  // Without an admin node, calls continue as long as the leaders stay.
  const needed = working(componentsOf(parts)).filter(({ subsystem }) => subsystem !== 'admin')
  const ids = new Map(snapshot.nodes.map(({ key, id }) => [key, id]))
  return shared.flatMap(([machine, pods]) => {
    const stopped = new Set(pods.flatMap(({ node }) => ids.get(node ?? '') ?? []))
    return machine !== null && without(needed, stopped).answer === 'no' ? machine : []
  })
}
