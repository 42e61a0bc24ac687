import {
  defineCheck,
  facts,
  hasExternalMetadataStore,
  type Cause,
  type ErrorRecord,
  type NodeEntry,
  type NodeState,
  isSilence,
  restatectl,
} from '@restate-preflight/core'
import { errorCodes, hasCode, isSilent } from '@restate-preflight/core/helpers'
import { metadataHasNoQuorum, nodeIsDown } from '../../causes.ts'
import { doNotProvision } from '../../metadata-members.ts'
import { requireRegistration } from '../../registration.ts'

export const metadataPath = defineCheck({
  id: 'health/metadata-path',
  should: 'a linearizable metadata read works through every node',
  tags: ['metadata', 'gate'],
  severity: 'critical',
  per: 'node',
  facts: { ident: facts.ident, read: facts.linearizableRead, configuration: facts.nodesConfiguration },
  absence: { judged: ['read'] },
  settleMs: 6_000,
  transitional: true,
  explainsOutages: ['unreadable'],
  messages: {
    'no-read-anywhere': {
      summary: 'No node can read the metadata store',
      details: 'Through {node}: {error}.',
      impact:
        'Metadata can be neither read nor changed. Partitions get no new leader, logs cannot move, and nothing can be deployed.',
      fix: [
        {
          text: 'Start the members of the metadata store that are down. To list all members:',
          command: restatectl('metadata-server', 'list-servers'),
        },
        'If all members run, check the network between the nodes.',
        doNotProvision,
      ],
    },
    'identity-differs': {
      keepNodesRunning: true,
      summary: 'The metadata store has another cluster name or fingerprint than the nodes',
      details: 'The store refuses all requests of {node} (RP4009).',
      impact:
        'Metadata can be neither read nor changed. Partitions keep their leaders, but a node that stops does not start again.',
      fix: [
        { text: 'Do not restart any node.', dangerous: true },
        'Check that `metadata-client.addresses` leads to the store of this cluster.',
        'If it does, `cluster_name` or `cluster_fingerprint` in nodes_config was changed, for example by a tool that rounds 64-bit numbers. Ask the Restate team for help.',
        doNotProvision,
      ],
    },
    'external-store-silent': {
      summary: 'No node can read the metadata store, which is outside of the cluster',
      details: 'Through {node}: {error}.',
      impact: 'Partitions get no new leader, logs cannot move, and nothing can be deployed.',
      fix: [
        'Check whether etcd or the object store is running, and whether the nodes can reach it. `metadata-client` in their configuration contains its address.',
        'If the error has the status 401 or 403, the store refuses the credentials of the nodes. Restore their key or their permissions.',
        doNotProvision,
      ],
    },
    'no-read-through-node': {
      summary: '{node} cannot read the metadata store',
      details: 'Error: {error}.',
      impact:
        'The metadata store works, but {node} cannot take over partitions, extend logs or register deployments.',
      fix: [
        'Check the network from {node} to {peer}.',
        {
          text: 'If the network works, compare `metadata-client.addresses` in the configuration of {node} with the members of the metadata store:',
          command: restatectl('metadata-server', 'list-servers'),
        },
      ],
    },
  },
  run(context) {
    const { lifecycle, nodes, facts, look, read, available, report, unknown } = context
    const node = context.target.id
    requireRegistration(facts.configuration, node, context)
    // Through a node that does not answer, nothing can be read.
    read('ident', node)
    const own = look('read')
    if (own.status === 'collected') return
    const { error } = own
    if (!isSilence(error)) return unknown(error)
    const data = {
      node,
      error: `${error.message} (${error.code})`,
      peer: error.peer ?? 'the members of the metadata store',
    }
    if (available('read').size === 0) {
      if (error.code === errorCodes.differentCluster) return report('identity-differs', { node })
      if (hasExternalMetadataStore(facts.configuration)) return report('external-store-silent', data)
      const follows = blamesTheQuorum(error) ? [metadataHasNoQuorum] : []
      return report('no-read-anywhere', data, { follows })
    }
    const follows = troubledNode(node, error, nodes, (key) => lifecycle.nodes.get(key)?.state)
    report('no-read-through-node', data, { severity: 'medium', follows })
  },
})

/** Whether the error means that there is no leader. A node without metadata addresses also fails if there is one. */
const blamesTheQuorum = ({ code }: ErrorRecord): boolean =>
  hasCode(
    { code },
    errorCodes.noAnswer,
    errorCodes.noMetadataLeader,
    errorCodes.metadataLeaderNotReady,
    errorCodes.metadataLeadershipLost,
    errorCodes.peerUnreachable,
    errorCodes.peerSilent,
  )

/** The node itself if it is cut off or a zombie. Otherwise, the node that its error names, if that one is down. */
const troubledNode = (
  node: string,
  { target }: ErrorRecord,
  nodes: readonly NodeEntry[],
  stateOf: (key: string) => NodeState | undefined,
): readonly Cause[] => {
  const own = stateOf(node)
  if (own === 'isolated' || own === 'zombie') return [nodeIsDown(node)]
  const peer = nodes.find(({ key, address }) => key !== node && (address === target || key === target))
  return peer !== undefined && isSilent(stateOf(peer.key)) ? [nodeIsDown(peer.key)] : []
}
