import { defineCheck, facts, nodeKey, type Cause, type Lifecycle, restatectl } from '@restate-preflight/core'
import { wrongClocks } from '@restate-preflight/core/helpers'
import { clockIsWrong, nodeIsDown } from '../../causes.ts'
import { requireRegistration } from '../../registration.ts'
import { answeredValue } from '../../silence.ts'

export const failureDetectorSeesPeers = defineCheck({
  id: 'health/failure-detector-sees-peers',
  should: 'the failure detector of a node sees every registered node as alive',
  tags: ['metrics'],
  severity: 'high',
  per: 'node',
  facts: {
    ident: facts.ident,
    metrics: facts.metrics,
    configuration: facts.nodesConfiguration,
    clocks: facts.clock,
  },
  absence: { reported: ['ident'], spared: ['clocks'] },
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
      ],
    },
  },
  run(context) {
    const { lifecycle, look, available, facts, nameOf, report, unknown, notApplicable } = context
    const node = context.target.id
    const { nodes } = facts.configuration
    requireRegistration(facts.configuration, node, context)
    const registered = nodes.length
    if (registered < 2) return notApplicable('there is no other node')
    answeredValue(look('ident'), node, context)
    const { failureDetector } = facts.metrics
    const peers = nodes.map(({ id }) => nodeKey(id)).filter((key) => key !== node)
    const down = peers.filter((key) => isDown(key, lifecycle))
    // A node with a wrong clock can miss all others. Any other node misses only those with a wrong clock.
    const ofClocks = (missing: number): readonly Cause[] => {
      const wrong = wrongClocks(available('clocks'), new Map()).map((clock) => clock.node)
      if (wrong.includes(node)) return [clockIsWrong(node)]
      return missing <= wrong.length ? wrong.map(clockIsWrong) : []
    }
    if (failureDetector?.lonely === true) {
      const causes = loneliness(node, peers, down, lifecycle)
      return report(
        'lonely',
        { node, registered },
        { follows: causes.length > 0 ? causes : ofClocks(peers.length) },
      )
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
    const follows = magnitude <= down.length ? down.map(nodeIsDown) : ofClocks(magnitude)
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
