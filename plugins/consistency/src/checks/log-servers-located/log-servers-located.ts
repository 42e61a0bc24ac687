import { canStoreLogs, defineCheck, facts, nodeKey, restatectl } from '@restate-preflight/core'
import { formatReplication } from '@restate-preflight/core/model'
import { unlocatedServers, widestScope } from '../../locations.ts'

const setLocation = {
  text: 'Set `location` in the configuration of {node}, for example `location = "eu.a"`, and restart {node|it|them}.',
  tasks: ['configure'],
} as const

/**
 * A single writable log server without a location prevents Restate from choosing any nodeset if logs are spread over zones or regions
 * (`crates/types/src/replication/nodeset_selector.rs`, seen on a real cluster).
 */
export const logServersLocated = defineCheck({
  id: 'consistency/log-servers-located',
  should: 'every log server has a location if logs are spread over locations',
  tags: ['logs', 'nodes'],
  severity: 'critical',
  per: 'node',
  facts: { logs: facts.logs, configuration: facts.nodesConfiguration },
  settleMs: 0,
  messages: {
    'not-located': {
      summary: 'Logs get no new segments, because {node} {node|has|have} no {scope}',
      details:
        'The log replication is {replication}, so every log server needs a {scope}. The location of {node} is {location}.',
      impact:
        'Restate cannot choose log servers for new segments. A new cluster does not start to serve, and a log that has to move when a node fails is stalled.',
      fix: [
        setLocation,
        {
          text: 'Or exclude {node} from new log segments. For a node without the role `log-server`, add `--force`:',
          command: restatectl(
            'nodes',
            'set-storage-state',
            '--node',
            '{node}',
            '--storage-state',
            'read-only',
          ),
        },
      ],
    },
  },
  run({ target, facts, report, notApplicable }) {
    const node = facts.configuration.nodes.find(({ id }) => nodeKey(id) === target.id)
    if (node === undefined) return notApplicable('the node is not in nodes_config')
    const { defaultProvider } = facts.logs
    if (defaultProvider.kind !== 'replicated') return
    const scope = widestScope(defaultProvider.replication)
    const unlocated = unlocatedServers(facts.logs, facts.configuration)
    if (scope === undefined || !unlocated.includes(node)) return
    const { replication } = defaultProvider
    const others = facts.configuration.nodes.filter((one) => !unlocated.includes(one))
    const canExclude = canStoreLogs({ ...facts.configuration, nodes: others }, replication)
    const ignoreLocations = {
      text: 'Or set the log replication back to copies on any nodes:',
      command: restatectl(
        'config',
        'set',
        '--log-replication',
        String(Math.max(replication.node ?? 1, replication.zone ?? 1, replication.region ?? 1)),
      ),
    }
    report(
      'not-located',
      {
        node: target.id,
        scope,
        location: node.location === '' ? 'empty' : node.location,
        replication: formatReplication(replication),
      },
      canExclude ? {} : { fix: [setLocation, ignoreLocations] },
    )
  },
})
