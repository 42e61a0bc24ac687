import { defineCheck, facts, nodeKey, preflight, restatectl } from '@restate-preflight/core'
import { newestRaftConfiguration } from '@restate-preflight/core/helpers'
import type { MetadataServerView } from '@restate-preflight/core/model'
import { isRegistered, notRegistered } from '../../registered.ts'
import { ifAllAreDown } from '../../causes.ts'

export const raftMembersKeepUp = defineCheck({
  id: 'consistency/raft-members-keep-up',
  should: 'every member of the metadata store applies the Raft log in order and keeps up with the leader',
  tags: ['metadata'],
  per: 'node',
  facts: { server: facts.metadataServer, configuration: facts.nodesConfiguration },
  absence: { handled: ['server'] },
  settleMs: 6_000,
  transitional: true,
  options: {
    maxEntries: {
      type: 'integer',
      default: 1_000,
      minimum: 10,
      maximum: 1_000_000,
      summary:
        'entries that a member may be behind; servers report their state every 5 s, so a small lag is normal',
    },
  },
  messages: {
    'store-lost': {
      summary: '{node} {node|has|have} lost {node|its|their} part of the metadata store',
      details:
        'The metadata store counts {node} as {node|a member|members}, but {node|its metadata server is|their metadata servers are} on standby.',
      impact:
        '{node} {node|counts|count} toward the quorum but cannot vote, so the metadata store tolerates fewer failures.',
      fix: [
        {
          text: 'If the data still exists, for example on a volume that is not mounted, stop {node}, mount the volume, and start {node|it|them} again.',
          tasks: ['inspect', 'restart'],
          on: '{node}',
        },
        {
          text: 'If the data is lost, end the vote of {node} in the metadata store, one member at a time:',
          command: restatectl('metadata-server', 'remove-node', '{node}'),
        },
        {
          text: 'Then make {node} {node|a member|members} of the metadata store again:',
          command: restatectl('metadata-server', 'add-node', '{node}'),
        },
      ],
    },
    'member-behind': {
      summary: '{node} {node|is|are} behind the leader of the metadata store',
      details:
        '{node} {node|has|have} applied entry {applied}. The leader {leader} has committed entry {committed}. The limit is {maxEntries} entries.',
      impact:
        '{node} cannot take over, and metadata reads through {node|it|them} are slow or fail. The metadata store tolerates fewer failures.',
      fix: [
        {
          text: 'Check the log and the disk of {node}, and the connection to {leader}.',
          tasks: ['read-log'],
          on: '{node}',
        },
        {
          text: 'If a member still does not catch up, see:',
          command: preflight('explain', 'consistency/raft-members-keep-up'),
        },
      ],
    },
    'indexes-impossible': {
      summary: 'The metadata store on {node} is damaged',
      details:
        'Indexes on {node}: first {first}, applied {applied}, committed {committed}, last {last}. Expected: applied ≤ committed ≤ last, and first ≤ committed + 1.',
      impact: '{node} may answer with wrong metadata.',
      fix: [
        {
          text: 'Check that the other members have a quorum:',
          command: restatectl('metadata-server', 'list-servers'),
        },
        {
          text: 'Then replace the damaged members, one at a time. For the steps, see:',
          command: preflight('explain', 'consistency/raft-members-keep-up'),
        },
      ],
    },
  },
  lag: { at: 'applied', goal: 'committed' },
  run({ target, nodes, options, lifecycle, facts, available, report, notApplicable }) {
    if (!isRegistered(nodes, target)) return notApplicable(notRegistered)
    const node = target.id
    const registered = facts.configuration.nodes.find(({ id }) => nodeKey(id) === node)
    if (registered?.metadataServerState !== 'member' || !registered.roles.includes('metadata-server'))
      return notApplicable('it is not a member of the metadata store in nodes_config')
    const { raft, status } = facts.server
    const members = newestRaftConfiguration(available('server'))?.members ?? {}
    // The leader rejects a member that joins with another store than before.
    if (status === 'standby' && String(registered.id) in members)
      return report('store-lost', { node }, { severity: 'high' })
    if (raft === null || status !== 'member') return notApplicable('it is not a member of the metadata store')
    const { firstIndex: first, applied, committed, lastIndex: last } = raft
    if (!isInOrder(raft))
      report('indexes-impossible', { node, first, applied, committed, last }, { severity: 'high' })
    const leader = leaderOf(available('server'))
    if (leader === undefined) return
    const lag = BigInt(leader.committed) - BigInt(applied)
    const { maxEntries } = options
    if (lag <= BigInt(maxEntries)) return
    const data = { node, leader: leader.node, applied, committed: leader.committed, maxEntries }
    report('member-behind', data, { magnitude: Number(lag), follows: ifAllAreDown(lifecycle, [node]) })
  },
})

type Raft = NonNullable<MetadataServerView['raft']>

/** A member may report a trim before it reports what it has applied, so the first index is compared with what is committed. */
const isInOrder = ({ firstIndex, applied, committed, lastIndex }: Raft): boolean =>
  BigInt(firstIndex) <= BigInt(committed) + 1n &&
  BigInt(applied) <= BigInt(committed) &&
  BigInt(committed) <= BigInt(lastIndex)

/** The leader in the newest term, and what it has committed. */
const leaderOf = (
  servers: ReadonlyMap<string, MetadataServerView>,
): { readonly node: string; readonly committed: string } | undefined => {
  const [newest] = [...servers]
    .filter(([node, { leader }]) => leader !== null && nodeKey(leader) === node)
    .toSorted(([, a], [, b]) => Number(BigInt(b.raft?.term ?? 0) - BigInt(a.raft?.term ?? 0)))
  const committed = newest?.[1].raft?.committed
  return newest === undefined || committed === undefined ? undefined : { node: newest[0], committed }
}
