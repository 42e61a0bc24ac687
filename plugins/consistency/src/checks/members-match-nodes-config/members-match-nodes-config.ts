import {
  defineCheck,
  externalMetadataStore,
  facts,
  hasExternalMetadataStore,
  nodeKey,
  preflight,
  whyNotAsked,
  type Target,
} from '@restate-preflight/core'
import { newestRaftConfiguration } from '@restate-preflight/core/helpers'
import { isMetadataMember } from '@restate-preflight/core/model'

const correctIfLasting = {
  text: 'If this lasts, see how to correct it:',
  command: preflight('explain', 'consistency/members-match-nodes-config'),
} as const

export const membersMatchNodesConfig = defineCheck({
  id: 'consistency/members-match-nodes-config',
  should: 'the members of the metadata store are the ones in nodes_config',
  tags: ['metadata'],
  facts: { servers: facts.metadataServer, configuration: facts.nodesConfiguration },
  absence: { handled: ['servers'] },
  settleMs: 6_000,
  transitional: true,
  messages: {
    'not-in-raft': {
      summary: '{nodes} {nodes|is|are} missing from the metadata store',
      details: 'Members of the metadata store: {members}. nodes_config also has {nodes}.',
      impact: 'The metadata store tolerates fewer failures than nodes_config suggests.',
      fix: [correctIfLasting],
    },
    'role-missing': {
      summary:
        '{nodes} {nodes|is a member|are members} of the metadata store, but {nodes|runs|run} without the role metadata-server',
      details: 'Members of the metadata store: {members}.',
      impact:
        '{nodes} {nodes|counts|count} toward the quorum without voting, so the store tolerates fewer failures.',
      fix: [
        {
          text: 'Add `metadata-server` to `roles` in the configuration of {nodes}, and restart {nodes|it|them}.',
          tasks: ['configure'],
          on: '{nodes}',
        },
        'To take a node out of the store, remove it with `restatectl metadata-server remove-node` before you remove its role.',
      ],
    },
    'not-in-nodes-config': {
      summary: '{nodes} {nodes|is a member|are members} of the metadata store, but not in nodes_config',
      details:
        'Members of the metadata store: {members}. nodes_config does not have {nodes} as {nodes|a member|members}.',
      impact:
        '{nodes} {nodes|counts|count} toward the quorum, but {nodes|looks|look} safe to stop or remove.',
      fix: ['Do not stop {nodes} yet.', correctIfLasting],
    },
  },
  run({ available, missing, facts, report, unknown, notApplicable }) {
    const { configuration } = facts
    if (hasExternalMetadataStore(configuration)) return notApplicable(externalMetadataStore)
    const newest = newestRaftConfiguration(available('servers'))
    if (newest === undefined)
      return unknown(whyNotAsked(missing('servers'), 'no member of the metadata store could be read'))
    if (configuration.nodes.some(({ metadataServerState }) => metadataServerState === 'unknown'))
      return unknown('a metadata server has a state that this restate-preflight does not know')
    const inRaft = Object.keys(newest.members).map(Number)
    const registered = configuration.nodes.filter(isMetadataMember).map(({ id }) => id)
    const withoutRole = configuration.nodes
      .filter(({ roles }) => !roles.includes('metadata-server'))
      .map(({ id }) => id)
    const reports = [
      ['role-missing', inRaft.filter((id) => withoutRole.includes(id))],
      ['not-in-raft', registered.filter((id) => !inRaft.includes(id))],
      ['not-in-nodes-config', inRaft.filter((id) => !registered.includes(id) && !withoutRole.includes(id))],
    ] as const
    const members = inRaft.map(nodeKey)
    for (const [message, ids] of reports) {
      if (ids.length === 0) continue
      const targets = ids.map((id): Target => ({ kind: 'node', id: nodeKey(id) }))
      report(
        message,
        { nodes: ids.map(nodeKey), members },
        { targets, magnitude: ids.length, ...(message === 'role-missing' && { severity: 'high' }) },
      )
    }
  },
})
