import {
  defineCheck,
  externalMetadataStore,
  facts,
  hasExternalMetadataStore,
  majority,
  isSilence,
  nodeKey,
} from '@restate-preflight/core'
import { errorCodes, movedNodes, raftMembers } from '@restate-preflight/core/helpers'
import type { MetadataServerView } from '@restate-preflight/core/model'
import { doNotProvision } from '../../metadata-members.ts'
import { nodeIsDown } from '../../causes.ts'

const startMembers = [
  { text: 'Start restate-server on {missingNodes}.', tasks: ['start'], on: '{missingNodes}' },
  doNotProvision,
] as const
const checkNetwork = ['Check the network between the members.', doNotProvision] as const

export const metadataQuorum = defineCheck({
  id: 'health/metadata-quorum',
  should: 'a majority of the metadata servers answers and follows one leader',
  tags: ['metadata', 'gate'],
  severity: 'critical',
  facts: {
    servers: facts.metadataServer,
    reads: facts.linearizableRead,
    configuration: facts.nodesConfiguration,
    idents: facts.ident,
  },
  absence: { judged: ['servers'], spared: ['servers', 'configuration', 'idents'], handled: ['reads'] },
  settleMs: 6_000,
  transitional: true,
  // The errors of nodes that find no leader, or cannot reach it.
  explains: [
    errorCodes.noMetadataLeader,
    errorCodes.metadataLeaderNotReady,
    errorCodes.metadataLeadershipLost,
    errorCodes.peerUnreachable,
    errorCodes.peerSilent,
    errorCodes.noNodeAvailable,
  ],
  explainsOutages: ['unreadable'],
  messages: {
    'quorum-lost': {
      summary: 'The metadata store has no quorum',
      details:
        'It needs {majority} of {members} members. Members that follow a leader: {agreeingNodes}. Members that do not answer: {missingNodes}.',
      impact:
        'Metadata cannot be changed. Partitions get no new leader, logs cannot move, and nothing can be deployed. Partitions that have a leader keep running for now.',
      fix: startMembers,
    },
    moved: {
      summary: 'Members of the metadata store look for each other at old addresses',
      details: '{moves}. The store needs {majority} of {members} members at their registered address.',
      impact:
        'The metadata store has no quorum, so {nodes} cannot join the cluster and cannot register new addresses. The cluster does not start.',
      fix: [
        {
          text: 'Restart at least {majority} members with their old addresses, or forward the old addresses to the new ones. Once the nodes have joined, they register their new addresses.',
          tasks: ['stop'],
        },
        {
          text: 'Then set `advertised-address` (RESTATE_ADVERTISED_ADDRESS) to DNS names that stay the same after a restart.',
          tasks: ['configure'],
        },
        doNotProvision,
      ],
    },
  },
  run({ nodes, look, available, nameOf, report, unknown, notApplicable }) {
    const configuration = look('configuration')
    const registered = configuration.status === 'collected' ? configuration.value : undefined
    if (registered !== undefined && hasExternalMetadataStore(registered))
      return notApplicable(externalMetadataStore)
    const views = available('servers')
    const members = raftMembers(views, registered).map(nodeKey)
    if (members.length === 0) return unknown('no member of the metadata store could be read')
    const agreeingNodes = followersOfOneLeader(members, views)
    const needed = majority(members.length)
    // A linearizable read needs a majority, so it proves the quorum even if this machine cannot reach the members.
    if (agreeingNodes.length >= needed || available('reads').size > 0) return
    const unread = members.flatMap((member) => {
      const view = look('servers', member)
      return view.status === 'unavailable' && !isSilence(view.error) ? [view.error] : []
    })
    if (unread[0] !== undefined && agreeingNodes.length + unread.length >= needed) return unknown(unread[0])
    const size = { members: members.length, majority: needed }
    const moved = registered === undefined ? [] : movedNodes(registered, available('idents'), nodes)
    if (moved.length > 0) {
      const moves = moved.map(
        ({ node, oldAddress, newAddress }) =>
          `${nameOf(node)} was at ${oldAddress} and is now at ${newAddress}`,
      )
      const data = { ...size, nodes: moved.map(({ node }) => node), moves }
      return report('moved', data, { magnitude: moved.length })
    }
    const missingNodes = members.filter((member) => !views.has(member))
    report(
      'quorum-lost',
      { ...size, agreeingNodes, missingNodes },
      {
        magnitude: needed - agreeingNodes.length,
        // If enough members answer to elect a leader, something else keeps them apart.
        follows: members.length - missingNodes.length < needed ? missingNodes.map(nodeIsDown) : [],
        fix: missingNodes.length === 0 ? checkNetwork : startMembers,
      },
    )
  },
})

/**
 * The largest group of members that follow the same leader. The leader may be down: a majority elects a new one, and members that cannot do so
 * stop following the old one within 5 s.
 */
const followersOfOneLeader = (
  members: readonly string[],
  views: ReadonlyMap<string, MetadataServerView>,
): readonly string[] => {
  const following = members.filter((member) => views.get(member)?.leader != null)
  return [...Map.groupBy(following, (member) => views.get(member)?.leader).values()].reduce(
    (largest, next) => (next.length > largest.length ? next : largest),
    [],
  )
}
