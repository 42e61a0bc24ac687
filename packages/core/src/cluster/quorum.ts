/**
 * Majorities, and the quorums of a nodeset under a replication property.
 * @packageDocumentation
 */

import { derived } from '../facts/derived.ts'
import {
  locationScopes,
  type LocationScope,
  type NodesConfiguration,
  type RegisteredNode,
  type ReplicationProperty,
} from '../model/index.ts'

/** The size of a majority. */
export const majority = (members: number): number => Math.floor(members / 2) + 1

/** A nodeset, and the data that its quorums depend on. */
export interface NodesetView {
  readonly nodesConfiguration: NodesConfiguration
  readonly nodeset: readonly number[]
  readonly replication: ReplicationProperty
  /** IDs of nodes whose log server reports that it is ready. All others count as not ready. */
  readonly ready: Pick<ReadonlySet<number>, 'has'>
}

/** How many nodes or locations are missing for a quorum, at the scope with the largest gap. */
export interface QuorumState {
  readonly reached: boolean
  readonly scope: LocationScope
  readonly has: number
  readonly needs: number
}

/**
 * Whether new records can be written: at each scope, enough locations have a node that is writable and ready. Source:
 * `crates/types/src/replication/checker.rs` (`check_write_quorum`). A node is writable according to `StorageState::can_write_to`.
 */
export const writeQuorum = (view: NodesetView): QuorumState => {
  const usable = effectiveNodeset(view).filter(
    ({ id, storageState }) =>
      view.ready.has(id) && (storageState === 'read-write' || storageState === 'read-only'),
  )
  const states = demandedScopes(view.replication).map(([scope, needs]): QuorumState => {
    const has = new Set(usable.flatMap((node) => domainOf(node, scope) ?? [])).size
    return { reached: has >= needs, scope, has, needs }
  })
  return shortest(states)
}

/**
 * Whether the loglet can be sealed and its tail can be found: at some scope, so many complete locations answer that each possible
 * write quorum includes one of them (f-majority). Nodes that have lost their data also answer and count, as in Restate's
 * `FMajorityResult::SuccessWithRisk`. Source: the same file, `check_fmajority`.
 */
export const sealMajority = (view: NodesetView): QuorumState => {
  const members = effectiveNodeset(view)
  const answers = ({ id, storageState }: EffectiveMember) => view.ready.has(id) && storageState !== 'gone'
  const states = demandedScopes(view.replication).map(([scope, factor]): QuorumState => {
    const domains = Map.groupBy(
      members.filter((member) => domainOf(member, scope) !== null),
      (member) => String(domainOf(member, scope)),
    )
    const complete = [...domains.values()].filter(
      (domain) =>
        domain.every(answers) &&
        (domain.every(({ storageState }) => storageState === 'data-loss') ||
          domain.every(({ storageState }) => storageState !== 'data-loss')),
    )
    const needs = Math.max(domains.size - factor, 0) + 1
    return { reached: complete.length >= needs, scope, has: complete.length, needs }
  })
  return states.find(({ reached }) => reached) ?? shortest(states)
}

/** Whether the location of a node includes all scopes that the replication uses. Restate only selects such nodes. */
export const isLocated = (
  node: Pick<RegisteredNode, 'id' | 'location'>,
  replication: ReplicationProperty,
): boolean => demandedScopes(replication).every(([scope]) => domainOf(node, scope) !== null)

/**
 * Whether there are enough log servers for new segments with this replication. Otherwise, Restate seals the logs after the replication was
 * changed, and cannot continue them. Source: `seal_and_auto_extend_chain`.
 */
export const canStoreLogs = (
  nodesConfiguration: NodesConfiguration,
  replication: ReplicationProperty,
): boolean => {
  const servers = nodesConfiguration.nodes.filter(({ storageState }) => storageState === 'read-write')
  const nodeset = servers.map(({ id }) => id)
  return (
    servers.every((node) => isLocated(node, replication)) &&
    writeQuorum({ nodesConfiguration, nodeset, replication, ready: new Set(nodeset) }).reached
  )
}

/**
 * Whether Restate can select a replica set from the worker nodes that run. They follow the same rule for locations as log servers. Null is the
 * deprecated replication to all nodes.
 */
export const canPlaceReplicas = (
  nodesConfiguration: NodesConfiguration,
  replication: ReplicationProperty | null,
  up: NodesetView['ready'],
): boolean => {
  const property = replication ?? { node: 1 }
  const nodes = nodesConfiguration.nodes
    .filter((node) => isActiveWorkerNode(node) && up.has(node.id) && isLocated(node, property))
    .map((node) => ({ ...node, storageState: 'read-write' as const }))
  const nodeset = nodes.map(({ id }) => id)
  return writeQuorum({
    nodesConfiguration: { ...nodesConfiguration, nodes },
    nodeset,
    replication: property,
    ready: up,
  }).reached
}

/** Whether Restate places partitions on a node. A node that lost the role keeps its worker state. Source: `worker_candidate_filter`. */
export const isActiveWorkerNode = ({ roles, workerState }: RegisteredNode): boolean =>
  roles.includes('worker') && workerState === 'active'

interface EffectiveMember {
  readonly id: number
  readonly location: string
  readonly storageState: RegisteredNode['storageState']
}

/** The nodeset without removed and disabled nodes. An ID that is not in nodes_config yet counts as provisioning. */
const effectiveNodeset = ({ nodesConfiguration, nodeset }: NodesetView): readonly EffectiveMember[] => {
  const { byId, removed } = membership(nodesConfiguration)
  return nodeset
    .filter((id) => !removed.has(id))
    .map((id): EffectiveMember => byId.get(id) ?? { id, location: '', storageState: 'provisioning' })
    .filter(({ storageState }) => storageState !== 'disabled')
}

/** Cached, because all logs use the same nodes_config. */
const membership = derived(({ nodes, tombstones }: NodesConfiguration) => ({
  byId: new Map(nodes.map((node) => [node.id, node])),
  removed: new Set(tombstones),
}))

/** The scopes with a requirement. At node scope, the factor of the narrowest given scope applies. */
const demandedScopes = (replication: ReplicationProperty): readonly (readonly [LocationScope, number])[] => {
  const narrowest = locationScopes.find((scope) => replication[scope] !== undefined)
  const copies = narrowest === undefined ? 1 : (replication[narrowest] ?? 1)
  return locationScopes.flatMap((scope) => {
    const factor = scope === 'node' ? copies : replication[scope]
    return factor === undefined ? [] : [[scope, factor] as const]
  })
}

/** The region, zone or ID of a node. Null if its location does not include this scope. The node is then ignored for this scope only. */
export const domainOf = (
  { id, location }: Pick<RegisteredNode, 'id' | 'location'>,
  scope: LocationScope,
): string | null => {
  const [region, zone] = location.split('.')
  switch (scope) {
    case 'node':
      return `N${id}`
    case 'zone':
      return region && zone ? `${region}.${zone}` : null
    case 'region':
      return region ? region : null
  }
}

/** The state with the largest gap. `states` is never empty, because node scope always has a requirement. */
const shortest = (states: readonly QuorumState[]): QuorumState =>
  states.reduce((worst, state) => (state.has - state.needs < worst.has - worst.needs ? state : worst))
