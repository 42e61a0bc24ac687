import { defineCheck, facts, preflight } from '@restate-preflight/core'

export const clusterProvisioned = defineCheck({
  id: 'provisioning/cluster-provisioned',
  should: 'the cluster is provisioned',
  tags: ['lifecycle', 'gate'],
  severity: 'critical',
  facts: { contacts: facts.addressContact, idents: facts.ident, configuration: facts.nodesConfiguration },
  absence: { spared: ['contacts', 'idents', 'configuration'] },
  phase: 'always',
  explainsOutages: ['unprovisioned'],
  messages: {
    'not-provisioned': {
      summary: 'The cluster is not provisioned',
      details: 'Nodes that answer: {answering}. None of them belongs to a cluster.',
      impact:
        'The cluster does nothing until it is provisioned: the admin and ingress ports accept connections but do not answer. Nodes exit if this takes longer than their initialization-timeout (5 min by default).',
    },
    'not-provisioned-where-seen': {
      summary: 'No node that answers is provisioned, and other nodes do not answer',
      details: 'Nodes that answer: {answering}. None of them belongs to a cluster. No answer from {silent}.',
      impact:
        'Either the cluster was never provisioned, or the nodes that belong to it are down. If they are down, provisioning would create a second cluster.',
      fix: [
        'Do not provision yet.',
        'Start the {silent|node|nodes} at {silent}, or remove addresses that are no longer in use.',
        { text: 'Then check again:', command: preflight('status') },
      ],
    },
  },
  run({ lifecycle, look, available, missing, report, unknown }) {
    const configuration = look('configuration')
    const idents = available('idents')
    if (configuration.status === 'collected' || [...idents.values()].some(({ nodeId }) => nodeId !== null))
      return
    const silent = missing('contacts')
    const answering = [...idents.keys()]
    if (lifecycle.state !== 'unprovisioned') {
      const [error = configuration.error] = answering.length === 0 ? silent.values() : []
      return unknown(error)
    }
    const follows = lifecycle.outages
      .flatMap(({ kind, nodes }) => (kind === 'cluster' ? nodes : []))
      .map(
        (id) => ({ check: 'provisioning/nodes-find-their-cluster', target: { kind: 'node', id } }) as const,
      )
    if (silent.size > 0) report('not-provisioned-where-seen', { answering, silent: [...silent.keys()] })
    else report('not-provisioned', { answering }, { fix: lifecycle.nextSteps, follows })
  },
})
