import { compareText, defineCheck, facts, leadersOf, logWithId, type Target } from '@restate-preflight/core'

export const sequencersWithLeaders = defineCheck({
  id: 'consistency/sequencers-with-leaders',
  should: 'the sequencer of every log is on the node that leads its partition',
  tags: ['logs', 'partitions'],
  severity: 'info',
  facts: { logs: facts.logs, table: facts.partitionTable, epochs: facts.epoch, views: facts.clusterState },
  absence: { handled: ['epochs'], spared: ['views'] },
  settleMs: 30_000,
  required: false,
  messages: {
    'sequencer-elsewhere': {
      summary:
        '{partitions|Partition|Partitions} {partitions} {partitions|writes|write} through another node',
      details: '{differences}.',
      impact: 'Each write needs an additional network hop. Nothing is at risk.',
      fix: ['No action is needed: this ends when the log gets a new segment.'],
    },
  },
  run({ target, facts, available, missing, nameOf, report, unknown }) {
    const { logs, table } = facts
    const epochs = available('epochs')
    const leaders = leadersOf(available('views'), epochs)
    const apart = table.partitions.flatMap(({ id, logId }) => {
      const leader = epochs.get(String(id))?.leader?.nodeId.id
      const tail = logWithId(logs, String(logId))?.chain.at(-1)?.loglet
      if (leader === undefined || tail?.kind !== 'replicated' || tail.sequencer.id === leader) return []
      // The metadata store also names a node that has not taken over yet, or has given up.
      if (tail.sequencer.id === leaders?.get(id)) return []
      return [
        {
          id: String(id),
          text: `${nameOf(leader)} leads partition ${id}, and ${nameOf(tail.sequencer.id)} is the sequencer of log ${logId}`,
        },
      ]
    })
    if (apart.length === 0) {
      const [unread] = missing('epochs').values()
      if (unread !== undefined) return unknown(unread)
      if (epochs.size < table.partitions.length) return unknown('the epochs of some partitions were not read')
      return
    }
    const ids = apart.map(({ id }) => id).sort(compareText)
    report(
      'sequencer-elsewhere',
      { partitions: ids, differences: apart.map(({ text }) => text) },
      { targets: [target, ...ids.map((id): Target => ({ kind: 'partition', id }))], magnitude: ids.length },
    )
  },
})
