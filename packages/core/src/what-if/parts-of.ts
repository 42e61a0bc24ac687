import { disputesIn } from '../cluster/disputes.ts'
import type { ErrorRecord } from '../model/error-record.ts'
import { clusterSubject, type UnavailableFact } from '../facts/fact.ts'
import { isGatewayFailure } from '../facts/silence.ts'
import { facts } from '../facts/facts.ts'
import type { Lifecycle } from '../model/state.ts'
import type {
  ClusterStateView,
  LogletTails,
  Logs,
  Member,
  MetadataServerView,
  NodesConfiguration,
  NodeSettings,
  PartitionTable,
  U64,
} from '../model/index.ts'
import { nodeNames } from '../snapshot/node-names.ts'
import { factOf, type Snapshot, valueOf, valuesOf } from '../snapshot/snapshot.ts'
import type { NameOf } from '../words/words.ts'
import type { NodeReports } from './readiness.ts'
import { readStoreMembers } from '../members/weakness.ts'

/** The facts that the effect of stopping nodes depends on. */
export interface ClusterParts extends NodeReports {
  readonly configuration: NodesConfiguration
  readonly table: PartitionTable
  readonly logs: Logs
  /** By partition ID. If one was not read, its partition cannot start again without a replica. */
  readonly trimPoints: ReadonlyMap<string, U64>
  /** Default: only the replicas show where a log ends. */
  readonly tails?: LogletTails | undefined
  /** By metadata server. */
  readonly servers: ReadonlyMap<string, MetadataServerView>
  readonly nameOf: NameOf
  /** The result of `membersOf`. Default: no member is known to be stuck. */
  readonly members?: readonly Member[]
  /** By node. Default: no settings are known. */
  readonly settings?: ReadonlyMap<string, NodeSettings>
  /** The views of the admin nodes a few seconds earlier. They show which replicas keep up under load. */
  readonly earlierViews?: ReadonlyMap<string, ClusterStateView> | undefined
  /** See `beforeStep`. Default false. */
  readonly isBeforeStep?: boolean
  /** Whether to assume that no snapshot repository answers. Default false. */
  readonly isRepositoryDown?: boolean
}

/** The parts of the cluster in a snapshot, or the error of metadata that could not be read. */
export const partsOf = (
  snapshot: Snapshot,
  lifecycle: Pick<Lifecycle, 'nodes'>,
): ClusterParts | { readonly unread: ErrorRecord } => {
  const configuration = factOf(snapshot, facts.nodesConfiguration, clusterSubject)
  const table = factOf(snapshot, facts.partitionTable, clusterSubject)
  const logs = factOf(snapshot, facts.logs, clusterSubject)
  if (configuration.status === 'unavailable') return { unread: configuration.error }
  if (table.status === 'unavailable') return { unread: table.error }
  if (logs.status === 'unavailable') return { unread: logs.error }
  return {
    configuration: configuration.value,
    table: table.value,
    logs: logs.value,
    epochs: valuesOf(snapshot, facts.epoch),
    trimPoints: valuesOf(snapshot, facts.trimPoint),
    tails: valueOf(snapshot, facts.logletTails),
    views: valuesOf(snapshot, facts.clusterState),
    servers: valuesOf(snapshot, facts.metadataServer),
    identOf: (node) => brokenReadOf(snapshot, node) ?? factOf(snapshot, facts.ident, node),
    metricsOf: (node) => factOf(snapshot, facts.metrics, node),
    settings: valuesOf(snapshot, facts.settings),
    members: readStoreMembers(snapshot).members,
    disputes: disputesIn(snapshot),
    nameOf: nodeNames(snapshot.nodes),
    lifecycle,
  }
}

/** A node counts as unread if its port-forward broke after it had identified itself. It may be cut off, or unable to write. */
const brokenReadOf = (snapshot: Snapshot, node: string): UnavailableFact | undefined =>
  factOf(snapshot, facts.ident, node).status === 'unavailable'
    ? undefined
    : [
        factOf(snapshot, facts.linearizableRead, node),
        factOf(snapshot, facts.metadataServer, node),
        factOf(snapshot, facts.metrics, node),
      ].find((fact): fact is UnavailableFact => fact.status === 'unavailable' && isGatewayFailure(fact.error))
