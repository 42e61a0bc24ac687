import {
  compareText,
  defineCheck,
  facts,
  type NodeEntry,
  type NameOf,
  preflight,
  restatectl,
} from '@restate-preflight/core'
import { errorCodes } from '@restate-preflight/core/helpers'

export const oneCluster = defineCheck({
  id: 'provisioning/one-cluster',
  should: 'all nodes and all metadata stores have the same cluster fingerprint',
  tags: ['lifecycle', 'gate'],
  severity: 'critical',
  facts: { cached: facts.fingerprint, stored: facts.linearizableRead, idents: facts.ident },
  absence: { spared: ['cached', 'stored', 'idents'] },
  settleMs: 0,
  phase: 'always',
  // If there are two clusters, no metadata is read, because it could belong to either.
  explains: [errorCodes.noNodeAvailable],
  explainsOutages: ['split'],
  messages: {
    split: {
      summary: 'There are {count} clusters instead of one',
      details: 'Clusters by fingerprint: {holders}.',
      impact:
        'Clients reach one cluster or another, depending on the node that they use. Data that is written to one cluster does not exist in the others.',
      fix: [
        'Do not write to either cluster, and do not provision anything.',
        {
          text: 'Find out who uses each of them. To show the partitions of one, use the address of one of its nodes for <ADDRESS>:',
          command: restatectl('partitions', 'list', '--single-address', '<ADDRESS>'),
        },
        'If they belong to different teams, check one at a time, with only the addresses of its nodes.',
        {
          text: 'If one was provisioned by mistake, see:',
          command: preflight('explain', 'provisioning/one-cluster'),
        },
      ],
    },
    'several-clusters': {
      summary: 'The addresses belong to {count} clusters: {names}',
      details: 'Clusters by fingerprint: {holders}.',
      impact: 'The data of these nodes does not fit together, so no cluster can be checked.',
      fix: [
        'Check one cluster at a time: give only the addresses of its nodes, with --address or under `clusters` in the configuration.',
        'If one of your nodes should belong to the other cluster, start it with the right `cluster-name`, a new, empty data directory, and a `node-name` that this cluster does not have yet.',
      ],
    },
  },
  run({ lifecycle, nodes, available, nameOf, report, unknown, notApplicable }) {
    const held = [
      ...available('cached'),
      ...[...available('stored')].map(
        ([node, { clusterFingerprint }]) => [node, clusterFingerprint] as const,
      ),
    ]
    const clusters = Map.groupBy(
      held.filter(([, fingerprint]) => fingerprint !== null),
      ([, fingerprint]) => String(fingerprint),
    )
    if (clusters.size === 1) return
    if (clusters.size === 0) {
      if (lifecycle.state === 'unprovisioned') return notApplicable('the cluster is not provisioned yet')
      return unknown('no node that answers has a cluster fingerprint')
    }
    const holders = [...clusters].map(([fingerprint, own]) => {
      const labels = new Set(own.map(([node]) => labelOf(node, nodes, nameOf)))
      return `${fingerprint}: ${[...labels].join(', ')}`
    })
    const data = { count: clusters.size, holders: holders.sort(compareText).join('; ') }
    const idents = available('idents')
    const names = [...new Set(held.flatMap(([node]) => idents.get(node)?.clusterName ?? []))]
    const magnitude = clusters.size - 1
    if (names.length > 1) report('several-clusters', { ...data, names }, { magnitude })
    else report('split', data, { magnitude })
  },
})

/** Nodes of two clusters may have the same ID, so the address is added. */
const labelOf = (key: string, nodes: readonly NodeEntry[], nameOf: NameOf): string => {
  const node = nodes.find((entry) => entry.key === key)
  return node === undefined || node.address === key ? key : `${nameOf(key)} at ${node.address}`
}
