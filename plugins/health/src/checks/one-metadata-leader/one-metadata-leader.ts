import {
  defineCheck,
  externalMetadataStore,
  facts,
  hasExternalMetadataStore,
  majority,
  nodeKey,
  restatectl,
  whyNotAsked,
  type Lifecycle,
  isSilence,
  type NameOf,
} from '@restate-preflight/core'
import { raftMembers } from '@restate-preflight/core/helpers'
import type { MetadataServerView } from '@restate-preflight/core/model'
import { doNotProvision } from '../../metadata-members.ts'
import { metadataHasNoQuorum, nodeIsDown } from '../../causes.ts'

type Views = readonly (readonly [member: string, view: MetadataServerView])[]

const waitForElection = 'Wait a few seconds, because an election may be running.'
const startMembers = [
  waitForElection,
  {
    text: 'If there is still no leader, start restate-server on {silent}.',
    tasks: ['start'],
    on: '{silent}',
  },
  doNotProvision,
] as const
const checkNetwork = [
  waitForElection,
  'If there is still no leader, check the network between the members.',
  doNotProvision,
] as const

export const oneMetadataLeader = defineCheck({
  id: 'health/one-metadata-leader',
  should: 'all members of the metadata store name the same leader',
  tags: ['metadata'],
  severity: 'critical',
  facts: { servers: facts.metadataServer, configuration: facts.nodesConfiguration },
  absence: { spared: ['configuration'], handled: ['servers'] },
  settleMs: 6_000,
  transitional: true,
  messages: {
    'no-leader': {
      summary: 'The metadata store has no leader',
      details: '{views}.',
      impact: 'Metadata can be neither read nor changed.',
      fix: startMembers,
    },
    'views-differ': {
      summary: 'The members of the metadata store disagree about its leader',
      details: '{views}.',
      impact:
        'Members with a different view refuse or delay requests. They do not help if another member fails.',
      fix: [
        'Check the network between the leader and the members that differ from it. A term that keeps growing means that a connection keeps failing.',
        { text: 'To compare the views:', command: restatectl('metadata-server', 'list-servers') },
      ],
    },
    'two-leaders': {
      summary: 'The metadata store has two leaders in the same term',
      details: '{views}.',
      impact: 'The metadata store may hold two conflicting versions of the metadata.',
      fix: [
        'Stop changing the cluster, and back up the data of every member before you restart anything.',
        'Check whether nodes of two clusters are mixed, or whether a data directory was copied from one node to another.',
      ],
    },
  },
  run({ lifecycle, look, available, missing, nameOf, report, unknown, notApplicable }) {
    const configuration = look('configuration')
    const registered = configuration.status === 'collected' ? configuration.value : undefined
    if (registered !== undefined && hasExternalMetadataStore(registered))
      return notApplicable(externalMetadataStore)
    const all = available('servers')
    const members = raftMembers(all, registered).map(nodeKey)
    const views = [...all].filter(
      ([key, { configuration: raft }]) => members.includes(key) && raft?.version !== 0,
    )
    if (views.length === 0)
      return unknown(whyNotAsked(missing('servers'), 'no member of the metadata store could be read'))
    const data = { views: describe(views, nameOf) }
    if (views.every(([, { leader }]) => leader === null)) {
      const unread = [...missing('servers')].filter(([key]) => members.includes(key))
      const notAsked = unread.find(([, error]) => !isSilence(error))
      if (notAsked !== undefined) return unknown(notAsked[1])
      const silent = unread.map(([key]) => key)
      // Without a quorum, there is no leader, and no read works either.
      const hasNoQuorum =
        members.length - silent.length < majority(members.length) ||
        lifecycle.state === 'metadata-unavailable'
      return report(
        'no-leader',
        { ...data, silent },
        {
          follows: hasNoQuorum ? [metadataHasNoQuorum] : [],
          fix: silent.length === 0 ? checkNetwork : startMembers,
        },
      )
    }
    const newest = inNewestTerm(views)
    const leaders = new Set(newest.map(([, { leader }]) => leader))
    if (leaders.difference(new Set([null])).size > 1) report('two-leaders', data)
    else if (leaders.size > 1 || leaders.has(null) || newest.length < views.length) {
      const follows = deviants(views, lifecycle).map(nodeIsDown)
      report('views-differ', data, { severity: 'medium', follows })
    }
  },
})

/** Members that disagree because they are cut off; none if the others do not agree either. */
const deviants = (views: Views, { nodes }: Lifecycle): readonly string[] => {
  const isStray = (member: string) => {
    const state = nodes.get(member)?.state
    return state === 'isolated' || state === 'zombie'
  }
  const rest = views.filter(([member]) => !isStray(member))
  const agreed = new Set(rest.map(([, view]) => `${view.leader} in ${termOf(view)}`)).size <= 1
  return agreed ? views.map(([member]) => member).filter(isStray) : []
}

const termOf = ({ raft }: MetadataServerView): bigint => BigInt(raft?.term ?? 0)

const inNewestTerm = (views: Views): Views => {
  const newest = views.map(([, view]) => termOf(view)).reduce((a, b) => (a > b ? a : b), 0n)
  return views.filter(([, view]) => termOf(view) === newest)
}

const describe = (views: Views, nameOf: NameOf): readonly string[] =>
  views.map(
    ([member, view]) =>
      `${nameOf(member)} follows ${view.leader === null ? 'no leader' : nameOf(view.leader)} in term ${termOf(view)}`,
  )
