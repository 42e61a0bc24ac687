import {
  canStoreLogs,
  clusterSubject,
  defineCheck,
  facts,
  nodeKey,
  preflight,
  restatectl,
} from '@restate-preflight/core'
import { type SplitPartition, splitPartitions, startsOnOneNode } from '@restate-preflight/core/helpers'

export const logProviderReplicated = defineCheck({
  id: 'provisioning/log-provider-replicated',
  should: 'a cluster with several nodes uses the replicated log provider',
  tags: ['durability', 'gate'],
  severity: 'critical',
  facts: {
    logs: facts.logs,
    configuration: facts.nodesConfiguration,
    table: facts.partitionTable,
    epochs: facts.epoch,
  },
  absence: { handled: ['table', 'epochs'] },
  settleMs: 0,
  messages: {
    'data-split': {
      summary: 'The data of {partitions|partition|partitions} {partitions} is split between nodes',
      details:
        '{partitions|Its log is|Their logs are} not replicated from the start: the oldest records are only on {origin}. {movedTo} took over without them.',
      impact:
        'Objects and workflows there have lost their earlier state, and calls that were open do not continue. New calls succeed, and build on the wrong state.',
      fix: [
        'Stop sending calls to the cluster.',
        'Copy the data directory of {origin} to a safe place. It has the only copy of the earlier records.',
        'Do not take snapshots or trim logs, because that makes the loss final. Do not change the log provider, because that can stop more partitions.',
        {
          text: 'To move to a new cluster, see:',
          command: preflight('explain', 'provisioning/log-provider-replicated'),
        },
      ],
    },
    'in-memory': {
      keepNodesRunning: true,
      summary: 'New logs would be kept only in memory',
      details: 'The default log provider is in-memory, which the released builds of Restate lack.',
      impact: 'A restart gives the logs new segments, and all calls then hang.',
      fix: [
        { text: 'Do not restart any node.', dangerous: true },
        {
          text: 'Use the replicated provider for new segments:',
          command: restatectl(
            'config',
            'set',
            '--log-provider',
            'replicated',
            '--log-replication',
            '{copies}',
          ),
        },
      ],
    },
    'not-replicated': {
      summary: 'New logs are stored on only one of the {nodes} nodes',
      details: 'The default log provider is {provider}.',
      impact:
        'If the node with the log stops, its partitions stop. If its disk is lost, the data is lost. No other node can take over.',
      fix: [
        {
          text: 'Use the replicated provider for new segments:',
          command: restatectl('config', 'set', '--log-provider', 'replicated', '--log-replication', '2'),
        },
        {
          text: 'Wait until each log has the kind `replicated`, which can take a minute. An earlier trim leaves records on a single node, and a restart can lose them:',
          command: restatectl('logs', 'list'),
        },
        {
          text: 'Then trim the old segments. Keep all nodes running until they are gone, because each is on a single node. This needs a snapshot repository (`worker.snapshots.destination`):',
          command: restatectl('snapshots', 'create', '--trim-log'),
          dangerous: true,
        },
      ],
    },
  },
  run({ facts, read, report, unknown, notApplicable }) {
    const nodes = facts.configuration.nodes.length
    const provider = facts.logs.defaultProvider
    const isPossible = canStoreLogs(facts.configuration, { node: 2 })
    if (provider.kind === 'in-memory') return report('in-memory', { copies: isPossible ? 2 : 1 })
    if (nodes < 2) return notApplicable('the cluster has only one node')
    if (facts.logs.logs.some(startsOnOneNode)) {
      const table = read('table', clusterSubject)
      const epochs = new Map(table.partitions.map(({ id }) => [String(id), read('epochs', String(id))]))
      const split = splitPartitions({ configuration: facts.configuration, table, logs: facts.logs, epochs })
      if (split.length > 0) return report('data-split', dataOf(split), { magnitude: split.length })
    }
    if (provider.kind === 'replicated') return
    if (provider.kind === 'unknown') return unknown(`unknown log provider "${provider.name}"`)
    report('not-replicated', { nodes, provider: provider.kind }, isPossible ? {} : { fix: addServers })
  },
})

const dataOf = (split: readonly SplitPartition[]) => ({
  partitions: split.map(({ partition }) => String(partition)),
  origin: [...new Set(split.map(({ origin }) => nodeKey(origin)))],
  movedTo: [...new Set(split.map(({ movedTo }) => nodeKey(movedTo)))],
})

/** Without a second log server, Restate could not write to any log after the change. */
const addServers =
  'Run at least two nodes, preferably three, with the role `log-server`. Then run the check again to get the next step.'
