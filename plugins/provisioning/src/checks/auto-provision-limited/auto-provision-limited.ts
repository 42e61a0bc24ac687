import { defineCheck, facts, nodeKey } from '@restate-preflight/core'
import { versionsWith } from '@restate-preflight/core/helpers'

export const autoProvisionLimited = defineCheck({
  id: 'provisioning/auto-provision-limited',
  should: 'at most one metadata server provisions a cluster on its own',
  tags: ['nodes', 'settings'],
  severity: 'low',
  facts: { configuration: facts.nodesConfiguration, settings: facts.settings },
  // Older versions do not report their settings.
  applies: { restate: versionsWith('settings-table') },
  settleMs: 0,
  required: false,
  messages: {
    several: {
      summary: '{nodes} would each create a new cluster if they lost their data',
      details: '`auto-provision` is enabled on {nodes}.',
      impact:
        'A node that starts with an empty disk does not join this cluster. It creates its own, and answers calls there.',
      fix: [
        {
          text: 'Set `auto-provision = false` (RESTATE_AUTO_PROVISION) on all nodes, and restart them one at a time. A cluster that is already provisioned does not need this setting.',
          tasks: ['configure'],
        },
      ],
    },
  },
  run({ target, facts, available, read, report, notApplicable }) {
    // Other nodes cannot provision a cluster, whatever their settings.
    const servers = facts.configuration.nodes.filter(({ roles }) => roles.includes('metadata-server'))
    if (servers.length < 2) return notApplicable('the cluster has only one metadata server')
    const keys = servers.map(({ id }) => nodeKey(id))
    const nodes = keys.filter((node) => available('settings').get(node)?.['auto-provision'] === 'true')
    if (nodes.length < 2) {
      // Only a pass needs the settings of all servers. `read` ends the check as unknown if one is missing.
      for (const node of keys) read('settings', node)
      return
    }
    const targets = [target, ...nodes.map((id) => ({ kind: 'node' as const, id }))]
    report('several', { nodes }, { targets, magnitude: nodes.length })
  },
})
