import { defineCheck, facts, preflight } from '@restate-preflight/core'
import { plainAddress } from '@restate-preflight/core/model'
import { addressIsWrong } from '../../causes.ts'
import { requireRegistration } from '../../registration.ts'
import { answeredValue } from '../../silence.ts'

export const metadataMemberInitialised = defineCheck({
  id: 'health/metadata-member-initialised',
  should: 'every member of the metadata store has heard from a leader',
  tags: ['metadata'],
  severity: 'high',
  per: 'node',
  facts: { ident: facts.ident, server: facts.metadataServer, configuration: facts.nodesConfiguration },
  absence: { reported: ['ident'] },
  settleMs: 6_000,
  transitional: true,
  messages: {
    'never-heard-leader': {
      summary: '{node} {node|has|have} never heard from the leader of the metadata store',
      details: '{node} {node|is a member|are members} of the metadata store, without a configuration.',
      impact:
        '{node} {node|counts|count} toward the quorum of the metadata store but {node|does|do} not vote, so the store tolerates fewer failures.',
      fix: [
        {
          text: 'Check whether the other nodes can reach {node} at {address}. If not, correct `advertised-address` (RESTATE_ADVERTISED_ADDRESS), and restart {node}.',
          tasks: ['configure'],
        },
        {
          text: 'If {node} should not be in the cluster, get the steps to remove {node|it|them}:',
          command: preflight('can-i', 'remove', '{node}'),
        },
      ],
    },
  },
  run(context) {
    const { facts, look, nameOf, report, notApplicable } = context
    const node = context.target.id
    const { address, roles } = requireRegistration(facts.configuration, node, context)
    const hasRole = (own: readonly string[]) => own.includes('metadata-server')
    if (!hasRole(roles) || !hasRole(answeredValue(look('ident'), node, context).roles))
      return notApplicable(`${nameOf(node)} does not run a metadata server`)
    const { status, configuration } = facts.server
    if (status !== 'member') return notApplicable(`${nameOf(node)} is not a member of the metadata store`)
    if ((configuration?.version ?? 0) > 0) return
    const follows = [addressIsWrong(node)]
    report('never-heard-leader', { node, address: plainAddress(address) }, { follows })
  },
})
