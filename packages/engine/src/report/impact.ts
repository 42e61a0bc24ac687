import {
  compareText,
  hasExternalMetadataStore,
  list,
  nodeName,
  type NodeState,
} from '@restate-preflight/core'
import { type Tolerance, isSilent, type StoppedPartition } from '@restate-preflight/core/host'
import type { ClusterReport, Impact, NodeReport } from './report.ts'
import type { Examinations } from './scope/scope.ts'

type Cluster = Omit<ClusterReport, 'impact'>

/** The most severe known impact. `closed`: IDs of partitions whose log cannot be written to. */
export const impactOf = (
  cluster: Cluster,
  stopped: readonly StoppedPartition[],
  closed: readonly number[],
  examined: Examinations,
): Impact => {
  const stoppedPartitions = new Set([...stopped.map(({ partition }) => partition), ...closed]).size
  const impact =
    withoutService(cluster, stoppedPartitions) ??
    withoutPartitions(cluster, { count: stoppedPartitions, stopped, closed }) ??
    withoutMetadata(cluster) ??
    examined.calls.failure ??
    examined.services.failure ??
    working(cluster, examined)
  return { problem: null, nodes: [], stoppedPartitions, ...impact }
}

type PartialImpact = Pick<Impact, 'effect'> & Partial<Impact>

/** States without a cluster that could accept calls. */
const withoutService = ({ lifecycle, partitions }: Cluster, stopped: number): PartialImpact | null => {
  switch (lifecycle.state) {
    case 'no-contact':
      return { problem: 'no node answers', effect: 'Nothing is known about the cluster.' }
    case 'split':
      return {
        problem: 'the nodes belong to different clusters',
        effect: 'Callers see different data, depending on the node that they reach.',
      }
    case 'unprovisioned':
      return { problem: 'the cluster is not provisioned yet', effect: 'Calls get no answer until then.' }
    case 'provisioning':
    case 'forming':
    case 'bootstrapping':
      return partitions !== null && stopped === 0
        ? null
        : {
            problem: 'the cluster is still starting',
            effect: 'Calls wait until all partitions have a leader.',
          }
    default:
      return null
  }
}

interface Standstill {
  readonly count: number
  readonly stopped: readonly StoppedPartition[]
  readonly closed: readonly number[]
}

const withoutPartitions = (
  { partitions, metadata, nodes }: Cluster,
  { count, stopped, closed }: Standstill,
): PartialImpact | null => {
  if (partitions === null || count === 0) return null
  const silentLogServers = nodes.filter(({ state, roles }) => isSilent(state) && roles.includes('log-server'))
  const causes = new Set([
    ...stopped.flatMap(({ because, node }) => (because === 'leader-silent' && node !== null ? [node] : [])),
    ...(closed.length === 0 ? [] : silentLogServers.map(({ id }) => id)),
  ])
  const isPart = count < partitions.count
  const who = isPart ? `${count} of ${partitions.count} partitions` : allOf(count)
  return {
    problem: `${who} ${count === 1 ? 'is' : 'are'} stalled because ${reasonOf(nodes, causes) ?? ownReason(count, stopped)}`,
    effect: [
      isPart ? 'Calls to their keys wait.' : 'All calls wait.',
      ...(metadata?.quorum.reached === false ? ['The metadata store has no quorum.'] : []),
    ].join(' '),
    nodes: [...causes],
  }
}

/** The reason if no node is down. */
const ownReason = (count: number, stopped: readonly StoppedPartition[]): string => {
  const isOne = count === 1
  if (stopped.length === 0)
    return isOne ? 'its log does not accept writes' : 'their logs do not accept writes'
  if (stopped.some(({ because }) => because !== 'no-leader'))
    return isOne ? 'its leader makes no progress' : 'their leaders make no progress'
  return isOne ? 'it has no leader' : 'they have no leader'
}

const withoutMetadata = ({ lifecycle, metadata, partitions, nodes }: Cluster): PartialImpact | null => {
  if (lifecycle.state !== 'metadata-unavailable') return null
  const missing = metadata?.missing ?? []
  const reason = reasonOf(nodes, new Set(missing))
  const what = metadata?.quorum.reached === false ? 'has no quorum' : 'does not answer'
  const where = partitions !== null && hasExternalMetadataStore({ nodes }) ? ' outside of the cluster' : ''
  return {
    problem: `the metadata store${where} ${what}${reason === null ? '' : ` because ${reason}`}`,
    effect: `${partitions?.led == null ? 'It is unknown which partitions work.' : 'Partitions keep their leaders.'} No partition can get a new leader, and deployments fail.`,
    nodes: missing,
  }
}

const working = (
  { partitions, metadata, tolerance, nodes }: Cluster,
  { calls, services }: Examinations,
): PartialImpact => {
  return {
    effect: [
      calls.summary ?? leadersText(partitions),
      ...(services.summary === undefined ? [] : [services.summary]),
      ...(tolerance === null || nodes.length === 1 ? [] : [nextFailure(tolerance)]),
    ].join(' '),
    nodes: metadata?.missing ?? [],
  }
}

/** Without probes, it is known at most that the partitions have leaders. */
const leadersText = (partitions: Cluster['partitions']): string =>
  partitions?.led == null
    ? 'It is unknown whether all partitions have a leader.'
    : `${capitalized(allOf(partitions.count))} ${partitions.count === 1 ? 'has' : 'have'} a leader.`

/** What the next failure means for callers. */
const nextFailure = ({ survives, subsystems }: Tolerance): string => {
  if (survives === 0) {
    const weakest = subsystems.filter((each) => each.survives === 0).map(({ subsystem }) => subsystem)
    const what = weakest.includes('metadata') ? 'the metadata store' : 'a part of the cluster'
    return `The next failure can stop ${what}.`
  }
  return survives === 1 ? 'Survives the loss of any one node.' : `Survives the loss of any ${survives} nodes.`
}

const allOf = (count: number): string =>
  ['the only partition', 'both partitions'][count - 1] ?? `all ${count} partitions`

const capitalized = (text: string): string => text.slice(0, 1).toUpperCase() + text.slice(1)

/** `n1 (N2) hangs and n3 (N3) is unreachable`; null if no node is the cause. */
const reasonOf = (nodes: readonly NodeReport[], causes: ReadonlySet<string>): string | null => {
  const byState = Map.groupBy(
    nodes.filter(({ id }) => causes.has(id)),
    ({ state }) => state,
  )
  const clauses = [...byState].map(([state, own]) => `${namesOf(own)} ${verbOf(state, own.length === 1)}`)
  return clauses.length === 0 ? null : list(clauses)
}

const maxNames = 3

const namesOf = (nodes: readonly NodeReport[]): string => {
  const left = nodes.length - maxNames
  const names = nodes.map(nodeName).toSorted(compareText)
  return list([...names.slice(0, maxNames), ...(left > 0 ? [`${left} more`] : [])])
}

const verbOf = (state: NodeState, isOne: boolean): string => {
  if (state === 'hung') return isOne ? 'hangs' : 'hang'
  return `${isOne ? 'is' : 'are'} ${state.replace('-', ' ')}`
}
