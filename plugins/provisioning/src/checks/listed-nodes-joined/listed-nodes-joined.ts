import { clusterTarget, counted, defineCheck, facts, isSilence, preflight } from '@restate-preflight/core'
import { versionsWith } from '@restate-preflight/core/helpers'

export const listedNodesJoined = defineCheck({
  id: 'provisioning/listed-nodes-joined',
  should:
    'a node that provisions a cluster on its own lists no more metadata servers than the cluster has nodes',
  tags: ['lifecycle', 'settings', 'gate'],
  severity: 'high',
  per: 'node',
  facts: { configuration: facts.nodesConfiguration, settings: facts.settings, ident: facts.ident },
  absence: { reported: ['ident'] },
  // Older versions do not report their settings.
  applies: { restate: versionsWith('settings-table') },
  settleMs: 6_000,
  transitional: true,
  required: false,
  messages: {
    missing: {
      summary:
        '{node} {node|lists|list} {listed} metadata servers, but {node|its|their} cluster has only {registered}',
      details:
        'The other addresses in `metadata-client.addresses` have never joined it, and `auto-provision` is enabled.',
      impact:
        'If the other nodes run with the same settings, each has created its own cluster with the same name. Callers then see different data, depending on the node that they reach.',
      fix: [
        {
          text: 'Check all nodes together. For <ADDRESSES>, use those in `metadata-client.addresses`, separated by commas:',
          command: preflight('check', '--address', '<ADDRESSES>'),
        },
        'If the other nodes do not run yet, start them with `auto-provision = false` (RESTATE_AUTO_PROVISION).',
        {
          text: 'If the addresses are outdated, or lead to the same node, remove them from `metadata-client.addresses`, and restart {node|the node|the nodes one at a time}.',
          tasks: ['configure'],
        },
      ],
    },
  },
  run({ target, facts, look, report, unknown, notApplicable }) {
    const ident = look('ident')
    if (ident.status === 'unavailable')
      return isSilence(ident.error) ? notApplicable('the node does not answer') : unknown(ident.error)
    // Other nodes cannot provision a cluster, whatever their settings.
    if (!ident.value.roles.includes('metadata-server'))
      return notApplicable('the node does not have the metadata-server role')
    const { settings, configuration } = facts
    if (settings['auto-provision'] !== 'true') return
    // Only digests of the addresses are kept, so they can be counted, but not contacted.
    const listed = new Set(settings['metadata-client.addresses']?.split(' ')).size
    const missing = listed - configuration.nodes.length - configuration.tombstones.length
    if (missing <= 0) return
    const registered = counted(configuration.nodes.length, 'node')
    const follows = [{ check: 'provisioning/one-cluster', target: clusterTarget }]
    report('missing', { node: target.id, listed, registered }, { magnitude: missing, follows })
  },
})
