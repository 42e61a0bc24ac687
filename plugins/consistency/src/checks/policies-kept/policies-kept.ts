import { defineCheck, facts, preflight, restatectl } from '@restate-preflight/core'
import { freezeReason, epochKey } from '@restate-preflight/core/model'
import { describeServers, nodeTargets, nodesWithout } from '../../older-servers.ts'
import { describePolicy } from '../../policies.ts'
import { isOtherCluster } from '../../other-cluster.ts'

export const policiesKept = defineCheck({
  id: 'consistency/policies-kept',
  should:
    'no older server has dropped the leadership or placement policy of a partition since the earlier snapshot',
  tags: ['partitions', 'versions'],
  per: 'partition',
  phase: 'compared',
  facts: { earlier: facts.earlierSnapshot, epoch: facts.epoch, configuration: facts.nodesConfiguration },
  absence: { handled: ['earlier'] },
  messages: {
    'freeze-lost': {
      summary: 'The {kind} of {partition|partition|partitions} {partition} {kind|is|are} no longer frozen',
      details:
        '{key} version {version} has {after}. At {earlierAt}, it had {before}. Registered servers that drop policies: {servers}.',
      impact: 'Restate elects leaders or moves replicas again, although this was frozen on purpose.',
      fix: [
        {
          text: 'If no operator has unfrozen {partition|it|them}, one of the listed servers deleted the policy when it became the leader. Upgrade or stop these servers. To show their versions:',
          tasks: ['stop'],
          command: preflight('status', '-v'),
        },
        {
          text: 'Then freeze the {kind} of {partition|partition|partitions} {partition} again. For <REASON>, use a word or a text in quotes:',
          command: restatectl('partitions', '{kind}', 'freeze', '--reason', '<REASON>', '{partition}'),
        },
      ],
    },
    'policy-lost': {
      summary:
        '{partition|Partition|Partitions} {partition} {partition|has|have} lost {partition|its|their} {kind} policy',
      details:
        '{key} version {version} has {after}. At {earlierAt}, it had {before}. Registered servers that drop policies: {servers}.',
      impact: 'Any node with a replica can lead {partition|this partition|these partitions} again.',
      fix: [
        {
          text: 'If no operator has removed it, one of the listed servers deleted the policy when it became the leader. Upgrade or stop these servers. To show their versions:',
          tasks: ['stop'],
          command: preflight('status', '-v'),
        },
        {
          text: 'Then set the policy again. For <NODE>, use the node in the earlier policy:',
          command: restatectl('partitions', 'leadership', 'pin', '--node', '<NODE>', '{partition}'),
        },
      ],
    },
  },
  unchanged: ['kind'],
  run({ target, look, facts, nameOf, report, notApplicable }) {
    const given = look('earlier')
    if (given.status === 'unavailable') return notApplicable('there is no earlier snapshot')
    const { metadata, takenAt: earlierAt } = given.value
    const before = metadata?.policies[target.id]
    if (before === undefined) return notApplicable('the earlier snapshot does not have its policies')
    const { configuration } = facts
    if (isOtherCluster(given.value, configuration.clusterFingerprint))
      return notApplicable('the earlier snapshot is of another cluster')
    const { epoch } = facts
    if (epoch === null) return notApplicable('its epoch metadata does not exist')
    const key = epochKey(Number(target.id))
    const policies = [
      ['leadership', before.leadership, epoch.leadershipPolicy, 'leadership-policy'],
      ['placement', before.placement, epoch.placementPolicy, 'placement-policy'],
    ] as const
    for (const [kind, earlier, current, ability] of policies) {
      const older = nodesWithout(configuration, ability)
      // If every server knows the policy, an operator has removed it.
      if (older.length === 0) continue
      const data = {
        partition: target.id,
        kind,
        key,
        before: describePolicy(earlier),
        after: describePolicy(current),
        version: epoch.version,
        servers: describeServers(older, nameOf),
        earlierAt,
      }
      const targets = [target, { kind: 'metadata-key' as const, id: key }, ...nodeTargets(older)]
      if (freezeReason(earlier) !== null && freezeReason(current) === null) {
        report('freeze-lost', data, { key: kind, targets, severity: 'critical' })
      } else if (earlier !== null && current === null) report('policy-lost', data, { key: kind, targets })
    }
  },
})
