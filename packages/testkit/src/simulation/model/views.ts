import { derived } from '@restate-preflight/core'
import { seededChoice } from './choice.ts'
import { durations } from './durations.ts'
import { hear, isAlive, isRunning, nodeWithId, reaches, readable, servingLeader } from './questions.ts'
import { metadataViewOf } from './raft.ts'
import type {
  ClusterModel,
  ClusterViewModel,
  NodeModel,
  PartitionTableBody,
  SeenNode,
  StoreEntry,
} from './state.ts'

/** Advances the time without tasks. Periodic reads are done if they are due, but only the last one of each kind matters. */
export const passTime = (model: ClusterModel, until: number): ClusterModel => {
  const nodes = model.nodes.map((node, index) => {
    const lastRefresh = (period: number, purpose: number) =>
      lastTick(seededChoice(model.seed, index, purpose) % period, period, until)
    let next = node
    if (isRunning(node) && node.id !== null && node.life.phase !== 'waiting') {
      const interval =
        durations.idleRefresh + (seededChoice(model.seed, index, 3) % durations.idleRefreshSpread)
      if (lastRefresh(interval, 2) > model.now) next = refreshed(model, next)
    }
    if (isRunning(node) && lastRefresh(durations.metadataStatus, 1) > model.now) {
      next = { ...next, metadataView: metadataViewOf(model, node) ?? null }
    }
    if (isAlive(node) && node.roles.includes('admin')) {
      const at = lastRefresh(durations.clusterView, 0)
      if (at > model.now || node.clusterView === null)
        next = { ...next, clusterView: viewOf(model, node, Math.max(at, model.now)) }
    }
    return next
  })
  return { ...model, now: until, nodes }
}

/** The latest multiple of the period, shifted by the phase, that is not after the given time; 0 if there is none. */
const lastTick = (phase: number, period: number, until: number): number =>
  until < phase ? 0 : phase + Math.floor((until - phase) / period) * period

/** Nodes notify each other about writes. Changes of members are also sent immediately. */
export const spread = (model: ClusterModel): ClusterModel => ({
  ...model,
  nodes: model.nodes.map((node) => {
    if (!isRunning(node)) return node
    const next = refreshed(model, node)
    const view = metadataViewOf(model, node)
    const isKnown = view === undefined || view.configVersion === node.metadataView?.configVersion
    return isKnown ? next : { ...next, metadataView: view }
  }),
})

/** Updates the cache from the store. Values that cannot be read are ignored. */
const refreshed = (model: ClusterModel, node: NodeModel): NodeModel => {
  const { store } = model
  const leader = servingLeader(model)
  const knowsCluster = node.id !== null || node.knowsOthers
  if (store === null || leader === undefined || !knowsCluster || !hear(node, leader)) return node
  const table = readable(store.table)
  return {
    ...node,
    cache: {
      nodes: newer(node.cache.nodes, store.nodes),
      table: table !== undefined && overlaps(table) ? node.cache.table : newer(node.cache.table, store.table),
      logs: newer(node.cache.logs, store.logs),
    },
  }
}

const newer = <Body extends { readonly version: number }>(
  cached: Body | null,
  entry: StoreEntry<Body>,
): Body | null => {
  const stored = readable(entry)
  return stored === undefined || stored.version <= (cached?.version ?? 0) ? cached : stored
}

/** Cached, because all nodes need it for the same table. */
const overlaps = derived(({ partitions }: PartitionTableBody): boolean =>
  partitions
    .toSorted((a, b) => (a.start < b.start ? -1 : 1))
    .some(({ start }, index, sorted) => start <= (sorted[index - 1]?.end ?? -1n)),
)

const viewOf = (model: ClusterModel, admin: NodeModel, refreshedAt: number): ClusterViewModel => {
  // While the admin node waits for the answer of a node, its whole view stays unchanged.
  if (admin.clusterView?.nodes.some((seen) => isAwaited(model, admin, seen, refreshedAt)) === true)
    return admin.clusterView
  const before = new Map(admin.clusterView?.nodes.map((seen) => [idOf(seen), seen]))
  const leader = servingLeader(model)
  const known = leader === undefined || !hear(admin, leader) ? admin.clusterView?.epochs : undefined
  return {
    refreshedAt,
    // Without access to the metadata, the node keeps its replicas.
    epochs: known ?? model.store?.epochs ?? [],
    nodes: (admin.cache.nodes?.nodes ?? []).map(({ id }): SeenNode => {
      const node = nodeWithId(model, id)
      const last = before.get(id)
      if (node !== undefined && isAlive(node) && reaches(admin, node)) return aliveNode(node, id)
      const lastSeenAt =
        last === undefined
          ? refreshedAt
          : last.state === 'dead'
            ? last.lastSeenAt
            : admin.clusterView?.refreshedAt
      return { state: 'dead', id, lastSeenAt: lastSeenAt ?? refreshedAt }
    }),
  }
}

/** Refused connections are noticed immediately, silent ones after a timeout, even if the asking node itself was stopped. */
const isAwaited = (model: ClusterModel, admin: NodeModel, seen: SeenNode, now: number): boolean => {
  if (seen.state !== 'alive') return false
  const node = nodeWithId(model, seen.node.id)
  if (node !== undefined && isAlive(node) && reaches(admin, node)) return false
  const since = node?.silence ?? admin.silence
  return since?.refuses === false && now < since.since + durations.clusterViewPatience
}

const aliveNode = ({ generation, version, life }: NodeModel, id: number): SeenNode => ({
  state: 'alive',
  node: { id, generation },
  version,
  startedAt: life.phase === 'down' ? 0 : life.startedAt,
})

const idOf = (seen: SeenNode): number => (seen.state === 'alive' ? seen.node.id : seen.id)
