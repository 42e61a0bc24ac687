import { defineCheck, facts, restatectl } from '@restate-preflight/core'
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
  },
  run({ target, nodes, lifecycle, facts, available, look, report, unknown, notApplicable }) {
    const { nodeId, clusterName: cluster } = facts.idents
    if (nodeId !== null) return
    if (lifecycle.state === 'unprovisioned') return notApplicable('the cluster is not provisioned yet')
    const { state, because = '' } = lifecycle.nodes.get(target.id) ?? {}
    if (state === 'booting' || state === 'joining') return notApplicable(because)
    if (state === 'awaiting-provisioning')
      return unknown(
        `no node of the cluster "${cluster}" answers, so it is not known whether the cluster exists`,
      )
    if (state !== 'orphan') return
    const [joined = 'another node'] = membersOf(cluster, available('idents'))
    const address = nodes.find(({ key }) => key === joined)?.address ?? joined
    const metadata = look('reads')
    const answer = metadata.status === 'unavailable' ? metadata.error.message : 'the key is absent'
    report('orphan', { node: target.id, cluster, joined, address, answer })
  },
})

const membersOf = (cluster: string, idents: ReadonlyMap<string, Ident>): readonly string[] =>
  [...idents].flatMap(([node, { nodeId, clusterName }]) =>
    nodeId !== null && clusterName === cluster ? [node] : [],
  )
