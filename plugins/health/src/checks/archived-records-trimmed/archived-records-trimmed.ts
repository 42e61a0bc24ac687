import {
  defineCheck,
  derived,
  facts,
  freshness,
  logWithId,
  replicasIn,
  restatectl,
} from '@restate-preflight/core'
import {
  findSnapshotsAhead,
  formatDuration,
  newestView,
  readTrimDelayMs,
} from '@restate-preflight/core/helpers'
import type { PartitionTable } from '@restate-preflight/core/model'

export const archivedRecordsTrimmed = defineCheck({
  id: 'health/archived-records-trimmed',
  should: 'old log segments are trimmed once a snapshot contains them',
  tags: ['partitions', 'logs', 'snapshots', 'growth'],
  severity: 'low',
  per: 'partition',
  facts: {
    trimPoint: facts.trimPoint,
    table: facts.partitionTable,
    logs: facts.logs,
    views: facts.clusterState,
    settings: facts.settings,
  },
  absence: { spared: ['settings'], handled: ['views'] },
  settleMs: 0,
  required: false,
  options: {
    ...freshness,
    maxHours: {
      type: 'integer',
      default: 24,
      minimum: 1,
      maximum: 8_760,
      summary: 'hours for which a segment may remain after the next one was started',
    },
  },
  messages: {
    untrimmed: {
      summary:
        'The {partition|log of partition|logs of partitions} {partition} {partition|is|are} not trimmed',
      details: '{gap}.',
      impact: 'The log servers keep records that are no longer needed, so disks fill up.',
      fix: [
        'If a snapshot was just taken, wait. Restate trims the logs after {delay}.',
        {
          text: 'If `durability-mode` in the section `[worker]` of the configuration is `none`, remove it, and restart the workers one at a time.',
          tasks: ['configure'],
        },
        {
          text: 'Take snapshots and trim the logs. Run it again after a minute, because the first time may not trim all segments:',
          command: restatectl('snapshots', 'create', '--trim-log'),
          dangerous: true,
        },
      ],
    },
  },
  run({ target, now, options, facts, available, report, unknown }) {
    const partition = Number(target.id)
    const trimPoint = BigInt(facts.trimPoint)
    const logId = logIds(facts.table).get(partition)
    const settings = [...available('settings').values()]
    const isNeverTrimmed = settings.some((own) => own['worker.durability-mode'] === 'none')
    const delayMs = Math.max(0, ...settings.map(readTrimDelayMs))
    // Restate 1.8 does not store when a segment was started.
    const isOverdue = (createdAt: string | null) =>
      isNeverTrimmed ||
      (createdAt !== null && Date.parse(now) - Date.parse(createdAt) > options.maxHours * 3_600_000 + delayMs)
    const untrimmed = (logWithId(facts.logs, String(logId))?.chain ?? [])
      .slice(1)
      .filter(({ createdAt, baseLsn }) => isOverdue(createdAt) && BigInt(baseLsn) - 1n > trimPoint)
    if (untrimmed.length === 0) return
    const view = newestView(available('views'), options.maxAgeMs)
    if (view === undefined) return unknown('no admin node has a fresh view of the partitions')
    if (findSnapshotsAhead(view).has(partition)) return
    const archived = replicasIn(view, partition).map(({ replica }) => BigInt(replica.archivedLsn ?? 0))
    const end = untrimmed
      .map(({ baseLsn }) => BigInt(baseLsn) - 1n)
      .findLast((last) => archived.some((lsn) => lsn >= last))
    if (end === undefined) return
    const gap = `Partition ${partition}: a snapshot contains all records up to LSN ${end}, but only those up to LSN ${trimPoint} were trimmed`
    const setting = '`worker.trim-delay-interval`'
    const delay = delayMs > 0 ? `${formatDuration(delayMs)} (${setting})` : setting
    report('untrimmed', { partition, gap, delay })
  },
})

/** The log of each partition. Searching the table for each of 65,535 partitions would take minutes. */
const logIds = derived(
  ({ partitions }: PartitionTable) => new Map(partitions.map(({ id, logId }) => [id, logId])),
)
