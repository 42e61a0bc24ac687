import { defineCheck, facts, freshness, restatectl } from '@restate-preflight/core'
import { periodText, versionsWith } from '@restate-preflight/core/helpers'
import type { ReplicaView } from '@restate-preflight/core/model'
import { isLed, partitionsOfWorker } from '../../led-partitions.ts'
import { answeredValue } from '../../silence.ts'
import { snapshotScheduleOf } from './schedule.ts'

/** Separate from `snapshots-taken`, because the age of snapshots is only in the metrics, which are large. */
export const snapshotsRecent = defineCheck({
  id: 'health/snapshots-recent',
  should: 'partition snapshots are as recent as their schedule requires',
  tags: ['partitions', 'metrics', 'snapshots'],
  per: 'node',
  facts: {
    ident: facts.ident,
    settings: facts.settings,
    views: facts.clusterState,
    metrics: facts.metrics,
  },
  // Earlier versions do not export the age of all snapshots.
  applies: { restate: versionsWith('snapshot-age') },
  absence: { reported: ['ident'], handled: ['views'] },
  settleMs: 10_000,
  required: false,
  options: freshness,
  messages: {
    overdue: {
      summary: '{node} {node|has|have} stopped taking snapshots',
      details: '{lag}.',
      impact:
        'Logs are not trimmed, so disks fill up. A replica on a new node starts from an old snapshot and takes longer to catch up.',
      fix: [
        {
          text: 'The reason is in the {node|log|logs} of {node}: search for "Create snapshot failed".',
          tasks: ['read-log'],
          on: '{node}',
        },
        'Check the access of {node} to `worker.snapshots.destination`, and the free space there.',
        {
          text: 'Restate then continues on its own. To take the missing snapshots now:',
          command: restatectl('snapshots', 'create'),
        },
      ],
    },
  },
  run(context) {
    const { target, facts, look, nameOf, report, unknown, notApplicable } = context
    const node = target.id
    const { roles } = answeredValue(look('ident'), node, context)
    if (!roles.includes('worker')) return notApplicable('the node does not have the worker role')
    const { settings } = facts
    if ((settings['worker.snapshots.destination'] ?? null) === null) return
    const schedule = snapshotScheduleOf(settings)
    if (schedule === null)
      return notApplicable('it takes no snapshots on its own: see health/snapshots-taken')
    if (schedule === undefined) return unknown(`the snapshot interval of ${nameOf(node)} cannot be read`)
    const { partitions } = partitionsOfWorker(context)
    // health/snapshots-taken reports a leader that cannot read its latest snapshot.
    const known = partitions.filter(({ archivedLsn }) => archivedLsn !== null)
    const led = known.filter(isLed)
    const { interval, records, retained, idleRecords } = schedule
    const dueRecords = records === null ? (idleRecords ?? 0) + 1 : (tolerated.intervals + retained) * records
    const due = led.filter((replica) => recordsBehind(replica) >= dueRecords)
    if (due.length === 0) return
    const overdue = (lag: string): void => report('overdue', { node, lag: `${nameOf(node)} ${lag}` })
    const ageSeconds = facts.metrics.snapshotAgeSeconds ?? null
    if (interval === null) {
      // Busy partitions get many records until their next snapshot is ready.
      if (ageSeconds !== null && ageSeconds < tolerated.seconds)
        return notApplicable(
          'most snapshots are recent, and the age of a single one, which may be overdue, is not reported',
        )
      const behind = Math.max(...due.map(recordsBehind))
      return overdue(`takes a snapshot every ${records} records, but has taken none for ${behind} records`)
    }
    // The age is the median of all known snapshots, also of partitions that the node no longer leads. So it only says something about
    // partitions that are more than half of them: at least one of these has a snapshot of this age or older.
    const areMost = (replicas: readonly ReplicaView[]): boolean => 2 * replicas.length > known.length
    if (ageSeconds === null || !areMost(led))
      return notApplicable('the node does not report the age of these snapshots')
    if (ageSeconds < tolerated.intervals * interval.seconds + tolerated.seconds) return
    if (idleRecords === null) {
      return notApplicable(
        'the snapshots are old, but the partitions may be idle, which cannot be determined with `worker.snapshots.num-retained`',
      )
    }
    if (!areMost(due))
      return notApplicable(
        'the snapshots are old, but may belong to partitions that do not need new ones yet',
      )
    overdue(
      `takes a snapshot every ${interval.text}, but has taken none for ${periodText(1_000 * ageSeconds)}`,
    )
  },
})

const recordsBehind = ({ lastAppliedLsn, archivedLsn }: ReplicaView): number =>
  Number(lastAppliedLsn) - Number(archivedLsn)

/** A new leader starts counting again, and at most four snapshots are taken at a time. */
const tolerated = { intervals: 3, seconds: 300 }
