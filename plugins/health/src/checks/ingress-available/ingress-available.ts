import { defineCheck, facts, isSilence, type Target } from '@restate-preflight/core'
import { ingressNodes } from '@restate-preflight/core/helpers'
import { nodeIsDown } from '../../causes.ts'

export const ingressAvailable = defineCheck({
  id: 'health/ingress-available',
  should: 'a running node has the http-ingress role',
  tags: ['calls', 'gate'],
  severity: 'critical',
  facts: { configuration: facts.nodesConfiguration, idents: facts.ident },
  absence: { judged: ['idents'] },
  transitional: true,
  explainsOutages: ['down'],
  messages: {
    'no-ingress': {
      summary: 'No node has the http-ingress role',
      impact: 'All calls over HTTP are refused.',
      fix: [
        {
          text: 'Add `http-ingress` to `roles` in the configuration of at least one node, and restart it.',
          tasks: ['configure'],
        },
      ],
    },
    'ingress-down': {
      summary: 'No ingress is running',
      details: 'Only {node} {node|has|have} the http-ingress role, and {node|it does|they do} not answer.',
      impact: 'All calls over HTTP fail.',
      fix: ['Bring {node} back, or add the `http-ingress` role to another node.'],
    },
  },
  run({ target, facts, missing, report, unknown }) {
    const nodes = ingressNodes(facts.configuration)
    if (nodes.length === 0) return report('no-ingress', {})
    const unread = missing('idents')
    const errors = nodes.flatMap((node) => unread.get(node) ?? [])
    if (errors.length < nodes.length) return
    const unsure = errors.find((error) => !isSilence(error))
    if (unsure !== undefined) return unknown(unsure)
    report(
      'ingress-down',
      { node: nodes },
      {
        targets: [target, ...nodes.map((id): Target => ({ kind: 'node', id }))],
        follows: nodes.map(nodeIsDown),
      },
    )
  },
})
