import {
  defineCheck,
  facts,
  freshness,
  freshViews,
  leadersOf,
  nodeKey,
  replicasIn,
  type ReplicaOnNode,
  isSilence,
  restatectl,
} from '@restate-preflight/core'
import { canCreateLogs, errorCodes } from '@restate-preflight/core/helpers'
import { epochKey, freezeReason, type ClusterStateView } from '@restate-preflight/core/model'
import { hasNoPlace, hasNoReplicas, logIsMissing, nodeIsDown, partitionsAreBlocked } from '../../causes.ts'
import { claimsOf, newestClaimants } from './claims.ts'
import { causesOfLoss } from './causes-of-loss.ts'
import { stepsToStart } from './start-steps.ts'

export const partitionLed = defineCheck({
  id: 'health/partition-led',
  should: 'every partition has exactly one leader',
  tags: ['partitions', 'gate'],
  severity: 'critical',
  per: 'partition',
  facts: {
    views: facts.clusterState,
    epoch: facts.epoch,
    reads: facts.linearizableRead,
    idents: facts.ident,
    settings: facts.settings,
    logs: facts.logs,
    configuration: facts.nodesConfiguration,
  },
  absence: {
    judged: ['idents'],
    spared: ['epoch', 'idents', 'settings', 'logs', 'configuration'],
    handled: ['reads', 'views'],
  },
  settleMs: 6_000,
  transitional: true,
  isOneProblem: true,
  options: freshness,
  explainsOutages: ['no-leader', 'leader-silent', 'starting', 'no-answer'],
  messages: {
    'no-leader': {
      summary: '{partition|Partition|Partitions} {partition} {partition|has|have} no leader',
      details: 'No node leads in the current epoch. Replicas: {replicas}.',
      impact: 'Calls to keys of {partition|this partition|these partitions} wait.',
      fix: [
        'If a node with a replica is down, start it. Restate elects a leader within about 5 s once a replica, its log and the metadata store work.',
        {
          text: 'If all of these nodes run, check what each replica does:',
          command: restatectl('partitions', 'list'),
        },
      ],
    },
    'no-replica-starts': {
      summary:
        '{partition|Partition|Partitions} {partition} {partition|has|have} no leader, because no replica starts',
      details: 'Still starting: the {replicas|replica|replicas} on {replicas}.',
      impact: 'Calls to keys of {partition|this partition|these partitions} wait.',
      fix: stepsToStart([undefined]),
    },
    'leader-silent': {
      summary:
        '{partition|Partition|Partitions} {partition} {partition|is|are} stalled: {node} {partition|leads it|leads them} and does not answer',
      details: '{node} {node|does|do} not answer, and no other node has taken over yet.',
      impact:
        'Calls to keys of {partition|this partition|these partitions} wait until another node takes over, usually within 15 s.',
      fix: [{ text: 'Restart restate-server on {node}.', tasks: ['start', 'restart'], on: '{node}' }],
    },
    'election-frozen': {
      summary:
        '{partition|Partition|Partitions} {partition} {partition|has|have} no leader, and the leader election is frozen',
      details: 'Frozen with the reason: {reason}. Replicas: {replicas}.',
      impact:
        'Calls to keys of {partition|this partition|these partitions} wait, and no other node takes over until the election is unfrozen.',
      fix: [
        {
          text: 'Find out who froze the election and why:',
          command: restatectl('partitions', 'leadership', 'show'),
        },
        {
          text: 'Then unfreeze the leader election:',
          command: restatectl('partitions', 'leadership', 'unfreeze', '{partition}'),
        },
      ],
    },
    'two-leaders': {
      summary: '{partition|Partition|Partitions} {partition} {partition|has|have} several leaders',
      details: '{leaders} claim to lead in the same epoch.',
      impact: 'Only one of them can write to the log. Requests that reach the other one fail or wait.',
      fix: [
        {
          text: 'If this lasts, restart the node that is not in leader_metadata. To show this field:',
          tasks: ['restart'],
          command: restatectl('metadata', 'get', '--key', '{key}'),
        },
      ],
    },
  },
  run({ target, nodes, options, lifecycle, look, available, report, unknown }) {
    const partition = Number(target.id)
    const fresh = freshViews(available('views'), options.maxAgeMs)
    const views = [...fresh.values()]
    const epoch = look('epoch')
    const stored = epoch.status === 'collected' ? epoch.value : null
    if (views.length === 0) return unknown('no admin node has a fresh view of the partitions')
    const claims = views.map((view) => claimsOf(view, partition))
    const rivals = claims.map(newestClaimants).find((claimants) => claimants.length > 1)
    if (rivals !== undefined)
      report('two-leaders', { partition, key: epochKey(partition), leaders: rivals.map(nodeKey) })
    const current = leadersOf(onlyOf(partition, fresh), new Map([[target.id, stored]]))?.get(partition)
    if (current === null) {
      const notAsked = nodes.flatMap(({ key }) => {
        const view = look('views', key)
        return view.status === 'unavailable' && view.error.code === errorCodes.nodeSkipped ? [view.error] : []
      })
      return unknown(
        notAsked[0] ??
          'only the node itself reports that it leads, but the metadata store names another node',
      )
    }
    const [leader] = claims.flat().toSorted((a, b) => Number(b.epoch - a.epoch))
    if (leader !== undefined && current !== undefined) {
      const node = nodeKey(leader.node)
      const ident = look('idents', node)
      if (ident.status === 'unavailable' && isSilence(ident.error))
        report('leader-silent', { partition, node }, { follows: [nodeIsDown(node)] })
      return
    }
    // While other nodes are down, replicas also wait for these.
    const allServe = [...lifecycle.nodes.values()].every(({ state }) => state === 'serving')
    const starting = views.map((view) => replicasIn(view, partition)).find(noneHasStarted)
    if (allServe && starting !== undefined) {
      const replicas = starting.map(({ node }) => nodeKey(node.id))
      const [logs, configuration, settings] = [look('logs'), look('configuration'), available('settings')]
      const lacksLogServers =
        logs.status === 'collected' &&
        configuration.status === 'collected' &&
        !canCreateLogs(logs.value, configuration.value, lifecycle)
      return report(
        'no-replica-starts',
        { partition, replicas },
        {
          fix: [
            ...(lifecycle.state === 'bootstrapping' ? ['Right after provisioning, wait 30 s.'] : []),
            ...stepsToStart(replicas.map((node) => settings.get(node))),
          ],
          follows: lacksLogServers ? [logIsMissing(partition)] : replicas.map(partitionsAreBlocked),
        },
      )
    }
    const replicas = stored === null ? ['unknown'] : stored.current.replicaSet.map(nodeKey)
    const reason = freezeReason(stored?.leadershipPolicy ?? null)
    if (reason !== null) return report('election-frozen', { partition, replicas, reason })
    const canElect = available('reads').size > 0
    const unplaced = (stored?.current.version ?? 0) === 0 ? hasNoPlace : hasNoReplicas
    const follows =
      epoch.status === 'collected' && (stored === null || replicas.length === 0)
        ? [unplaced(partition)]
        : causesOfLoss(partition, views, stored, lifecycle, canElect)
    report('no-leader', { partition, replicas }, { follows })
  },
})

/** The views, with only one partition. */
const onlyOf = (
  partition: number,
  views: ReadonlyMap<string, ClusterStateView>,
): ReadonlyMap<string, ClusterStateView> =>
  new Map(
    [...views].map(([admin, view]) => [
      admin,
      {
        ...view,
        nodes: replicasIn(view, partition).map(({ node, replica }) => ({ ...node, partitions: [replica] })),
      },
    ]),
  )

/** Whether all replicas are still starting. A replica that has opened its store knows the last record that it applied. */
const noneHasStarted = (replicas: readonly ReplicaOnNode[]): boolean =>
  replicas.length > 0 &&
  replicas.every(({ replica }) => replica.replayStatus === 'starting' && replica.lastAppliedLsn === null)
