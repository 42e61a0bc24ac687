import { defineCheck, facts, isSilence, restatectl } from '@restate-preflight/core'
import type { Ident } from '@restate-preflight/core/model'

export const nodesFindTheirCluster = defineCheck({
  id: 'provisioning/nodes-find-their-cluster',
  should: 'no node waits to be provisioned while its cluster exists',
  tags: ['lifecycle', 'gate'],
  severity: 'critical',
  per: 'node',
  facts: { idents: facts.ident, reads: facts.linearizableRead },
  absence: { handled: ['idents', 'reads'] },
  settleMs: 6_000,
  phase: 'always',
  transitional: true,
  messages: {
    orphan: {
      summary: '{node} {node|waits|wait} to be provisioned, but {node|its|their} cluster exists',
      details:
        '{joined} {joined|belongs|belong} to the cluster "{cluster}". {node} cannot read the metadata of this cluster: {answer}.',
      impact:
        '{node|This node does|These nodes do} no work. Provisioning {node|it|them} would create a second cluster with the same name.',
      fix: [
        'Do not provision {node}.',
        {
          text: 'Correct `metadata-client.addresses` or the network, so that {node} {node|reaches|reach} a metadata server of the cluster, and restart {node|it|them}.',
          tasks: ['configure'],
        },
        {
          text: 'To list the metadata servers:',
          command: restatectl('metadata-server', 'list-servers', '--address', '{address}'),
        },
      ],
    },
    'own-address': {
      summary: '{node} {node|does|do} not listen at {node|its|their} own address',
      details:
        'The node advertises the address of its metadata server, but gets no connection to it: {answer}.',
      impact: 'The node cannot start, and the cluster cannot be provisioned through it.',
      fix: [
        {
          text: 'Set `bind-ip` (RESTATE_BIND_IP) of {node} to the IP address that {node|it advertises|they advertise}, or correct `advertised-address`. `0.0.0.0` does not include IPv6, and `bind-address` overrides `bind-ip`. Then restart {node|it|them}.',
          tasks: ['configure'],
        },
      ],
    },
    'not-joining': {
      summary: '{node} {node|has|have} not joined the cluster after more than a minute',
      details:
        'A node usually joins within a second. The result of a metadata read through {node}: {answer}.',
      impact: '{node|This node does|These nodes do} no work.',
      fix: [
        {
          text: 'Check the {node|log|logs} of {node} to see what {node|it is|they are} waiting for.',
          tasks: ['read-log'],
          on: '{node}',
        },
      ],
    },
  },
  run({ target, nodes, lifecycle, facts, available, look, report, unknown, notApplicable }) {
    const { nodeId, clusterName: cluster, ageSeconds } = facts.idents
    if (nodeId !== null) return
    const metadata = look('reads')
    const answer =
      metadata.status === 'unavailable'
        ? metadata.error.message
        : `the key is ${metadata.value.version === null ? 'absent' : 'present'}`
    if (lifecycle.outages.some((outage) => outage.kind === 'cluster' && outage.nodes.includes(target.id)))
      return report('own-address', { node: target.id, answer })
    if (lifecycle.state === 'unprovisioned') return notApplicable('the cluster is not provisioned yet')
    const { state, because = '' } = lifecycle.nodes.get(target.id) ?? {}
    if (state === 'booting' || state === 'joining') {
      // Other checks report a registered node that is not ready, and a metadata store that is down.
      const isReported =
        lifecycle.state === 'metadata-unavailable' ||
        nodes.some(({ key, registered }) => key === target.id && registered)
      if (ageSeconds <= joinSeconds || isReported) return notApplicable(because)
      if (metadata.status === 'unavailable' && !isSilence(metadata.error)) return unknown(metadata.error)
      return report('not-joining', { node: target.id, answer }, { severity: 'high' })
    }
    if (state === 'awaiting-provisioning')
      return unknown(
        `no node of the cluster "${cluster}" answers, so it is not known whether the cluster exists`,
      )
    if (state !== 'orphan') return
    const [joined = 'another node'] = listNodesOfCluster(cluster, available('idents'))
    const address = nodes.find(({ key }) => key === joined)?.address ?? joined
    report('orphan', { node: target.id, cluster, joined, address, answer })
  },
})

const joinSeconds = 60

const listNodesOfCluster = (cluster: string, idents: ReadonlyMap<string, Ident>): readonly string[] =>
  [...idents].flatMap(([node, { nodeId, clusterName }]) =>
    nodeId !== null && clusterName === cluster ? [node] : [],
  )
