import { defineCheck, facts, preflight } from '@restate-preflight/core'
import { type DailyCount, elapsed, repeatedElections } from '@restate-preflight/core/helpers'
import { requireRecorded } from '../../recorded.ts'

export const leadersStay = defineCheck({
  id: 'health/leaders-stay',
  should: 'leaders do not change more often than usual',
  tags: ['partitions', 'metadata', 'history'],
  severity: 'low',
  facts: {
    history: facts.history,
    table: facts.partitionTable,
    earlier: facts.earlierSnapshot,
    servers: facts.metadataServer,
    configuration: facts.nodesConfiguration,
  },
  absence: { handled: ['history'], spared: ['earlier', 'servers', 'configuration'] },
  settleMs: 0,
  required: false,
  options: {
    maxElections: {
      type: 'integer',
      default: 10,
      minimum: 1,
      maximum: 1_000_000,
      summary: 'elections of the metadata store that are normal in 24 hours',
    },
    maxChanges: {
      type: 'integer',
      default: 5,
      minimum: 1,
      maximum: 1_000_000,
      summary: 'leader changes per partition that are normal in 24 hours',
    },
  },
  messages: {
    partitions: {
      summary: 'Partitions change their leaders unusually often',
      details: 'Leader changes in the last 24 hours: {lastDay}. On a usual day: {usual}.',
      impact: 'Calls to a partition wait until its new leader has started.',
      fix: [
        { text: 'To find restarts and outages of nodes:', command: preflight('history') },
        'If there are none, check the load of the nodes and the network between them.',
      ],
    },
    'repeated-elections': {
      warnsEarly: true,
      summary: 'The metadata store keeps electing a leader',
      details: 'There were {count} elections in {time} that no restart explains.',
      impact:
        'During an election, failovers and deployments wait. What interrupts the leader can also delay calls.',
      fix: [
        'Check the nodes with the metadata-server role for CPU throttling and swapping, and the network between them.',
        { text: 'To find a slow member:', command: preflight('status', '--metadata') },
      ],
    },
    metadata: {
      summary: 'The metadata store elects its leader unusually often',
      details: 'Elections in the last 24 hours: {lastDay}. On a usual day: {usual}.',
      impact: 'During an election, metadata cannot be changed, so failovers and deployments wait.',
      fix: [
        { text: 'To find restarts and outages of nodes:', command: preflight('history') },
        'If there are none, check the disks of the nodes with the metadata-server role, and the network between them.',
      ],
    },
  },
  run(context) {
    const { options, facts, look, available, report } = context
    const { leaderChanges, elections } = requireRecorded(look('history'), context)
    const { length } = facts.table.partitions
    if (isUnusual(leaderChanges, options.maxChanges * length)) report('partitions', { ...leaderChanges })
    const [earlier, configuration] = [look('earlier'), look('configuration')]
    const servers = available('servers')
    const repeated =
      earlier.status === 'collected' && configuration.status === 'collected'
        ? repeatedElections({
            at: configuration.readAt,
            servers,
            configuration: configuration.value,
            earlier: earlier.value,
          })
        : null
    if (repeated !== null)
      report(
        'repeated-elections',
        { count: repeated.count, time: elapsed(repeated.seconds * 1_000) },
        { severity: 'medium' },
      )
    if (isUnusual(elections, options.maxElections)) report('metadata', { ...elections })
  },
})

/** How many times as many as on a usual day. */
const unusual = 3

const isUnusual = (count: DailyCount | null, normal: number): count is DailyCount =>
  count !== null && count.lastDay > normal && count.lastDay > unusual * count.usual
