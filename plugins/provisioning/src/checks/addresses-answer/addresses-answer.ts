import { defineCheck, facts, type Cause } from '@restate-preflight/core'
import { errorCodes, isGatewayFailure, isSilent } from '@restate-preflight/core/helpers'

/** Errors of a run that ended before it asked the address, or that did not ask it. They say nothing about the address. */
const notAsked: ReadonlySet<string> = new Set([
  errorCodes.notCaptured,
  errorCodes.leftOutOfCapture,
  errorCodes.callCancelled,
  errorCodes.runTimedOut,
  errorCodes.interrupted,
  errorCodes.notInSnapshot,
  errorCodes.nodeSkipped,
  errorCodes.outOfReach,
])

export const addressesAnswer = defineCheck({
  id: 'provisioning/addresses-answer',
  should: 'every given address answers as a Restate node',
  tags: ['network'],
  per: 'address',
  facts: { contacts: facts.addressContact, configuration: facts.nodesConfiguration },
  absence: { judged: ['contacts'], spared: ['configuration'] },
  phase: 'always',
  messages: {
    'no-answer': {
      summary: '{address} {address|does|do} not answer',
      details: 'Error {code}: {reason}.',
      impact:
        'Clients and tools that know only {address|this address|these addresses} cannot reach the cluster. Nodes that have no other known address are missing from this report.',
      fix: [
        'Start the {address|node|nodes} at {address}, or correct the {address|address|addresses}. Use the fabric address of a node (port 5122 by default).',
        'If the process exits, check its log for the reason, such as a wrong cluster name or the data directory of another node.',
      ],
    },
  },
  run({ target, nodes, lifecycle, look, available, report, unknown, notApplicable }) {
    const contact = look('contacts')
    if (contact.status === 'collected') return
    const { code, message } = contact.error
    if (code === errorCodes.differentCluster)
      return notApplicable('it belongs to another cluster: see health/node-alive')
    if (notAsked.has(code) || isGatewayFailure(contact.error) || available('contacts').size === 0)
      return unknown(contact.error)
    const silent = nodes.filter(({ address, registered }) => registered && address === target.id)
    const follows = silent.map(({ key }): Cause => ({
      check: 'health/node-alive',
      target: { kind: 'node', id: key },
    }))
    const configuration = look('configuration')
    const hasRemovedNodes = configuration.status === 'collected' && configuration.value.tombstones.length > 0
    // With a registered node down, the address can be another name of that node.
    const allAnswer = nodes.every(
      ({ key, registered }) => !registered || !isSilent(lifecycle.nodes.get(key)?.state),
    )
    const advice = hasRemovedNodes && allAnswer ? { fix: afterRemoval } : {}
    report('no-answer', { address: target.id, code, reason: message }, { follows, ...advice })
  },
})

const afterRemoval = [
  'All nodes of the cluster answer, and a node was removed from it. If {address} {address|is its address|are those of removed nodes}, take {address|it|them} out of your configuration and of `--address`. Do not start a removed node again.',
  'Otherwise, correct the {address|address|addresses}, or start the new {address|node|nodes}.',
]
