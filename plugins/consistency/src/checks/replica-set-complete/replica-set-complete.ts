import { counted, defineCheck, facts, nodeKey, preflight, restatectl } from '@restate-preflight/core'
import { freezeReason, epochKey, formatReplication, locationScopes } from '@restate-preflight/core/model'
import { isSilentNode, nodeIsDown } from '../../causes.ts'
import { placesOf } from '../../locations.ts'
import { placementOf } from '../../placement.ts'
import { copiesOf, partitionsCannotBeReplicated, partitionShortfall } from '../../shortfall.ts'

export const replicaSetComplete = defineCheck({
  id: 'consistency/replica-set-complete',
  should: 'every replica set covers as many nodes, zones and regions as its replication needs',
  tags: ['partitions'],
  per: 'partition',
  facts: { epoch: facts.epoch, configuration: facts.nodesConfiguration },
  settleMs: 30_000,
  transitional: true,
  unchanged: ['placement'],
  messages: {
    'too-few-replicas': {
      summary: '{partition|Partition|Partitions} {partition} {partition|has|have} too few replicas',
      details:
        'The replicas of {partition|partition|partitions} {partition} are on {replicas}, which is {has}. The replication {replication} needs {needs}.',
      impact: '{partition|The partition tolerates|The partitions tolerate} fewer failures than configured.',
      fix: [
        {
          text: 'Start or add nodes with the worker role. Restate then adds the replicas by itself. To show the nodes:',
          command: restatectl('nodes', 'list'),
        },
        {
          text: 'If it does not, check whether the placement is frozen:',
          command: preflight('check', 'consistency/nothing-frozen'),
        },
      ],
    },
    'no-replicas': {
      summary: '{partition|Partition|Partitions} {partition} {partition|has|have} no replicas',
      details:
        'The replica set of {key} is empty ({placement}). Placement is {frozen}. The replication {replication} needs {needs}.',
      impact:
        '{partition|The partition is|The partitions are} stopped, so calls to {partition|its|their} keys wait.',
      fix: [
        {
          text: 'If this is not intended, unfreeze the placement:',
          command: restatectl('partitions', 'placement', 'unfreeze', '{partition}'),
        },
      ],
    },
  },
  run({ target, lifecycle, facts, report, notApplicable }) {
    const { epoch } = facts
    if (epoch === null || epoch.current.version === 0) return notApplicable('it has no stored replica set')
    const { replication, replicaSet } = epoch.current
    if (replication === null) return notApplicable('it has a replica on every node')
    const { nodes } = facts.configuration
    const copies = copiesOf(replication)
    const replicas = [...new Set(replicaSet)]
    const data = {
      partition: target.id,
      replication: formatReplication(replication),
      placement: placementOf(epoch),
    }
    if (replicas.length === 0) {
      const reason = freezeReason(epoch.placementPolicy)
      return report(
        'no-replicas',
        {
          ...data,
          key: epochKey(Number(target.id)),
          needs: counted(copies, 'node'),
          frozen: reason === null ? 'not frozen' : `frozen with the reason: ${reason}`,
        },
        { severity: 'critical' },
      )
    }
    const placed = nodes.filter(({ id }) => replicas.includes(id))
    const missed = locationScopes
      .map((scope) => ({
        scope,
        needs: scope === 'node' ? copies : (replication[scope] ?? 0),
        has: scope === 'node' ? replicas.length : placesOf(placed, scope).size,
      }))
      .find(({ needs, has }) => has < needs)
    if (missed === undefined) return
    const { scope, needs, has } = missed
    const silent = nodes
      .filter(({ roles }) => roles.includes('worker'))
      .map(({ id }) => nodeKey(id))
      .filter((node) => isSilentNode(lifecycle, node))
    // Whether a silent node would add a zone is not known, because Restate chooses the replicas.
    const down = scope === 'node' && has + silent.length >= needs ? silent.map(nodeIsDown) : []
    const follows =
      partitionShortfall({ replication }, facts.configuration) === null
        ? down
        : [partitionsCannotBeReplicated]
    report(
      'too-few-replicas',
      {
        ...data,
        needs: counted(needs, scope),
        has: counted(has, scope),
        replicas: replicas.map(nodeKey),
      },
      { magnitude: needs - has, follows },
    )
  },
})
