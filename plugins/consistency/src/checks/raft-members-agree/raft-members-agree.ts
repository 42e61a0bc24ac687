import {
  agree,
  compareText,
  defineCheck,
  externalMetadataStore,
  facts,
  hasExternalMetadataStore,
  list,
  type NameOf,
  preflight,
  restatectl,
  whyNotAsked,
} from '@restate-preflight/core'
import { newestRaftConfiguration, raftConfigurations } from '@restate-preflight/core/helpers'
import { causesOfDifference } from '../../split-clusters.ts'

export const raftMembersAgree = defineCheck({
  id: 'consistency/raft-members-agree',
  should: 'all members of the metadata store have the same Raft configuration',
  tags: ['metadata', 'gate'],
  severity: 'critical',
  facts: {
    servers: facts.metadataServer,
    configuration: facts.nodesConfiguration,
    fingerprints: facts.fingerprint,
  },
  absence: { spared: ['configuration'], handled: ['fingerprints', 'servers'] },
  settleMs: 6_000,
  transitional: true,
  messages: {
    'members-differ': {
      summary: 'The members of the metadata store disagree on who the members are',
      details: 'In version {version} of the list: {holders}.',
      impact: 'Two groups may each have a majority of their own list, and make different decisions.',
      fix: [
        'Stop writing, and do not provision anything.',
        {
          text: 'Compare the times above. A server whose disk was replaced has the same ID, but was created later. To show all servers:',
          command: restatectl('metadata-server', 'list-servers'),
        },
        {
          text: 'Then replace the data of this server. For the steps, see:',
          command: preflight('explain', 'consistency/raft-members-agree'),
        },
      ],
    },
    'versions-differ': {
      summary: 'The members of the metadata store have different versions of the list of members',
      details: 'In use: {holders}.',
      impact:
        'A member with an old list does not follow the leader, so the metadata store tolerates fewer failures.',
      fix: [
        'After a change of members, wait a few seconds.',
        {
          text: 'If this lasts, check the log of the member with the oldest version, and whether the leader can reach its advertised address. To compare the versions:',
          tasks: ['read-log'],
          command: restatectl('metadata-server', 'list-servers'),
        },
      ],
    },
  },
  run({ available, missing, look, nameOf, report, unknown, notApplicable }) {
    const configuration = look('configuration')
    if (configuration.status === 'collected' && hasExternalMetadataStore(configuration.value)) {
      return notApplicable(externalMetadataStore)
    }
    const configurations = raftConfigurations(available('servers'))
    const newest = newestRaftConfiguration(available('servers'))
    if (newest === undefined)
      return unknown(whyNotAsked(missing('servers'), 'no member of the metadata store could be read'))
    if (configurations.size === 1 && Object.keys(newest.members).length > 1) {
      return unknown(whyNotAsked(missing('servers'), 'only one member of the metadata store could be read'))
    }
    const byVersion = Map.groupBy(configurations, ([, { version }]) => version)
    for (const [version, held] of byVersion) {
      const byMembers = Map.groupBy(held, ([, { members }]) => describeMembers(members, nameOf))
      if (byMembers.size === 1) continue
      const holders = [...byMembers].map(
        ([members, holding]) =>
          `${nodesOf(holding, nameOf)} ${agree(holding.length, 'has', 'have')} ${members}`,
      )
      const follows = causesOfDifference(
        held.map(([node, { members }]) => ({ node, content: describeMembers(members, nameOf) })),
        available('fingerprints'),
      )
      report('members-differ', { version, holders: holders.toSorted(compareText) }, { follows })
    }
    if (byVersion.size > 1) {
      const holders = [...byVersion].map(
        ([version, held]) => `version ${version} on ${nodesOf(held, nameOf)}`,
      )
      report('versions-differ', { holders: holders.toSorted(compareText) }, { severity: 'medium' })
    }
  },
})

const describeMembers = (members: { readonly [id: string]: string }, nameOf: NameOf): string =>
  Object.entries(members)
    .map(([id, createdAt]) => `${nameOf(Number(id))} created at ${createdAt}`)
    .sort(compareText)
    .join(', ')

const nodesOf = (held: readonly (readonly [node: string, unknown])[], nameOf: NameOf): string =>
  list(held.map(([node]) => nameOf(node)))
