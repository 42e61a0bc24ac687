import { defineCheck, facts, nodeKey, restatectl } from '@restate-preflight/core'
import { versionsWith } from '@restate-preflight/core/helpers'
import { isSilentNode } from '../../causes.ts'

export const tlsAdvertised = defineCheck({
  id: 'consistency/tls-advertised',
  should: 'nodes with TLS advertise an https:// address',
  tags: ['network', 'nodes', 'settings'],
  per: 'node',
  facts: { settings: facts.settings, configuration: facts.nodesConfiguration },
  // Older versions do not report their settings.
  applies: { restate: versionsWith('settings-table') },
  settleMs: 0,
  required: false,
  messages: {
    plaintext: {
      summary: 'Other nodes connect to {node} without TLS',
      details: '{difference}.',
      impact:
        'Nodes use TLS only for addresses that start with https://. Calls, state and metadata are sent to {node} in plaintext.',
      fix: [
        {
          text: 'Make sure that `tls.mode` is not "off" on any node, because such a node cannot connect to an https:// address:',
          command: restatectl('sql', "select plain_node_id, value from config where key = 'tls.mode'"),
        },
        {
          text: 'Set `tls.mode` of {node} to "prefer" and `advertised-address` (RESTATE_ADVERTISED_ADDRESS) to {node|an https:// address|https:// addresses}. Then restart {node|the node|the nodes one at a time}.',
          tasks: ['configure'],
        },
      ],
    },
  },
  run({ target, lifecycle, facts, nameOf, report, notApplicable }) {
    const node = target.id
    const own = facts.configuration.nodes.find(({ id }) => nodeKey(id) === node)
    if (own === undefined) return notApplicable('the node is not in nodes_config')
    if (isSilentNode(lifecycle, node)) return notApplicable('the node does not answer: see health/node-alive')
    const mode = facts.settings['tls.mode'] ?? 'off'
    if (mode === 'off' || !own.address.startsWith('http://')) return
    // Restate recommends "allow" as the first step when TLS is introduced, with plaintext until the next step.
    const severity = mode === 'allow' ? 'info' : 'medium'
    const difference = `tls.mode of ${nameOf(node)} is ${mode}, but its address is ${own.address}`
    report('plaintext', { node, difference }, { severity })
  },
})
