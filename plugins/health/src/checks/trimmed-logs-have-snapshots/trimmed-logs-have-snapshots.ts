import {
  defineCheck,
  errorRecord,
  facts,
  freshness,
  nodeKey,
  type ReplicaOnNode,
  replicasIn,
  restatectl,
} from '@restate-preflight/core'
import { findSnapshotsAhead, newestView } from '@restate-preflight/core/helpers'
import type { NodesConfiguration, NodeSettings } from '@restate-preflight/core/model'
import { mayHaveForgottenPartitionSnapshots } from '../../forgotten-partition-snapshots.ts'
import { findPartitionSnapshotSchedule } from '../../partition-snapshot-schedule.ts'

export const trimmedLogsHaveSnapshots = defineCheck({
  id: 'health/trimmed-logs-have-snapshots',
  should: 'every trimmed log has a snapshot from which a new replica can start',
  tags: ['partitions', 'logs', 'snapshots'],
  severity: 'high',
  per: 'partition',
  facts: {
    trimPoint: facts.trimPoint,
    configuration: facts.nodesConfiguration,
    views: facts.clusterState,
    settings: facts.settings,
  },
  absence: { handled: ['settings', 'views'] },
  // A leader reports a new snapshot a few seconds after it was taken.
  settleMs: 10_000,
  required: false,
  options: freshness,
  messages: {
    'no-snapshot': {
      summary: 'No new replica of {partition|partition|partitions} {partition} can start',
      details: '{gap}.',
      impact:
        'The data of {partition|this partition|these partitions} {partition|exists|exist} only on {replicas}. {partition|It|They} cannot move to another node, and {partition|is|are} lost with the {replicas|disk|disks} of {replicas|this node|these nodes}.',
      fix: [
        'Do not remove or replace {replicas} before a snapshot exists.',
        {
          text: 'If there is no snapshot destination yet, set `destination` and `snapshot-interval` in the section `[worker.snapshots]` of the configuration, and restart the workers one at a time.',
          tasks: ['configure'],
        },
        { text: 'Then take a snapshot of each partition:', command: restatectl('snapshots', 'create') },
      ],
    },
    'snapshot-not-known': {
      summary:
        'The latest {partition|snapshot|snapshots} of {partition|partition|partitions} {partition} {partition|is|are} not known',
      details: '{gap}.',
      impact:
        'Restate trims a log only after a snapshot, so a worker that has stopped since has probably taken a later one.',
      fix: [
        {
          text: 'To be sure, take a snapshot of each partition:',
          command: restatectl('snapshots', 'create'),
        },
      ],
    },
  },
  run({ target, now, options, facts, available, nameOf, report, unknown, notApplicable }) {
    const trimPoint = BigInt(facts.trimPoint)
    const workers = facts.configuration.nodes.filter(({ roles }) => roles.includes('worker'))
    // A single worker does not need snapshots, and Restate trims its logs without them.
    if (trimPoint === 0n || workers.length < 2) return
    const partition = Number(target.id)
    const view = newestView(available('views'), options.maxAgeMs)
    if (view === undefined) return unknown('no admin node has a fresh view of the partitions')
    if (findSnapshotsAhead(view).has(partition))
      return notApplicable('its latest snapshot is ahead of its log: see health/snapshots-taken')
    const replicas = replicasIn(view, partition)
    const archived = replicas
      .map(({ replica }) => BigInt(replica.archivedLsn ?? 0))
      .reduce((latest, lsn) => (lsn > latest ? lsn : latest), 0n)
    if (archived >= trimPoint) return
    const settings = workers.flatMap(({ id }) => available('settings').get(nodeKey(id)) ?? [])
    const hasDestination = settings.some((own) => (own['worker.snapshots.destination'] ?? null) !== null)
    // Only leaders look for snapshots in the repository, and only if they take some on a schedule.
    const leader = replicas.find(({ replica }) => replica.effectiveMode === 'leader')
    if ((leader?.replica.archivedLsn ?? null) === null) {
      if (settings.length === 0) return unknown('no worker reports whether it has a snapshot destination')
      if (
        leader !== undefined &&
        willRead(leader, facts.configuration, available('settings').get(nodeKey(leader.node.id)))
      ) {
        const message = `${nameOf(leader.node.id)} has just started, and has not read the snapshot repository yet`
        return unknown(errorRecord('RP6009', { target: nodeKey(leader.node.id), message }))
      }
      if (hasDestination) {
        const message = 'its leader has not read the latest snapshot'
        return unknown(
          leader === undefined
            ? message
            : errorRecord('RP6004', { target: target.id, message, fix: toLearnOfSnapshots }),
        )
      }
    }
    // Usually, records are trimmed only once a snapshot contains them. After a failover, the leader may know an older one.
    const mayBeOutdated =
      archived > 0n &&
      hasDestination &&
      !settings.some((own) => own['worker.durability-mode'] === 'replica-set-only') &&
      mayHaveForgottenPartitionSnapshots(facts.configuration, view, now)
    const latest = mayBeOutdated ? 'the latest snapshot that its replicas know' : 'the latest snapshot'
    report(
      mayBeOutdated ? 'snapshot-not-known' : 'no-snapshot',
      {
        partition,
        gap: `Partition ${partition}: records up to LSN ${trimPoint} were trimmed, and ${archived === 0n ? 'there is no snapshot' : `${latest} ends at LSN ${archived}`}`,
        replicas: replicas.map(({ node }) => nodeKey(node.id)),
      },
      mayBeOutdated ? { severity: 'info' } : {},
    )
  },
})

const toLearnOfSnapshots =
  'Run `restatectl snapshots create`. Without a schedule for snapshots, a leader only knows the snapshots that it has taken itself.'

/** A worker with a schedule reads its latest snapshots for the first time 30 to 60 s after it has started. */
const willRead = (
  { node }: ReplicaOnNode,
  configuration: NodesConfiguration,
  settings: NodeSettings = {},
): boolean =>
  node.uptimeSeconds < 75 && findPartitionSnapshotSchedule(nodeKey(node.id), settings, configuration) !== null
