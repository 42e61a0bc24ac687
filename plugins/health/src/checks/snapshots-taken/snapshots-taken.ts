import {
  clusterSubject,
  defineCheck,
  facts,
  freshness,
  preflight,
  replicasIn,
  restatectl,
} from '@restate-preflight/core'
import { findSnapshotsAhead, versionsWith } from '@restate-preflight/core/helpers'
import type { ClusterStateView, ReplicaView } from '@restate-preflight/core/model'
import { partitionsOfWorkerNode } from '../../led-partitions.ts'
import { answeredValue } from '../../silence.ts'
import { mayHaveForgottenPartitionSnapshots } from '../../forgotten-partition-snapshots.ts'
import { findPartitionSnapshotSchedule } from '../../partition-snapshot-schedule.ts'

export const snapshotsTaken = defineCheck({
  id: 'health/snapshots-taken',
  should: 'workers with a snapshot destination take snapshots of the partitions that they lead',
  tags: ['partitions', 'settings', 'snapshots'],
  per: 'node',
  facts: {
    ident: facts.ident,
    settings: facts.settings,
    views: facts.clusterState,
    configuration: facts.nodesConfiguration,
    table: facts.partitionTable,
    logs: facts.logs,
    tails: facts.logletTails,
  },
  // Older versions do not report their settings.
  applies: { restate: versionsWith('settings-table') },
  absence: { reported: ['ident'], handled: ['views'], spared: ['table', 'logs', 'tails'] },
  // A new leader needs a few seconds to read its latest snapshot.
  settleMs: 10_000,
  required: false,
  options: freshness,
  messages: {
    'no-destination': {
      summary: '{node} {node|has|have} no snapshot destination',
      details: 'With several workers, Restate trims logs only after a snapshot.',
      impact:
        'Disks fill up over time. A replica on a new node has to replay the whole log before it can take over.',
      fix: [
        {
          text: 'Set `destination` and `snapshot-interval` in the section `[worker.snapshots]` of the configuration, and restart the workers one at a time.',
          tasks: ['configure'],
        },
      ],
    },
    'not-scheduled': {
      summary: '{node} {node|has|have} a snapshot destination, but no schedule for snapshots',
      details:
        '`snapshot-interval` is not set or is zero, and no snapshot of {partitions|partition|partitions} {partitions} is known.',
      impact:
        'Unless you take snapshots yourself, logs are never trimmed, so disks fill up. A replica on a new node has to replay the whole log before it can take over.',
      fix: [
        {
          text: 'Set `snapshot-interval` in the section `[worker.snapshots]` of the configuration, for example to "1h", and restart the workers one at a time.',
          tasks: ['configure'],
        },
        { text: 'To take the first snapshots now:', command: restatectl('snapshots', 'create') },
      ],
    },
    'ahead-of-log': {
      summary:
        'The latest {partitions|snapshot|snapshots} of {partitions|partition|partitions} {partitions} {partitions|is|are} ahead of the log',
      details: '{gaps}.',
      impact:
        'The volumes were restored without the repository, or a copy of the cluster uses it too. Restate discards new snapshots, and a replica that starts from the repository breaks.',
      fix: [
        {
          text: 'Freeze the placement. Otherwise, each restart moves replicas to workers that still read the old snapshots:',
          command: restatectl('partitions', 'placement', 'freeze', '--reason', 'restore', '{all}'),
        },
        {
          text: 'Set `destination` in the section `[worker.snapshots]` of the configuration to an empty prefix, and restart the workers one at a time.',
          tasks: ['configure'],
        },
        { text: 'Then take new snapshots:', command: restatectl('snapshots', 'create') },
        {
          text: 'Then get the command that ends the freeze:',
          command: preflight('check', 'consistency/nothing-frozen', '-v'),
        },
      ],
    },
    'repository-unreadable': {
      summary: '{node} cannot read the snapshot repository',
      details:
        '{node} {node|leads|lead} {partitions|partition|partitions} {partitions}, but {node|does|do} not know the latest {partitions|snapshot|snapshots}.',
      impact:
        'No snapshots are taken, and no replica can start from one. If a log was trimmed, its partition cannot move to another node.',
      fix: [
        {
          text: 'To see the reason, try to take a snapshot:',
          command: restatectl('snapshots', 'create'),
        },
        {
          text: 'Correct the address or the credentials in the section `[worker.snapshots]` of the configuration of {node}, and restart {node|it|them one at a time}.',
          tasks: ['configure'],
        },
      ],
    },
  },
  run(context) {
    const { target, facts, look, available, report, notApplicable } = context
    const node = target.id
    const { roles } = answeredValue(look('ident'), node, context)
    if (!roles.includes('worker')) return notApplicable('the node does not have the worker role')
    const { settings } = facts
    if ((settings['worker.snapshots.destination'] ?? null) === null) {
      const workers = facts.configuration.nodes.filter(({ roles: each }) => each.includes('worker'))
      // With `replica-set-only`, logs are trimmed without snapshots: see health/trimmed-logs-have-snapshots.
      if (workers.length > 1 && settings['worker.durability-mode'] !== 'replica-set-only')
        report('no-destination', { node }, { severity: 'info' })
      return
    }
    const { view, led, uptimeSeconds } = partitionsOfWorkerNode(context)
    const aheadIds = findSnapshotsAhead(view, {
      table: available('table').get(clusterSubject),
      logs: available('logs').get(clusterSubject),
      tails: available('tails').get(clusterSubject),
    })
    const ahead = led.filter(({ partitionId }) => aheadIds.has(partitionId))
    if (ahead.length > 0) {
      const gaps = ahead.map(
        (one) =>
          `Partition ${one.partitionId}: the snapshot ends at LSN ${one.archivedLsn}, and the log at LSN ${one.lastAppliedLsn}`,
      )
      const ids = view.nodes.flatMap((one) => (one.state === 'alive' ? idsOf(one.partitions) : []))
      report('ahead-of-log', { partitions: idsOf(ahead), gaps, all: `0-${Math.max(...ids.map(Number))}` })
    }
    if (findPartitionSnapshotSchedule(node, settings, facts.configuration) === null) {
      const partitions = led.filter(({ partitionId }) => !hasPartitionSnapshot(view, partitionId))
      if (partitions.length === 0) return
      // A job may take snapshots with restatectl. Without a schedule, a leader does not look for those from before its start.
      const mayExist = mayHaveForgottenPartitionSnapshots(facts.configuration, view, context.now)
      return report(
        'not-scheduled',
        { node, partitions: idsOf(partitions) },
        mayExist ? { severity: 'info' } : {},
      )
    }
    const unread = led.filter(({ archivedLsn }) => archivedLsn === null)
    if (unread.length > 0 && uptimeSeconds >= startSeconds)
      report('repository-unreadable', { node, partitions: idsOf(unread) }, { severity: 'high' })
  },
})

/** A worker reads its latest snapshots for the first time 30 to 60 s after it has started. */
const startSeconds = 180

const idsOf = (replicas: readonly ReplicaView[]): readonly string[] =>
  replicas.map(({ partitionId }) => String(partitionId))

/** Whether any replica knows a snapshot of the partition. With LSN 0, the leader has looked and found none. */
const hasPartitionSnapshot = (view: ClusterStateView, partition: number): boolean =>
  replicasIn(view, partition).some(({ replica }) => BigInt(replica.archivedLsn ?? 0) > 0n)
