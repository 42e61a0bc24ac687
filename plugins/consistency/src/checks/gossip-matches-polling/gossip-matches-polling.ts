import { defineCheck, facts, freshness, nodeKey, restatectl, type Target } from '@restate-preflight/core'
import { wrongClocks } from '@restate-preflight/core/helpers'
import type { ClusterStateView, NodeView } from '@restate-preflight/core/model'
import { clockIsWrong, ifAllAreDown, isSilentNode } from '../../causes.ts'

export const gossipMatchesPolling = defineCheck({
  id: 'consistency/gossip-matches-polling',
  should: 'gossip and polling agree on which nodes are alive',
  tags: ['nodes', 'gossip'],
  severity: 'high',
  per: 'node',
  facts: {
    gossip: facts.gossip,
    view: facts.clusterState,
    configuration: facts.nodesConfiguration,
    clocks: facts.clock,
  },
  absence: { spared: ['clocks'] },
  settleMs: 15_000,
  transitional: true,
  required: false,
  options: freshness,
  messages: {
    'heard-but-not-reached': {
      summary: '{node} {node|receives|receive} gossip from {nodes}, but cannot reach {nodes|it|them}',
      details: 'On {node}, gossip shows {nodes} as alive, but {nodes|it does|they do} not answer.',
      impact:
        'Restate still places partitions and logs on {nodes}, but other nodes cannot call {nodes|it|them}. These partitions and logs wait.',
      fix: [
        'Check the network from {node} to {nodes}.',
        {
          text: 'Check the advertised {nodes|address|addresses} of {nodes}:',
          command: restatectl('nodes', 'list'),
        },
      ],
    },
    'reached-but-not-heard': {
      summary:
        '{node} {node|reaches|reach} {nodes}, but {node|receives|receive} no gossip from {nodes|it|them}',
      details: 'On {node}, gossip shows {nodes} as dead, but {nodes|it answers|they answer}.',
      impact: 'Restate places no partitions and logs on {nodes}, although {nodes|it works|they work}.',
      fix: [
        'Check the network from {nodes} to {node}.',
        'Compare the clocks and the settings `gossip-…` of the nodes.',
      ],
    },
  },
  unchanged: ['nodes'],
  run({ target, options, lifecycle, facts, available, report, unknown, notApplicable }) {
    const { nodes: registered } = facts.configuration
    const own = registered.find(({ id }) => nodeKey(id) === target.id)
    if (own === undefined) return notApplicable('the node is not in nodes_config')
    if (registered.length < 2) return notApplicable('there is no other node')
    if (isSilentNode(lifecycle, target.id))
      return notApplicable('the node does not answer: see health/node-alive')
    if (!own.roles.includes('admin')) return notApplicable('it does not have the admin role')
    const { view } = facts
    const { refreshedAgoMs } = view
    if (refreshedAgoMs === null || refreshedAgoMs >= options.maxAgeMs)
      return unknown('its view of the cluster is not fresh')
    const heard = new Map(facts.gossip.nodes.map(({ id, state }) => [id, state]))
    const reached = statesIn(view)
    const both = (gossip: string, polling: NodeView['state']): readonly string[] =>
      registered
        .filter(({ id }) => heard.get(id) === gossip && reached.get(id) === polling)
        .map(({ id }) => nodeKey(id))
    const about = (nodes: readonly string[]) => ({
      targets: [target, ...nodes.map((id): Target => ({ kind: 'node', id }))],
      magnitude: nodes.length,
    })
    const unreached = both('alive', 'dead')
    if (unreached.length > 0) {
      const data = { node: target.id, nodes: unreached }
      const follows = [[target.id], unreached].flatMap((nodes) => ifAllAreDown(lifecycle, nodes))
      report('heard-but-not-reached', data, { ...about(unreached), follows })
    }
    const unheard = both('dead', 'alive')
    if (unheard.length > 0) {
      const data = { node: target.id, nodes: unheard }
      const wrong = wrongClocks(available('clocks'), new Map()).map(({ node }) => node)
      const causes = [[target.id], unheard].find((nodes) => nodes.every((node) => wrong.includes(node))) ?? []
      report('reached-but-not-heard', data, {
        ...about(unheard),
        severity: 'medium',
        follows: causes.map(clockIsWrong),
      })
    }
  },
})

const statesIn = ({ nodes }: ClusterStateView): ReadonlyMap<number, NodeView['state']> =>
  new Map(nodes.map(({ id, state }) => [id, state]))
