import {
  defineCheck,
  facts,
  freshViews,
  freshness,
  nodeKey,
  restatectl,
  whyNotAsked,
  isSilence,
} from '@restate-preflight/core'
import { errorCodes, errorName } from '@restate-preflight/core/helpers'
import { formatNodeId, plainAddress, type ClusterStateView } from '@restate-preflight/core/model'
import { requireRegistration } from '../../registration.ts'
import { answeredValue } from '../../silence.ts'

export const advertisedAddressReachable = defineCheck({
  id: 'health/advertised-address-reachable',
  should: 'every node answers at its advertised address',
  tags: ['network', 'nodes'],
  severity: 'critical',
  per: 'node',
  facts: {
    ident: facts.ident,
    advertised: facts.advertised,
    views: facts.clusterState,
    configuration: facts.nodesConfiguration,
  },
  absence: { judged: ['advertised'], reported: ['ident'], handled: ['views'] },
  settleMs: 6_000,
  transitional: true,
  options: freshness,
  clues: ['shared-address', 'unregistered-change'],
  messages: {
    'no-answer': {
      summary: '{node} {node|does|do} not answer at {node|its|their} advertised {node|address|addresses}',
      details:
        '{node} {node|is|are} alive, but {address} {address|does|do} not answer: {error}. {others} cannot reach it either.',
      impact:
        'Other nodes cannot call {node}. They still count {node|it|them} as alive and keep placing partitions and logs there, which then fail.',
      fix: [
        {
          text: 'Set `advertised-address` (RESTATE_ADVERTISED_ADDRESS) of {node} to an address that the other nodes can reach, and restart {node|it|them}.',
          tasks: ['configure'],
        },
        { text: 'To show the current addresses:', command: restatectl('nodes', 'list') },
      ],
    },
    'other-node': {
      summary:
        'The advertised {node|address|addresses} of {node} {node|leads to another node|lead to other nodes}',
      details: '{answering} {answering|answers|answer} at {address}.',
      impact: 'Calls to {node} reach another process, which refuses them.',
      fix: [
        {
          text: 'Give every node its own address: correct `advertised-address` (RESTATE_ADVERTISED_ADDRESS) of {node}, and restart {node|it|them}.',
          tasks: ['configure'],
        },
        {
          text: 'If the setting is right, correct what maps {address} to the wrong process: a port mapping, a load balancer or swapped host names. Then restart {node}.',
          tasks: ['restart'],
          on: '{node}',
        },
      ],
    },
  },
  run(context) {
    const { options, nodes, facts, look, available, missing, nameOf, report, unknown, notApplicable } =
      context
    const node = context.target.id
    const registration = requireRegistration(facts.configuration, node, context)
    const advertised = look('advertised')
    if (advertised.status === 'collected') {
      const { address, nodeId } = advertised.value
      if (nodeId === null)
        return notApplicable(`the process at ${address} has not joined: see health/node-alive`)
      if (nodeKey(nodeId.id) === node) return
      return report('other-node', { node, address, answering: formatNodeId(nodeId) })
    }
    // Whether the DNS of this machine does not know a name or fails on it, the other nodes decide.
    if (!isSilence(advertised.error) && advertised.error.code !== errorCodes.dnsDidNotAnswer)
      return unknown(advertised.error)
    // If the node is down, the problem is not its address.
    const ident = answeredValue(look('ident'), node, context)
    if (ident.nodeId === null) return notApplicable(`${nameOf(node)} has not joined: see health/node-alive`)
    if (nodes.filter(({ registered }) => registered).length === 1) {
      return notApplicable('there is no other node that would have to reach it')
    }
    const { alive, dead } = witnesses(freshViews(available('views'), options.maxAgeMs), node)
    // Another admin node reaches it at this address, so only this machine cannot.
    if (alive.length > 0) return
    if (dead.length === 0)
      return unknown(
        whyNotAsked(
          missing('views'),
          `${errorName(advertised.error)} from here, and no other admin could be asked`,
        ),
      )
    report('no-answer', {
      node,
      address: plainAddress(registration.address),
      error: errorName(advertised.error),
      others: dead,
    })
  },
})

/** The other admin nodes that see a node alive or dead. They poll every node at its advertised address. */
const witnesses = (views: ReadonlyMap<string, ClusterStateView>, node: string) => {
  const saying = (wanted: 'alive' | 'dead') =>
    [...views]
      .filter(
        ([admin, { nodes }]) =>
          admin !== node && nodes.some(({ id, state }) => nodeKey(id) === node && state === wanted),
      )
      .map(([admin]) => admin)
  return { alive: saying('alive'), dead: saying('dead') }
}
