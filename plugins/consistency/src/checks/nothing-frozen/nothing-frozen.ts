import {
  clusterSubject,
  compareText,
  defineCheck,
  facts,
  restatectl,
  type Target,
} from '@restate-preflight/core'
import { freezeReason } from '@restate-preflight/core/model'

export const nothingFrozen = defineCheck({
  id: 'consistency/nothing-frozen',
  should: 'neither leader election nor placement of any partition is frozen',
  tags: ['partitions'],
  severity: 'info',
  facts: { epochs: facts.epoch, table: facts.partitionTable, earlier: facts.earlierSnapshot },
  absence: { spared: ['earlier'], handled: ['epochs'] },
  options: {
    maxHours: {
      type: 'integer',
      default: 24,
      minimum: 1,
      maximum: 8_760,
      summary:
        'hours after which a freeze has severity medium; requires an earlier snapshot with the same freeze',
    },
  },
  messages: {
    'election-frozen': {
      summary: 'Leader election is frozen for {partitions|partition|partitions} {partitions}',
      details: 'Frozen with the reason: {reason}. Duration: {since}. Limit: {maxHours} h.',
      impact:
        'If the leader of {partitions|this partition|one of these partitions} fails, no other node takes over.',
      fix: [
        {
          text: 'If the reason no longer applies, unfreeze the {partitions|election|elections}:',
          command: restatectl('partitions', 'leadership', 'unfreeze', '{partitions}'),
        },
        { text: 'To show all policies:', command: restatectl('partitions', 'leadership', 'show') },
      ],
    },
    'placement-frozen': {
      summary: 'Placement is frozen for {partitions|partition|partitions} {partitions}',
      details: 'Frozen with the reason: {reason}. Duration: {since}. Limit: {maxHours} h.',
      impact:
        'If a replica of {partitions|this partition|one of these partitions} is lost, it is not replaced.',
      fix: [
        {
          text: 'If the reason no longer applies, unfreeze the placement:',
          command: restatectl('partitions', 'placement', 'unfreeze', '{partitions}'),
        },
        { text: 'To show all policies:', command: restatectl('partitions', 'placement', 'show') },
      ],
    },
  },
  unchanged: ['reason'],
  run({ target, now, options, facts, available, missing, report, unknown }) {
    const earlier = available('earlier').get(clusterSubject)
    const hours = earlier === undefined ? 0 : (Date.parse(now) - Date.parse(earlier.takenAt)) / 3_600_000
    const epochs = available('epochs')
    const freezes = [...epochs].flatMap(([partition, epoch]) => {
      const before = earlier?.metadata?.policies[partition]
      return [
        ['election-frozen', partition, epoch?.leadershipPolicy, before?.leadership] as const,
        ['placement-frozen', partition, epoch?.placementPolicy, before?.placement] as const,
      ].flatMap(([message, id, policy, earlierPolicy]) => {
        const reason = freezeReason(policy ?? null)
        if (reason === null) return []
        const isLong = hours > options.maxHours && freezeReason(earlierPolicy ?? null) === reason
        return [{ message, id, reason, isLong }]
      })
    })
    const alike = Map.groupBy(freezes, ({ message, reason, isLong }) =>
      JSON.stringify([message, reason, isLong]),
    )
    for (const held of alike.values()) {
      const [first] = held
      if (first === undefined) continue
      const ids = held.map(({ id }) => id).sort(compareText)
      const data = {
        partitions: ids,
        reason: first.reason,
        maxHours: options.maxHours,
        since: first.isLong ? `at least ${Math.floor(hours)} h` : 'unknown',
      }
      report(first.message, data, {
        severity: first.isLong ? 'medium' : 'info',
        targets: [target, ...ids.map((id): Target => ({ kind: 'partition', id }))],
        magnitude: ids.length,
      })
    }
    if (freezes.length > 0) return
    const [unread] = missing('epochs').values()
    if (unread !== undefined) return unknown(unread)
    const { partitions } = facts.table
    if (epochs.size < partitions.length) return unknown('the epochs of some partitions were not read')
  },
})
