import { defineCheck, facts, nodeKey, type Cause, type Lifecycle, restatectl } from '@restate-preflight/core'
import { nodeIsDown } from '../../causes.ts'
import { registrationOf } from '../../registration.ts'
import { answerOf } from '../../silence.ts'

export const failureDetectorSeesPeers = defineCheck({
  id: 'health/failure-detector-sees-peers',
  should: 'the failure detector of a node sees every registered node as alive',
  tags: ['metrics'],
  severity: 'high',
  per: 'node',
  facts: { ident: facts.ident, metrics: facts.metrics, configuration: facts.nodesConfiguration },
  absence: { reported: ['ident'] },
  settleMs: 6_000,
  transitional: true,
  required: false,
  messages: {
    lonely: {
      summary: '{node} {node|receives|receive} no gossip from other nodes',
      details: '{registered} nodes are registered, and {node} {node|hears|hear} from none of the others.',
      impact: 'The other nodes consider {node} dead, and move partitions and logs away from {node|it|them}.',
      fix: [
        'Check the network from {node} to the other nodes on their fabric ports (5122 by default).',
        {
          text: 'Check the advertised {node|address|addresses} of {node}:',
          command: restatectl('nodes', 'list'),
        },
      ],
    },
    'too-few-alive': {
      summary: '{node} {node|sees|see} only {alive} of {registered} nodes as alive',
      details: '{node} {node|counts|count} {states}.',
      impact: 'Partitions are not placed on nodes that look dead.',
      fix: [
        'If health/node-alive passes, check the network from {node} to the nodes that {node|it does|they do} not see.',
        'Compare the clocks of the nodes. Nodes ignore gossip whose timestamp is off by more than a second.',
      ],
    },
  },
  run(context) {
    const { lifecycle, look, facts, nameOf, report, unknown, notApplicable } = context
    const node = context.target.id
    const { nodes } = facts.configuration
    registrationOf(facts.configuration, node, context)
    const registered = nodes.length
    if (registered < 2) return notApplicable('there is no other node')
    answerOf(look('ident'), node, context)
    const { failureDetector } = facts.metrics
    const peers = nodes.map(({ id }) => nodeKey(id)).filter((key) => key !== node)
    const down = peers.filter((key) => isDown(key, lifecycle))
    if (failureDetector?.lonely === true) {
      return report('lonely', { node, registered }, { follows: loneliness(node, peers, down, lifecycle) })
    }
    const alive = failureDetector?.nodes['alive']
    if (failureDetector === null || alive === undefined)
      return unknown(`${nameOf(node)} does not export the state of its failure detector`)
    if (alive >= registered) return
    const states = Object.entries(failureDetector.nodes)
      .filter(([, count]) => count > 0)
      .map(([state, count]) => `${count} ${state}`)
    const magnitude = registered - alive
    // If more nodes are missing than are down, there is another cause.
    const follows = magnitude <= down.length ? down.map(nodeIsDown) : []
    const data = { node, alive, registered, states: states.join(', ') }
    report('too-few-alive', data, { severity: 'medium', magnitude, follows })
  },
})

/** A node is lonely if it is cut off, or if all other nodes are down. */
const loneliness = (
  node: string,
  peers: readonly string[],
  down: readonly string[],
  { nodes }: Lifecycle,
): readonly Cause[] => {
  if (nodes.get(node)?.state === 'isolated') return [nodeIsDown(node)]
  return down.length === peers.length ? down.map(nodeIsDown) : []
}

const downStates: ReadonlySet<string> = new Set(['unreachable', 'hung', 'isolated', 'zombie'])

const isDown = (key: string, { nodes }: Lifecycle): boolean => downStates.has(nodes.get(key)?.state ?? '')
