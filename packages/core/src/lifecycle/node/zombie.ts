import type { NodeEntry } from '../../snapshot/snapshot.ts'
import { identOf, type ClusterView } from '../cluster-view.ts'
import type { NodeStateDefinition } from '../definition.ts'
import { whyOutdated } from './outdated.ts'
import { listNodes } from '../../snapshot/node-names.ts'

/** Failure detectors need up to 6 s to notice that a node is back. This limit leaves a large margin. */
const rejoinGraceSeconds = 30
/** Admin nodes refresh their view every 1.5 s. Restate itself does not trust a view older than 10 s (`cluster_state.rs`). */
const freshViewMs = 10_000

export const zombie: NodeStateDefinition = {
  state: 'zombie',
  meaning:
    'The node reports that it is alive, but it is no longer part of the cluster. It was removed, a newer process of the same node is registered, or the other nodes cannot reach it.',
  holds:
    'nodes_config contains a newer generation or the node was removed, or it has been running for at least 30 s and all other admin nodes report it as dead',
  usualSeconds: null,
  ends: 'from-outside',
  stage: 1,
  next: ['serving', 'isolated', 'shutting-down'],
  judge: (view, node) => {
    const outdated = whyOutdated(view, node)
    if (outdated !== null) return outdated
    const ident = identOf(view, node.key)
    const accusers = nodesThatSeeItDead(view, node)
    if (ident === undefined || accusers.length === 0 || ident.ageSeconds < rejoinGraceSeconds) return null
    return `it reports that it is alive, but ${listNodes(accusers, view.nameOf)} cannot reach it`
  },
  nextStep:
    'correct its advertised address or its network. If a newer process of the node is running, stop this one.',
}

/** The admin nodes that see the node as dead; empty unless all of them with a recent view do. */
const nodesThatSeeItDead = (view: ClusterView, node: NodeEntry): readonly string[] => {
  const fresh = [...view.adminViews].filter(
    ([key, { refreshedAgoMs }]) =>
      key !== node.key && refreshedAgoMs !== null && refreshedAgoMs < freshViewMs,
  )
  const dead = fresh.filter(([, { nodes }]) =>
    nodes.some(({ id, state: seen }) => id === node.id && seen === 'dead'),
  )
  return dead.length === fresh.length ? dead.map(([key]) => key) : []
}
