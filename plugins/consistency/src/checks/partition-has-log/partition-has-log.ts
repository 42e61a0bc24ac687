import {
  defineCheck,
  derived,
  facts,
  logWithId,
  type Cause,
  restatectl,
  type Target,
} from '@restate-preflight/core'
import { canCreateLogs } from '@restate-preflight/core/helpers'
import type { PartitionTable } from '@restate-preflight/core/model'
import { isNotLocated, storeIsBehind, wasEdited } from '../../causes.ts'
import { unlocatedServers } from '../../locations.ts'
import { keepOwnViews } from '../../registered.ts'
import { listSeenReplicas } from '../../seen-replicas.ts'
import { logsCannotBeReplicated, logShortfall } from '../../shortfall.ts'
import { correctByHand, keepRunning } from '../../repairs.ts'

const correctLogId = [
  keepRunning,
  'Stop writing to the affected partitions.',
  {
    text: 'Check the log_id of each partition. A partition without a log_id uses the log with its own ID:',
    command: restatectl('metadata', 'get', '--key', 'partition_table'),
  },
  correctByHand('consistency/partition-has-log'),
] as const

const logIsLost = (id: string): readonly Cause[] => [
  storeIsBehind('bifrost_config'),
  wasEdited('bifrost_config'),
  { check: 'consistency/chain-covers-records', target: { kind: 'log', id } },
]

export const partitionHasLog = defineCheck({
  id: 'consistency/partition-has-log',
  should: 'every partition has its own log',
  tags: ['partitions', 'logs'],
  severity: 'critical',
  per: 'partition',
  facts: {
    table: facts.partitionTable,
    logs: facts.logs,
    configuration: facts.nodesConfiguration,
    views: facts.clusterState,
  },
  absence: { spared: ['views'] },
  settleMs: 6_000,
  transitional: true,
  messages: {
    'log-missing': {
      summary: '{partition|Partition|Partitions} {partition} {partition|has|have} no log',
      details: '{log|Log|Logs} {log} {log|does|do} not exist.',
      impact: 'A partition without a log does no work, because it writes everything to its log first.',
      fix: [
        {
          text: 'Right after provisioning, wait 30 s. If this lasts, check how many log servers are alive:',
          command: restatectl('nodes', 'list', '--extra'),
        },
        {
          text: 'If there are fewer than the log replication needs, start more of them. To show the replication:',
          command: restatectl('config', 'get'),
        },
        { text: 'To show the existing logs:', command: restatectl('logs', 'list') },
      ],
    },
    'log-lost': {
      keepNodesRunning: true,
      summary: 'The metadata store has lost the {partition|log of partition|logs of partitions} {partition}',
      details:
        '{log|Log|Logs} {log} {log|does|do} not exist, but running replicas have applied {log|its|their} records.',
      impact: 'Restate creates an empty log instead, and the replicas then stop permanently.',
      fix: [keepRunning, 'Find out who wrote bifrost_config, and ask the Restate team for help.'],
    },
    'log-changed': {
      keepNodesRunning: true,
      summary: '{partition|Partition|Partitions} {partition} {partition|was|were} assigned to another log',
      details: 'The partition table names {log|log|logs} {log}, which {log|does|do} not exist.',
      impact: 'A node that restarts uses an empty log, and can lose state.',
      fix: correctLogId,
    },
    'log-shared': {
      keepNodesRunning: true,
      summary: 'Partitions {sharing} share {log|log|logs} {log}',
      details: 'Partitions {sharing} write to log {log}.',
      impact: 'A node that restarts reads the log of another partition, and can lose state.',
      fix: correctLogId,
    },
  },
  run({ target, nodes, facts, available, lifecycle, report }) {
    const { byId, byLog } = assignments(facts.table)
    const { logs, configuration } = facts
    const causes = (): readonly Cause[] => {
      if (logShortfall(logs, configuration) !== null) return [logsCannotBeReplicated]
      const unlocated = unlocatedServers(logs, configuration)
      const cause = canCreateLogs(logs, configuration, lifecycle)
        ? 'health/partition-led'
        : 'consistency/partition-has-epoch'
      return unlocated.length === 0 ? [{ check: cause, target }] : unlocated.map(isNotLocated)
    }
    const hasRecords = (): boolean =>
      listSeenReplicas(keepOwnViews(nodes, available('views')), Number(target.id)).some(
        ({ replica }) => BigInt(replica.lastAppliedLsn ?? 0) > 0n,
      )
    for (const log of new Set(byId.get(target.id)?.map(({ logId }) => logId))) {
      if (logWithId(logs, String(log)) === undefined) {
        const data = { partition: target.id, log }
        // Restate gives each partition the log with its own ID.
        if (String(log) !== target.id) report('log-changed', data)
        else if (!hasRecords()) report('log-missing', data, { follows: causes() })
        else report('log-lost', data, { follows: logIsLost(target.id) })
      }
      const sharing = [...new Set(byLog.get(log)?.map(({ id }) => id))]
      if (sharing.length < 2) continue
      const targets: readonly Target[] = [target, { kind: 'log', id: String(log) }]
      report('log-shared', { log, sharing: sharing.map(String) }, { targets })
    }
  },
})

/** The entries of the table by partition and by log. In a damaged table, an ID can occur twice. */
const assignments = derived(({ partitions }: PartitionTable) => ({
  byId: Map.groupBy(partitions, ({ id }) => String(id)),
  byLog: Map.groupBy(partitions, ({ logId }) => logId),
}))
