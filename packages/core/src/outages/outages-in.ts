/**
 * The one list of outages.
 * @packageDocumentation
 */

import { facts } from '../facts/facts.ts'
import type { ClusterState, Lifecycle } from '../model/state.ts'
import { type Snapshot, valueOf } from '../snapshot/snapshot.ts'
import type { ClusterOutage, HandlerOutage, MetadataOutage, Outage } from '../model/outage.ts'
import { handlerOutages } from './handlers.ts'
import { missingIngress, refusals, unansweredProbes } from './ingress.ts'
import { stalledPartitions, unreachedLogs } from './partitions.ts'
import { cutOffFromThemselves } from '../cluster/own-address.ts'
import { describeStoreWeakness } from '../members/weakness.ts'

/**
 * What does not work for callers. This is the only place that decides it: states, reports, `wait`, `can-i`, `plan` and alerts filter this
 * list, which is `lifecycle.outages`. An outage comes before those that it can cause.
 */
export const outagesIn = (
  snapshot: Snapshot,
  { state, nodes }: Pick<Lifecycle, 'state' | 'nodes'>,
): readonly Outage[] => {
  const stalled = stalledPartitions(snapshot, nodes)
  const executesCalls = stalled.length === 0 && valueOf(snapshot, facts.partitionTable) !== undefined
  return [
    ...withoutCluster(state, executesCalls).map((outage) => withCause(outage, snapshot)),
    ...findSeparateServers(snapshot),
    ...refusedWrites(snapshot),
    ...stalled,
    ...(state === 'metadata-unavailable' ? [describeUnreadableStore(snapshot)] : []),
    ...missingIngress(snapshot),
    ...refusals(snapshot),
    ...unansweredProbes(snapshot),
    ...unreachedLogs(snapshot),
    ...handlerOutages(snapshot).map((outage) => withoutFalseBlame(outage, snapshot)),
  ]
}

/** Weak nodes delay the calls of any code, so a delay is then no evidence against a release. */
const withoutFalseBlame = (outage: HandlerOutage, snapshot: Snapshot): HandlerOutage =>
  outage.because === 'unmoved' && describeStoreWeakness(snapshot) !== null
    ? { ...outage, release: null }
    : outage

/** The problem of a store that answers, but no longer has nodes_config. */
export const storeIsEmpty = 'the metadata store has lost its data'

const describeUnreadableStore = (snapshot: Snapshot): Outage => ({
  kind: 'metadata',
  because: 'unreadable',
  problem:
    valueOf(snapshot, facts.stored, 'nodes_config') === null
      ? storeIsEmpty
      : 'the metadata store does not answer',
  nodes: [],
  partitions: [],
})

const withoutCluster = (state: ClusterState, executesCalls: boolean): readonly ClusterOutage[] => {
  const outage = (because: ClusterOutage['because'], problem: string): readonly ClusterOutage[] => [
    { kind: 'cluster', because, problem, nodes: [], partitions: [] },
  ]
  switch (state) {
    case 'split':
      return outage('split', 'the nodes belong to different clusters')
    case 'unprovisioned':
      return outage('unprovisioned', 'the cluster is not provisioned yet')
    case 'provisioning':
      return executesCalls ? [] : outage('starting', 'the metadata of the cluster is incomplete')
    case 'forming':
    case 'bootstrapping':
      return executesCalls ? [] : outage('starting', 'the cluster is still starting')
    default:
      return []
  }
}

const findSeparateServers = (snapshot: Snapshot): readonly ClusterOutage[] =>
  (valueOf(snapshot, facts.registryViews) ?? []).length > 1
    ? [
        {
          kind: 'cluster',
          because: 'separate-servers',
          problem: 'separate servers answer at the URL of the Admin API',
          nodes: [],
          partitions: [],
        },
      ]
    : []

/** A cluster whose node cannot connect to itself neither starts by waiting, nor can it be provisioned. */
const withCause = (outage: ClusterOutage, snapshot: Snapshot): ClusterOutage => {
  const cutOff = outage.because === 'split' ? [] : cutOffFromThemselves(snapshot)
  const [first] = cutOff
  return first === undefined
    ? outage
    : {
        ...outage,
        problem: `a node cannot connect to its own address ${first.address}`,
        nodes: cutOff.map(({ node }) => node),
      }
}

/** The store answers reads, but none of the writes that the nodes try succeeds. Stopping a node does not end this. */
const refusedWrites = (snapshot: Snapshot): readonly MetadataOutage[] =>
  valueOf(snapshot, facts.metadataWrites)?.state === 'refused'
    ? [
        {
          kind: 'metadata',
          because: 'unwritable',
          problem: 'the metadata store refuses writes',
          nodes: [],
          partitions: [],
        },
      ]
    : []
