import type { Cause } from '@restate-preflight/core'
import type {
  LocationScope,
  Logs,
  NodesConfiguration,
  PartitionTable,
  RegisteredNode,
  ReplicationProperty,
} from '@restate-preflight/core/model'
import { demandedPlaces, placesOf } from './locations.ts'

/** A replication that needs more nodes, zones or regions than the cluster has, even if all its nodes run. */
export interface Shortfall {
  readonly replication: ReplicationProperty
  /** The nodes that could keep a copy. */
  readonly nodes: readonly RegisteredNode[]
  /** The widest scope with too few places. */
  readonly scope: LocationScope
  readonly needs: number
  readonly has: number
}

/** Log servers count in any storage state that can become `read-write`. Other checks report wrong states. */
export const logShortfall = ({ defaultProvider }: Logs, { nodes }: NodesConfiguration): Shortfall | null =>
  defaultProvider.kind === 'replicated'
    ? shortfallOf(
        defaultProvider.replication,
        nodes.filter(
          ({ roles, storageState }) =>
            storageState === 'read-write' || (roles.includes('log-server') && storageState !== 'gone'),
        ),
      )
    : null

/** Worker nodes count in any state. */
export const partitionShortfall = (
  { replication }: Pick<PartitionTable, 'replication'>,
  { nodes }: NodesConfiguration,
): Shortfall | null =>
  replication === null
    ? null
    : shortfallOf(
        replication,
        nodes.filter(({ roles }) => roles.includes('worker')),
      )

/** The finding for `logShortfall`. */
export const logsCannotBeReplicated: Cause = {
  check: 'consistency/replication-possible',
  target: { kind: 'metadata-key', id: 'bifrost_config' },
}

/** The finding for `partitionShortfall`. */
export const partitionsCannotBeReplicated: Cause = {
  check: 'consistency/replication-possible',
  target: { kind: 'metadata-key', id: 'partition_table' },
}

/** The number of nodes, zones or regions that these nodes cover. */
export const placesCovered = (nodes: readonly RegisteredNode[], scope: LocationScope): number =>
  scope === 'node' ? nodes.length : placesOf(nodes, scope).size

/** Copies in two zones are also on two nodes. */
export const copiesOf = ({ node, zone, region }: ReplicationProperty): number => node ?? zone ?? region ?? 1

const shortfallOf = (replication: ReplicationProperty, nodes: readonly RegisteredNode[]): Shortfall | null =>
  [...demandedPlaces(replication).toReversed(), ['node', copiesOf(replication)] as const]
    .map(([scope, needs]) => ({ replication, nodes, scope, needs, has: placesCovered(nodes, scope) }))
    .find(({ needs, has }) => has < needs) ?? null
