import {
  clusterSubject,
  defineCheck,
  facts,
  preflight,
  restatectl,
  type Target,
} from '@restate-preflight/core'
import { epochKey } from '@restate-preflight/core/model'
import { storeIsBehind } from '../../causes.ts'
import { findEpochWitness, stepsToRebuildEpoch } from '../../lost-epoch.ts'
import { keepOwnViews } from '../../registered.ts'
import { keepRunning } from '../../repairs.ts'
import { listSeenReplicas } from '../../seen-replicas.ts'
import { partitionsCannotBeReplicated } from '../../shortfall.ts'

export const partitionHasEpoch = defineCheck({
  id: 'consistency/partition-has-epoch',
  should: 'every partition has its epoch metadata with a valid replica set',
  tags: ['partitions'],
  severity: 'critical',
  per: 'partition',
  facts: { epoch: facts.epoch, views: facts.clusterState, table: facts.partitionTable },
  absence: { spared: ['views', 'table'] },
  settleMs: 30_000,
  transitional: true,
  messages: {
    'epoch-missing': {
      summary: '{partition|Partition|Partitions} {partition} {partition|was|were} never placed on a node',
      details: '{key} {key|does|do} not exist.',
      impact:
        'No node runs {partition|this partition|these partitions}, so calls to {partition|its|their} keys wait forever.',
      fix: [
        {
          text: 'Right after provisioning, wait 30 s. If this lasts, check how many nodes with the worker role are alive:',
          command: restatectl('nodes', 'list', '--extra'),
        },
        {
          text: 'If there are fewer than the partition replication needs, start more of them. To show the replication:',
          command: restatectl('config', 'get'),
        },
        {
          text: 'If there are enough, check that placement is not frozen:',
          command: restatectl('partitions', 'placement', 'show'),
        },
      ],
    },
    'epoch-lost': {
      keepNodesRunning: true,
      summary: 'The metadata store has lost {key}',
      details:
        '{key} {key|does|do} not exist, but the running replicas of {partition|partition|partitions} {partition} have had a leader.',
      impact:
        'The current leaders keep working, but no other node can take over. After a restart, Restate counts the epochs from the start again, and servers can exit.',
      fix: [keepRunning, 'Write {key} back with the commands that the finding prints.'],
    },
    'replica-set-invalid': {
      summary: '{partition|Partition|Partitions} {partition} {partition|has|have} lost the list of replicas',
      details: '{key} {key|has|have} replica set version 0, because an older server has overwritten it.',
      impact: 'Restate chooses new replicas. They may be on nodes without the data of the partition.',
      fix: [
        {
          text: 'Finish the upgrade, so that no node runs an older version. To show the versions:',
          tasks: ['stop'],
          command: preflight('status', '-v'),
        },
        {
          text: 'After 30 s, check whether the {partition|partition has|partitions have} replicas again:',
          command: restatectl('partitions', 'list'),
        },
        'If not, keep the disks of all workers, and ask the Restate team for help.',
      ],
    },
  },
  run({ target, nodes, facts, available, report }) {
    const { epoch } = facts
    const key = epochKey(Number(target.id))
    const targets: readonly Target[] = [target, { kind: 'metadata-key', id: key }]
    const data = { partition: target.id, key }
    if (epoch !== null) {
      if (epoch.current.version === 0) report('replica-set-invalid', data, { targets })
      return
    }
    const replicas = listSeenReplicas(keepOwnViews(nodes, available('views')), Number(target.id))
    // Restate places no partition while it cannot place all its replicas.
    if (findEpochWitness(replicas) === undefined)
      return report('epoch-missing', data, { targets, follows: [partitionsCannotBeReplicated] })
    const fix = stepsToRebuildEpoch(replicas, available('table').get(clusterSubject), 0)
    // restatectl needs nodes_config to write any other key.
    const follows = [storeIsBehind('nodes_config')]
    report('epoch-lost', data, { targets, follows, fix })
  },
})
