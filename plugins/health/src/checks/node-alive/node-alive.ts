import {
  clusterSubject,
  defineCheck,
  facts,
  type FindingDetails,
  hasExternalMetadataStore,
  isSilence,
  type NameOf,
  preflight,
  restatectl,
} from '@restate-preflight/core'
import { errorCodes, errorName, isGatewayFailure, isLeaving } from '@restate-preflight/core/helpers'
import type { NodesConfiguration, RegisteredNode } from '@restate-preflight/core/model'
import {
  addressIsWrong,
  metadataHasNoQuorum,
  metadataIsIncomplete,
  processIsOutdated,
  storageIsLost,
} from '../../causes.ts'
import { requireRegistration } from '../../registration.ts'

const start = { text: 'Start restate-server on {node}.', tasks: ['start'], on: '{node}' } as const

const removeIfGone = {
  text: 'If {node} {node|does|do} not start or {node|is|are} permanently gone, see how to repair or remove {node|it|them}:',
  command: preflight('explain', 'health/node-alive'),
} as const

export const nodeAlive = defineCheck({
  id: 'health/node-alive',
  should: 'every registered node answers and is alive',
  tags: ['nodes', 'gate'],
  severity: 'high',
  per: 'node',
  facts: {
    ident: facts.ident,
    configuration: facts.nodesConfiguration,
    reads: facts.linearizableRead,
    servers: facts.metadataServer,
    views: facts.clusterState,
    pods: facts.pods,
  },
  absence: { judged: ['ident'], spared: ['views', 'pods', 'reads'], handled: ['reads', 'servers'] },
  explains: [
    errorCodes.connectionRefused,
    errorCodes.hostUnreachable,
    errorCodes.connectionTimedOut,
    errorCodes.connectionClosed,
    errorCodes.notHttp2,
    errorCodes.http2Failed,
    errorCodes.podNotRunning,
    errorCodes.kubernetesNodeSilent,
    errorCodes.noAnswer,
    errorCodes.differentCluster,
    errorCodes.peerUnreachable,
    errorCodes.peerSilent,
  ],
  clues: ['emptied-node', 'left-in-old-store', 'shared-address', 'unregistered-change'],
  messages: {
    'no-answer': {
      summary: '{node} {node|does|do} not answer',
      details: '{address}: {error}.',
      impact: 'The cluster lacks the {parts} on {node}.',
      fix: [
        start,
        {
          text: 'If {node|it runs|they run} but {node|does|do} not answer on {node|its|their} own {node|host|hosts} either, restart {node|it|them}.',
          tasks: ['restart'],
          on: '{node}',
        },
        'If {node|it answers|they answer} there, check whether this machine can reach {address}.',
        removeIfGone,
      ],
    },
    'other-cluster': {
      summary: 'Another cluster answers at the {node|address|addresses} of {node}',
      details: '{error}.',
      impact:
        '{node} {node|is|are} missing from {node|its|their} own cluster. If {node|it restarts|they restart}, {node|it|they} may ask the other cluster for metadata, and exit.',
      fix: [
        {
          text: 'If {node} started with an empty data directory, {node|it|they} may have created a new cluster. Stop {node|it|them}, mount the original data directory, set `auto-provision = false`, and start {node|it|them}.',
          tasks: ['stop', 'inspect'],
          on: '{node}',
        },
        {
          text: 'If the original data is lost, keep {node} stopped, and add an empty node with a new name and `auto-provision = false`. For the steps that then remove {node}:',
          command: preflight('can-i', 'remove', '{node}'),
        },
        'Otherwise, another cluster uses {node|this address|these addresses} now. Remove {address} from `metadata-client.addresses` (RESTATE_METADATA_CLIENT__ADDRESSES) of all nodes.',
        {
          text: 'Set `advertised-address` (RESTATE_ADVERTISED_ADDRESS) of {node} to an address that no other node has, and start {node|it|them}.',
          tasks: ['configure'],
        },
        'Do not change what runs at {address}, because it may belong to another team.',
      ],
    },
    hung: {
      summary: '{node} {node|hangs|hang}',
      details: '{address}: {error}.',
      impact:
        'Calls to {node} wait until they time out. The partitions that {node|it leads|they lead} get a new leader after 13 to 15 s.',
      fix: [
        {
          text: 'If {node} {node|has|have} just started, wait, because a node answers only after it has opened its data. Otherwise, check whether the process is suspended, swapping, or out of disk space or CPU time. A restart can hide the cause.',
          tasks: ['inspect'],
          on: '{node}',
        },
        {
          text: 'If {node} {node|does|do} not recover, restart restate-server on {node|it|them}. If it does not stop within a minute, kill it with SIGKILL.',
          tasks: ['restart'],
          on: '{node}',
        },
      ],
    },
    'not-alive': {
      summary: '{node} {node|is|are} not ready ({state})',
      details: 'Up for {ageSeconds} s: {because}.',
      impact: '{node} {node|does|do} not serve {node|its|their} roles yet.',
      fix: [
        {
          text: 'Check the {node|log|logs} of {node} to see what {node|it is|they are} waiting for.',
          tasks: ['read-log'],
          on: '{node}',
        },
        'Do not provision {node}, because the cluster exists.',
      ],
    },
    zombie: {
      summary: '{node} {node|runs|run}, but the cluster does not count {node|it|them} as alive',
      details: 'The reason: {because}.',
      impact: 'Partitions and logs that are placed on {node} do not work.',
      fix: [
        {
          text: 'Compare the registered {node|address|addresses} of {node} with the {node|one that it listens|ones that they listen} on, and check the network to {node|it|them}:',
          command: restatectl('nodes', 'list'),
        },
        { text: 'If a newer process of the same node is running, stop the old one.', tasks: ['stop'] },
      ],
    },
    isolated: {
      summary: '{node} cannot reach the metadata store',
      details: 'The reason: {because}. The error: {error}.',
      impact:
        '{node} {node|works|work} with old metadata and {node|does|do} not learn of new leaders, logs or configuration.',
      fix: [
        'Restore the network from {node} to the other nodes. The error names the address that cannot be reached.',
      ],
    },
  },
  run(context) {
    const { lifecycle, nodes, facts, look, available, nameOf, report, unknown } = context
    const node = context.target.id
    const registration = requireRegistration(facts.configuration, node, context)
    const { storageState, currentGeneration } = registration
    const { state, because } = lifecycle.nodes.get(node) ?? { state: 'unreachable', because: 'not asked' }
    const ident = look('ident')
    if (ident.status === 'unavailable') {
      const { error } = ident
      if (!isSilence(error)) return unknown(error)
      // As evidence: whether the cluster sees it alive.
      available('views')
      const address = nodes.find(({ key }) => key === node)?.address ?? node
      if (error.code === errorCodes.differentCluster)
        return report('other-cluster', { node, address, error: error.message })
      // A log server that has lost its log data exits whenever it starts.
      const follows = storageState === 'data-loss' && state === 'unreachable' ? [storageIsLost(node)] : []
      const data = { node, address, error: errorName(error) }
      if (state === 'hung') return report('hung', data, { follows })
      const pod = available('pods')
        .get(clusterSubject)
        ?.pods.find((one) => one.node === node)
      return report(
        'no-answer',
        { ...data, parts: listParts(registration, facts.configuration) },
        {
          follows,
          ...(pod !== undefined && pod.status !== 'Running' && { fix: [start, removeIfGone] }),
          ...(isLeaving(registration) && stepToRemove(node, nameOf)),
        },
      )
    }
    const { nodeId, ageSeconds } = ident.value
    if (state === 'zombie') {
      available('views')
      const isOutdated = (nodeId?.generation ?? 0) < currentGeneration.generation
      const cause = isOutdated ? processIsOutdated(node) : addressIsWrong(node)
      report('zombie', { node, because }, { follows: [cause] })
    } else if (state === 'isolated') {
      look('servers')
      const own = look('reads')
      const error = own.status === 'unavailable' ? own.error.message : 'no error'
      report('isolated', { node, because, error })
    } else if (state !== 'serving') {
      // It cannot join without the metadata store, nor start its roles without all of the metadata.
      const follows = [
        ...(lifecycle.state === 'metadata-unavailable' ? [metadataHasNoQuorum] : []),
        ...(lifecycle.state === 'provisioning' ? [metadataIsIncomplete] : []),
      ]
      report('not-alive', { node, state, because, ageSeconds }, { follows })
    } else {
      // If this read never reached the node, it may be isolated. health/metadata-path judges all other failures.
      const own = look('reads')
      if (own.status === 'unavailable' && isGatewayFailure(own.error)) unknown(own.error)
    }
  },
})

/** What a node stores for the cluster, or else what it serves. */
const listParts = (node: RegisteredNode, configuration: NodesConfiguration): readonly string[] => {
  const ofRoles = (parts: Readonly<Record<string, string>>) =>
    Object.entries(parts).flatMap(([role, part]) => (node.roles.includes(role) ? part : []))
  const hasMetadata = node.metadataServerState !== 'standby' && !hasExternalMetadataStore(configuration)
  const stored = ofRoles({
    worker: 'partition replicas',
    'log-server': 'log copies',
    ...(hasMetadata && { 'metadata-server': 'metadata copy' }),
  })
  const served = ofRoles({ admin: 'Admin API', 'http-ingress': 'ingress' })
  return [stored, served].find((parts) => parts.length > 0) ?? ['process']
}

/** A node stops for good once it is drained. */
const stepToRemove = (node: string, nameOf: NameOf): Pick<FindingDetails, 'fix'> => ({
  fix: {
    text: `${nameOf(node)} is being removed. To get the next step:`,
    command: preflight('can-i', 'remove', node),
  },
})
