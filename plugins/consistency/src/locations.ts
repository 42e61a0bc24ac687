import type {
  LocationScope,
  Logs,
  NodesConfiguration,
  RegisteredNode,
  ReplicationProperty,
} from '@restate-preflight/core/model'

/** Scopes that are wider than a node. */
export type WideScope = Exclude<LocationScope, 'node'>

/** `eu.a` or `eu`; null if the location of the node does not contain it. */
export const locationInScope = (
  { location }: Pick<RegisteredNode, 'location'>,
  scope: WideScope,
): string | null => {
  const [region = '', zone = ''] = location.split('.')
  if (region === '' || (scope === 'zone' && zone === '')) return null
  return scope === 'zone' ? `${region}.${zone}` : region
}

/** The distinct places of these nodes. */
export const placesOf = (nodes: readonly RegisteredNode[], scope: WideScope): ReadonlySet<string> =>
  new Set(nodes.flatMap((node) => locationInScope(node, scope) ?? []))

/** The number of zones and regions that a replication needs. */
export const demandedPlaces = (
  replication: ReplicationProperty,
): readonly (readonly [scope: WideScope, needs: number])[] =>
  (['zone', 'region'] as const).flatMap((scope) => {
    const needs = replication[scope]
    return needs === undefined ? [] : [[scope, needs] as const]
  })

/** The widest scope over which logs are spread; undefined for nodes. */
export const widestScope = (replication: ReplicationProperty): WideScope | undefined =>
  demandedPlaces(replication).at(-1)?.[0]

/**
 * The writable log servers without a location that the replication of logs needs. A single one prevents all new segments. Restate ignores the
 * role here, so a node that has lost the role counts as long as its state is `read-write` (`logserver_candidate_filter`).
 */
export const unlocatedServers = (
  { defaultProvider }: Logs,
  { nodes }: NodesConfiguration,
): readonly RegisteredNode[] => {
  if (defaultProvider.kind !== 'replicated') return []
  const scope = widestScope(defaultProvider.replication)
  if (scope === undefined) return []
  return nodes.filter((node) => node.storageState === 'read-write' && locationInScope(node, scope) === null)
}
