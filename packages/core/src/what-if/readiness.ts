import type { Dispute } from '../cluster/disputes.ts'
import { readinessInRole } from './role-readiness.ts'
import { isHostSilent, isSilence } from '../facts/silence.ts'
import type { Fact } from '../facts/fact.ts'
import type { Lifecycle } from '../model/state.ts'
import { freshness, freshViews } from '../cluster/fresh-views.ts'
import type {
  ClusterStateView,
  EpochMetadata,
  Ident,
  NodeMetrics,
  NodesConfiguration,
  Role,
} from '../model/index.ts'
import { nodeKey } from '../snapshot/snapshot.ts'
import type { NodeSet, Readiness } from './component.ts'

/** What nodes report about themselves and about each other. */
export interface NodeReports {
  /** What a node reports about itself, by node key. */
  identOf(node: string): Fact<Ident>
  /** The metrics of a node, by node key. Without them, its storage counts as working. */
  readonly metricsOf?: (node: string) => Fact<NodeMetrics>
  /** By partition ID. */
  readonly epochs: ReadonlyMap<string, EpochMetadata | null>
  /** By admin node. */
  readonly views: ReadonlyMap<string, ClusterStateView>
  readonly lifecycle: Pick<Lifecycle, 'nodes'>
  /** Nodes that their peers do not count as alive, by node key. They are not ready yet. Default: none. */
  readonly disputes?: ReadonlyMap<string, Dispute>
  /** Nodes that count as down even if they answer. Default: none. */
  readonly alreadyDown?: NodeSet | undefined
}

/** Whether a node can do its part in a role, for a decision to stop nodes: a silent node that may be hidden does not count as down. */
export const readinessOf = (
  reports: NodeReports,
  id: number,
  statusOf: (ident: Ident) => Readiness,
): Readiness => {
  const { identOf, lifecycle } = reports
  if (reports.alreadyDown?.has(id) === true) return 'down'
  if (isHidden(reports, id)) return 'unknown'
  const key = nodeKey(id)
  const readiness = readinessInRole(identOf(key), lifecycle.nodes.get(key)?.state, statusOf)
  return readiness === 'ready' && reports.disputes?.has(key) === true ? 'arriving' : readiness
}

/**
 * Whether a node may run although this machine cannot connect to it: the metadata store answers, so other nodes run, but no admin node reports
 * which of them are alive.
 */
export const isHidden = ({ identOf, epochs, views }: NodeReports, id: number): boolean => {
  const ident = identOf(nodeKey(id))
  return (
    ident.status === 'unavailable' &&
    isHostSilent(ident.error) &&
    epochs.size > 0 &&
    freshViews(views, freshness.maxAgeMs.default).size === 0
  )
}

/** The nodes with a role, and whether they are ready for it. */
export const nodesInRole = (
  parts: NodeReports & { readonly configuration: NodesConfiguration },
  role: Role,
  statusOf: (ident: Ident) => Readiness,
): ReadonlyMap<number, Readiness> =>
  new Map(
    parts.configuration.nodes
      .filter(({ roles }) => roles.includes(role))
      .map(({ id }) => [id, withStorage(parts, id, role, readinessOf(parts, id, statusOf))]),
  )

/**
 * A role reports that it is ready while RocksDB blocks its writes, because only errors make it fail. A node that has no metrics is judged by
 * the status of its roles, but one that does not answer the request for them may be stalled.
 */
export const withStorage = (
  { metricsOf }: NodeReports,
  id: number,
  role: Role,
  readiness: Readiness,
): Readiness => {
  const database = databases[role]
  const metrics = metricsOf?.(nodeKey(id))
  if (readiness !== 'ready' || database === undefined || metrics === undefined) return readiness
  if (metrics.status === 'unavailable') return isSilence(metrics.error) ? 'unknown' : 'ready'
  const isStalled = metrics.value.databases?.some(
    ({ name, isWriteStopped }) => isWriteStopped === true && database.test(name),
  )
  return isStalled === true ? 'arriving' : 'ready'
}

/** The names of the databases that a role writes to. A worker has one for all partitions, or one for each. */
const databases: { readonly [Name in Role]?: RegExp } = {
  'metadata-server': /^replicated-metadata-server$/,
  'log-server': /^log-server$/,
  worker: /^db(-\d+)?$/,
}

/** Whether a metadata server can vote. */
export const memberReadiness = ({ metadataServerStatus }: Ident): Readiness => {
  switch (metadataServerStatus) {
    case 'member':
      return 'ready'
    case 'starting-up':
    case 'standby':
      return 'arriving'
    case 'awaiting-provisioning':
      return 'down'
    case 'unknown':
      return 'unknown'
  }
}
