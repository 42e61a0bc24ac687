import {
  defineCheck,
  facts,
  freshViews,
  freshness,
  leadersOf,
  nodeKey,
  restatectl,
  type Target,
} from '@restate-preflight/core'
import { listNodes } from '@restate-preflight/core/helpers'
import type { ClusterStateView, NodesConfiguration } from '@restate-preflight/core/model'
import { callsHang, isSilentNode, isStray, nodeIsDown } from '../../causes.ts'

export const adminViewsAgree = defineCheck({
  id: 'consistency/admin-views-agree',
  should: 'all admin nodes agree on which nodes are alive',
  tags: ['nodes'],
  facts: { views: facts.clusterState, configuration: facts.nodesConfiguration },
  absence: { spared: ['views'] },
  settleMs: 6_000,
  transitional: true,
  options: freshness,
  messages: {
    'views-differ': {
      summary: 'Admin nodes disagree on whether {nodes} {nodes|is|are} alive',
      details: '{views}. Admin nodes poll each node every 1.5 s, and one missed poll counts as dead.',
      impact:
        'The network between some nodes does not work, or works in one direction only. What happens to partitions and logs depends on which admin node decides.',
      fix: [
        'Check the network from each admin node to {nodes}.',
        {
          text: 'Check the advertised {nodes|address|addresses} of {nodes}:',
          command: restatectl('nodes', 'list'),
        },
      ],
    },
    'leaders-not-reached': {
      summary:
        'Some calls to {partition|partition|partitions} {partition} wait, because nodes cannot reach each other',
      details: '{connections}.',
      impact:
        'Calls to keys of {partition|this partition|these partitions} are only answered through nodes that reach the leader.',
      fix: [
        'Check the network between {nodes}.',
        {
          text: 'Check the advertised {nodes|address|addresses} of {nodes}:',
          command: restatectl('nodes', 'list'),
        },
      ],
    },
  },
  unchanged: ['nodes'],
  run({ facts, target, options, lifecycle, available, nameOf, report, unknown, notApplicable }) {
    const views = freshViews(available('views'), options.maxAgeMs)
    if (views.size === 0) return unknown('no admin node has a fresh view of the cluster')
    if (views.size === 1) return notApplicable('only one admin node has a fresh view')
    const disputed = disputedIn(views)
    if (disputed.length === 0) return
    const nodes = disputed.map(nodeKey)
    // Nodes that are cut off or have just died can cause the difference.
    const stray = [...lifecycle.nodes.keys()].filter(
      (key) => isStray(lifecycle, key) || isSilentNode(lifecycle, key),
    )
    const others = new Map([...views].filter(([admin]) => !stray.includes(admin)))
    const isExplained = disputedIn(others).every((id) => stray.includes(nodeKey(id)))
    const follows = isExplained ? stray.map(nodeIsDown) : []
    const unreached = leadersNotReached(others, facts.configuration)
    if (unreached.length > 0) {
      const ends = new Set(unreached.flatMap(({ from, leader }) => [from, nodeKey(leader)]))
      const partition = [...new Set(unreached.map((each) => each.partition))].sort((a, b) => a - b)
      return report(
        'leaders-not-reached',
        {
          nodes: [...ends].sort(),
          partition: partition.map(String),
          connections: [
            ...new Set(unreached.map(({ from, leader }) => `${nameOf(from)} cannot reach ${nameOf(leader)}`)),
          ],
        },
        {
          severity: 'high',
          targets: [target, ...[...ends].sort().map((id): Target => ({ kind: 'node', id }))],
          magnitude: partition.length,
          follows: follows.length > 0 ? follows : [callsHang],
        },
      )
    }
    const described = [...views].map(
      ([admin, view]) => `${nameOf(admin)} sees ${listNodes(aliveIn(view), nameOf) || 'no node'} alive`,
    )
    report(
      'views-differ',
      { nodes, views: described },
      {
        targets: [target, ...nodes.map((id): Target => ({ kind: 'node', id }))],
        magnitude: nodes.length,
        follows,
      },
    )
  },
})

/** Leaders that a node with an ingress sees as dead. It cannot send them calls. */
const leadersNotReached = (
  views: ReadonlyMap<string, ClusterStateView>,
  { nodes }: NodesConfiguration,
): readonly { readonly from: string; readonly leader: number; readonly partition: number }[] => {
  const leaders = [...(leadersOf(views, new Map()) ?? [])]
  return nodes
    .filter(({ roles }) => roles.includes('http-ingress'))
    .flatMap(({ id }) => {
      const from = nodeKey(id)
      const dead = (views.get(from)?.nodes ?? []).filter(({ state }) => state === 'dead')
      return leaders.flatMap(([partition, leader]) =>
        leader !== null && dead.some((node) => node.id === leader) ? [{ from, leader, partition }] : [],
      )
    })
}

const aliveIn = ({ nodes }: ClusterStateView): readonly number[] =>
  nodes.flatMap(({ id, state }) => (state === 'alive' ? [id] : [])).sort((a, b) => a - b)

/** Nodes that only some admin nodes see alive. */
const disputedIn = (views: ReadonlyMap<string, ClusterStateView>): readonly number[] => {
  const seen = [...views.values()].map((view) => new Set(aliveIn(view)))
  const all = seen.reduce((union, own) => union.union(own), new Set<number>())
  return [...all].filter((id) => seen.some((own) => !own.has(id))).sort((a, b) => a - b)
}
