import {
  clusterSubject,
  defineCheck,
  facts,
  freshViews,
  freshness,
  nodeKey,
  restatectl,
} from '@restate-preflight/core'
import { epochKey, formatNodeId } from '@restate-preflight/core/model'
import { findEpochWitness, stepsToRebuildEpoch } from '../../lost-epoch.ts'
import { keepOwnViews } from '../../registered.ts'
import { keepRunning, patchEpoch } from '../../repairs.ts'
import { epochOf, listSeenReplicas } from '../../seen-replicas.ts'

const noLeader = 'no admin node reports a leader: see health/partition-led'

export const leaderMatchesEpoch = defineCheck({
  id: 'consistency/leader-matches-epoch',
  should: 'the leader of every partition is the one that the metadata store names',
  tags: ['partitions'],
  per: 'partition',
  facts: { views: facts.clusterState, epoch: facts.epoch, table: facts.partitionTable },
  absence: { handled: ['views'], spared: ['table'] },
  settleMs: 6_000,
  transitional: true,
  options: freshness,
  messages: {
    'other-leader': {
      summary:
        '{node} {node|leads|lead} {partition|partition|partitions} {partition}, but the metadata store names {stored}',
      details:
        '{admin} {admin|sees|see} {node} lead in epoch {epoch}. {key} {key|names|name} {stored} in epoch {storedEpoch}.',
      impact:
        'Two processes may consider themselves the leader. The log accepts writes from only one of them.',
      fix: [
        { text: 'Check which node leads:', command: restatectl('partitions', 'list') },
        {
          text: 'Compare it with leader_metadata in the metadata store:',
          command: restatectl('metadata', 'get', '--key', '{key}'),
        },
        { text: 'If this lasts, restart {node}.', tasks: ['restart'], on: '{node}' },
      ],
    },
    'epoch-unknown-to-store': {
      keepNodesRunning: true,
      summary: 'The metadata store has lost the leader epoch of {partition|partition|partitions} {partition}',
      details:
        '{admin} {admin|sees|see} {node} lead in epoch {epoch}. {key} {key|has|have} epoch {storedEpoch}.',
      impact:
        'The next leader may use the same epoch again. A leader stores its epoch before it starts to lead, so the metadata store has lost changes.',
      fix: [
        keepRunning,
        {
          text: 'Find out who wrote {key}, or whether the metadata store was restored from a backup. To show the stored epoch:',
          command: restatectl('metadata', 'get', '--key', '{key}'),
        },
      ],
    },
    'claim-not-taken-up': {
      summary: '{stored} should lead {partition|partition|partitions} {partition}, but {stored|does|do} not',
      details:
        '{key} {key|names|name} {stored} in epoch {storedEpoch}. {admin} still {admin|sees|see} {node} lead in epoch {epoch}.',
      impact: 'The old leader can no longer write once the new epoch is in the log, so calls may wait.',
      fix: [
        {
          text: 'Check the {stored|log|logs} of {stored} for the reason.',
          tasks: ['read-log'],
          on: '{stored}',
        },
        { text: 'To show what each replica does:', command: restatectl('partitions', 'list') },
      ],
    },
  },
  unchanged: ['node', 'epoch'],
  run({ target, nodes, options, facts, available, report, unknown, notApplicable }) {
    const stored = facts.epoch
    if (stored === null) return notApplicable('the key does not exist: see consistency/partition-has-epoch')
    const views = freshViews(keepOwnViews(nodes, available('views')), options.maxAgeMs)
    const replicas = listSeenReplicas(views, Number(target.id))
    const witness = findEpochWitness(replicas)
    if (views.size === 0) return unknown('no admin node has a fresh view of the partitions')
    if (witness === undefined)
      return notApplicable(stored.leader === null ? 'it has no leader yet' : noLeader)
    const isLeading = witness.replica.effectiveMode === 'leader'
    const leader = isLeading ? witness.node : (witness.replica.lastObservedLeaderNode ?? witness.node)
    const [epoch, storedEpoch] = [epochOf(witness), BigInt(stored.epoch)]
    const data = {
      partition: target.id,
      key: epochKey(Number(target.id)),
      node: formatNodeId(leader),
      epoch: String(epoch),
      stored: stored.leader === null ? 'none' : formatNodeId(stored.leader.nodeId),
      storedEpoch: stored.epoch,
      admin: witness.admin,
    }
    const targets = [target, { kind: 'node', id: nodeKey(leader.id) }] as const
    if (epoch > storedEpoch) {
      const repair = patchEpoch(
        `Store the epoch of the running leader of partition ${target.id}.`,
        { partition: Number(target.id), epoch, version: stored.version },
        [
          { op: 'add', path: '/epoch', value: BigInt(data.epoch) },
          { op: 'add', path: '/leader_metadata/node_id', value: [leader.id, leader.generation] },
        ],
      )
      // Restate has created a deleted key again, with replicas of its own choice.
      const table = available('table').get(clusterSubject)
      const fix =
        stored.leader === null ? stepsToRebuildEpoch(replicas, table, stored.version) : [keepRunning, repair]
      // A restore takes back all keys, and its repair starts with those that nodes cache.
      const follows = [{ check: 'consistency/cache-not-ahead', target: targets[1] }]
      return report('epoch-unknown-to-store', data, { targets, severity: 'high', follows, fix })
    }
    if (!isLeading) return notApplicable(noLeader)
    if (epoch === storedEpoch && data.node !== data.stored) report('other-leader', data, { targets })
    // A leader stores its epoch before it starts to lead, so the store may be one epoch ahead.
    else if (storedEpoch - epoch > 1n) report('claim-not-taken-up', data, { targets })
  },
})
