import { defineCheck, facts, freshness, restatectl } from '@restate-preflight/core'
import { failedUploadsOf, hasAbility } from '@restate-preflight/core/helpers'
import { partitionsOfWorkerNode } from '../../led-partitions.ts'
import { answeredValue } from '../../silence.ts'
import { findPartitionSnapshotSchedule } from '../../partition-snapshot-schedule.ts'
import { findLag } from './lag.ts'

/** Separate from `snapshots-taken`, because the uploads and the age of snapshots are only in the metrics, which are large. */
export const snapshotsRecent = defineCheck({
  id: 'health/snapshots-recent',
  should: 'partition snapshots are uploaded, and are as recent as their schedule requires',
  tags: ['partitions', 'metrics', 'snapshots'],
  per: 'node',
  facts: {
    ident: facts.ident,
    configuration: facts.nodesConfiguration,
    reads: facts.memberReads,
    settings: facts.settings,
    views: facts.clusterState,
    metrics: facts.metrics,
  },
  absence: { reported: ['ident'], handled: ['views'], spared: ['reads'] },
  settleMs: 10_000,
  required: false,
  options: freshness,
  runsInServe: true,
  messages: {
    overdue: {
      warnsEarly: true,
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
    const { target, facts, look, available, nameOf, report, unknown, notApplicable } = context
    const node = target.id
    const { roles, nodeId } = answeredValue(look('ident'), node, context)
    if (!roles.includes('worker')) return notApplicable('the node does not have the worker role')
    const overdue = (lag: string): void => report('overdue', { node, lag: `${nameOf(node)} ${lag}` })
    const [reads = []] = available('reads').values()
    if (failedUploadsOf(reads, node) > 0) return overdue('keeps failing to upload its snapshots')

    // An upload that hangs is not counted, and only shows in the age.
    const unlessCounted = (reason: string): void => {
      if (reads.length < 2 || facts.metrics.uploads === undefined) notApplicable(reason)
    }
    const version = facts.configuration.nodes.find(({ id }) => id === nodeId?.id)?.binaryVersion ?? null
    if (!hasAbility(version, 'snapshot-age')) return unlessCounted('the node has uploaded no snapshot')
    const { settings } = facts
    if ((settings['worker.snapshots.destination'] ?? null) === null) return
    const schedule = findPartitionSnapshotSchedule(node, settings, facts.configuration)
    if (schedule === null)
      return notApplicable('it takes no snapshots on its own: see health/snapshots-taken')
    if (schedule === undefined) return unknown(`the snapshot interval of ${nameOf(node)} cannot be read`)
    const lag = findLag(
      schedule,
      partitionsOfWorkerNode(context).partitions,
      () => facts.metrics.snapshotAgeSeconds ?? null,
    )
    if (lag === 'unclear') unlessCounted('the age of the snapshots does not show whether one is overdue')
    else if (lag !== null) overdue(lag.text)
  },
})
