import { canStoreLogs, defineCheck, facts, restatectl } from '@restate-preflight/core'

export const logProviderReplicated = defineCheck({
  id: 'provisioning/log-provider-replicated',
  should: 'a cluster with several nodes uses the replicated log provider',
  tags: ['durability', 'gate'],
  severity: 'critical',
  facts: { logs: facts.logs, register: facts.nodesConfiguration },
  settleMs: 0,
  messages: {
    'not-replicated': {
      summary: 'New logs are stored on only one of the {nodes} nodes',
      details: 'The default log provider is {provider}.',
      impact:
        'If the node with the log stops, its partitions stop. If its disk is lost, the data is lost. No other node can take over.',
      fix: [
        {
          text: 'Use the replicated provider. Restate then creates new segments within seconds:',
          command: restatectl('config', 'set', '--log-provider', 'replicated', '--log-replication', '2'),
        },
        {
          text: 'Keep all nodes running until the old segments are trimmed, because each is on a single node. This needs a snapshot repository (`worker.snapshots.destination`):',
          command: restatectl('snapshots', 'create', '--trim-log'),
        },
      ],
    },
  },
  run({ facts, report, unknown, notApplicable }) {
    const nodes = facts.register.nodes.length
    const provider = facts.logs.defaultProvider
    if (nodes < 2) return notApplicable('the cluster has only one node')
    if (provider.kind === 'replicated') return
    if (provider.kind === 'unknown') return unknown(`unknown log provider "${provider.name}"`)
    const isPossible = canStoreLogs(facts.register, { node: 2 })
    report('not-replicated', { nodes, provider: provider.kind }, isPossible ? {} : { fix: addServers })
  },
})

/** Without a second log server, Restate could not write to any log after the change. */
const addServers =
  'Run at least two nodes, preferably three, with the role `log-server`. Then run the check again to get the next step.'
