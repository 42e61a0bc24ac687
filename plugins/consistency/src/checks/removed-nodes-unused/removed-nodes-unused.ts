import {
  defineCheck,
  facts,
  hasExternalMetadataStore,
  leadersOf,
  nodeKey,
  restatectl,
  type Target,
} from '@restate-preflight/core'
import { newestRaftConfiguration } from '@restate-preflight/core/helpers'
import { strangersIn, usesOfNodes } from './uses.ts'
import { correctByHand } from '../../repairs.ts'

export const removedNodesUnused = defineCheck({
  id: 'consistency/removed-nodes-unused',
  should: 'no removed or unknown node is in a replica set, a nodeset or the metadata store',
  tags: ['nodes', 'partitions', 'logs'],
  severity: 'critical',
  facts: {
    configuration: facts.nodesConfiguration,
    logs: facts.logs,
    epochs: facts.epoch,
    servers: facts.metadataServer,
    views: facts.clusterState,
  },
  absence: { spared: ['views'], handled: ['epochs', 'servers'] },
  transitional: true,
  messages: {
    'in-replica-set': {
      summary:
        '{node} {node|is|are} {status}, but {places|partition|partitions} {places} still {places|uses|use} {node|it|them}',
      details:
        '{node} {node|is|are} in the replica {places|set|sets} of {places|partition|partitions} {places}, but {node|is|are} {status} in version {version} of nodes_config.',
      impact:
        '{places|This partition has|These partitions have} fewer copies than planned. If the last copy was on {node}, the data is lost.',
      fix: [
        'Keep the {node|disk|disks} of {node} until the replicas are on other nodes.',
        {
          text: 'Let Restate choose other nodes:',
          command: restatectl('partitions', 'placement', 'unfreeze', '{places}'),
        },
        {
          text: 'If the replicas do not move, check whether enough nodes with the worker role are alive:',
          command: restatectl('nodes', 'list', '--extra'),
        },
      ],
    },
    'in-nodeset': {
      summary:
        '{node} {node|is|are} {status}, but {places|log|logs} {places} still {places|uses|use} {node|it|them}',
      details:
        '{node} {node|is|are} in the {places|nodeset|nodesets} of {places|log|logs} {places}, but {node|is|are} {status} in version {version} of nodes_config.',
      impact:
        'Some records of {places|this log|these logs} have fewer copies than planned, and new replicas may be unable to read them. The other log servers never stop trying to repair them, which takes CPU time and memory.',
      fix: [
        {
          text: 'Create new segments on other log servers. The command exits with 0 even if it fails, so read its output:',
          command: restatectl('logs', 'reconfigure', '--log-id', '{places}'),
        },
        {
          text: 'Then take snapshots, and trim the old segments. Repeat this until none of them is left. It needs a snapshot repository (`worker.snapshots.destination`):',
          command: restatectl('snapshots', 'create', '{places}', '--trim-log'),
          dangerous: true,
        },
      ],
    },
    'in-metadata-store': {
      summary: '{node} {node|is|are} {status}, but still in the metadata store',
      details:
        '{node} {node|is|are} in the list of members ({places}), but {node|is|are} {status} in version {version} of nodes_config.',
      impact:
        '{node} {node|counts|count} toward the quorum but cannot vote, so the metadata store tolerates fewer failures.',
      fix: [
        'Keep the other members running. `restatectl` cannot remove a member that is no longer in nodes_config, so ask the Restate team for help.',
      ],
    },
    'is-leader': {
      summary:
        '{node} {node|is|are} {status}, but still recorded as leader of {places|partition|partitions} {places}',
      details: '{node} {node|is|are} {status} in version {version} of nodes_config.',
      impact:
        'No other node has taken over since then, so {places|this partition|these partitions} may have no leader.',
      fix: [
        { text: 'Check whether another node leads:', command: restatectl('partitions', 'list') },
        { text: 'If not, check the replicas:', command: restatectl('partitions', 'placement', 'show') },
      ],
    },
    'is-sequencer': {
      summary: '{node} {node|is|are} {status}, but still recorded as sequencer of {places|log|logs} {places}',
      details: '{node} {node|is|are} {status} in version {version} of nodes_config.',
      impact: 'The next write takes longer, because the log first gets a new segment.',
      fix: ['No action is needed.', 'If this lasts while calls are made, check health/log-sealable.'],
    },
  },
  unchanged: ['node'],
  run({ target, facts, available, missing, report, unknown }) {
    const { configuration, logs } = facts
    const epochs = available('epochs')
    const servers = available('servers')
    const leaders = leadersOf(available('views'), epochs)
    const members = newestRaftConfiguration(servers)
    const found = usesOfNodes(epochs, logs, members, leaders).flatMap(({ places, ...use }) =>
      strangersIn(places, configuration).map((stranger) => ({ ...use, stranger })),
    )
    for (const { message, severity, kind, stranger } of found) {
      const { node, places } = stranger
      const targets: readonly Target[] = [
        target,
        { kind: 'node', id: node },
        ...(kind === null ? [] : places.map((id) => ({ kind, id }))),
      ]
      const data = { ...stranger, version: configuration.version }
      // A removed node leaves a tombstone. Without one, the nodeset was edited, and new segments or trimming would prevent its repair.
      const isEdited = message === 'in-nodeset' && !configuration.tombstones.map(nodeKey).includes(node)
      const advice = isEdited ? { fix: [correctByHand('consistency/removed-nodes-unused')] } : {}
      report(message, data, { severity, targets, magnitude: places.length, ...advice })
    }
    if (found.length > 0) return
    // Epochs that could not be read may contain such a node. Of the metadata store, one member is enough.
    const [unread = epochs.size === 0 ? 'the epoch of no partition was read' : undefined] =
      missing('epochs').values()
    if (unread !== undefined) return unknown(unread)
    const [notAsked = 'no metadata server was asked'] = missing('servers').values()
    if (servers.size === 0 && !hasExternalMetadataStore(configuration)) return unknown(notAsked)
  },
})
