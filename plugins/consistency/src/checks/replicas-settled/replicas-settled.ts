import {
  type ActionDraft,
  defineCheck,
  facts,
  freshness,
  freshViews,
  nodeKey,
  preflight,
  restatectl,
} from '@restate-preflight/core'
import { findControllerPatience, formatDuration, isLeaving } from '@restate-preflight/core/helpers'
import { ifAllAreDown } from '../../causes.ts'
import { activeReplicas } from '../../seen-replicas.ts'

/** A new replica starts from the latest partition snapshot. */
const ifItLasts = (nodes: string): ActionDraft => ({
  text: `If this lasts, check that the snapshot repository answers, if there is one (\`worker.snapshots.destination\`), and check the logs of ${nodes}.`,
  tasks: ['read-log'],
  on: nodes,
})

export const replicasSettled = defineCheck({
  id: 'consistency/replicas-settled',
  should: 'the replicas of every partition are up to date and stay where they are',
  tags: ['partitions', 'maintenance'],
  onRequest: true,
  severity: 'high',
  per: 'partition',
  facts: {
    epoch: facts.epoch,
    configuration: facts.nodesConfiguration,
    views: facts.clusterState,
    settings: facts.settings,
  },
  absence: { handled: ['views'], spared: ['settings'] },
  transitional: true,
  options: freshness,
  messages: {
    moving: {
      summary: 'The replicas of {partition|partition|partitions} {partition} are moving',
      details:
        '{partition|Partition|Partitions} {partition} {partition|moves|move} from {current} to {next}.',
      impact:
        'Until the move ends, the old replicas are still needed. A node that stops may have the last one.',
      fix: [
        {
          text: 'Wait for the move to end:',
          command: preflight('wait', '--for', 'consistency/replicas-settled'),
        },
        ifItLasts('{next}'),
      ],
    },
    draining: {
      summary:
        '{partition|Partition|Partitions} {partition} still {partition|has|have} a replica on {nodes}, which {nodes|is|are} being drained',
      details: 'Replicas of {partition|partition|partitions} {partition}: {current}.',
      impact: 'Until the replica has moved, the node that is being drained is still needed.',
      fix: [
        {
          text: 'Wait until {nodes} {nodes|is|are} drained:',
          command: preflight('wait', '--for', 'consistency/replicas-settled'),
        },
        {
          text: 'To keep {nodes|it|them} instead:',
          command: restatectl('nodes', 'set-worker-state', '--node', '{nodes}', '--worker-state', 'active'),
        },
      ],
    },
    behind: {
      summary: '{partition|Partition|Partitions} {partition} {partition|is|are} not up to date on {nodes}',
      details: 'Replicas of {partition|partition|partitions} {partition}: {current}. Not active on {nodes}.',
      impact:
        'If the node with the other replica stops, calls to {partition|this partition|these partitions} wait until this one has caught up.',
      fix: [
        {
          text: 'Wait until the {partition|replica is|replicas are} up to date:',
          command: preflight('wait', '--for', 'consistency/replicas-settled'),
        },
        ifItLasts('{nodes}'),
      ],
    },
  },
  run({ target, options, lifecycle, facts, available, report, unknown, notApplicable }) {
    const { epoch } = facts
    if (epoch === null || epoch.current.version === 0) return notApplicable('it has no stored replica set')
    const replicas = epoch.current.replicaSet.map(nodeKey)
    const data = { partition: target.id, current: replicas }
    const views = freshViews(available('views'), options.maxAgeMs)
    const active = activeReplicas(views.values(), Number(target.id))
    const { gracePeriodMs, defersHandover } = findControllerPatience(
      facts.configuration,
      available('settings'),
    )
    const next = epoch.next?.replicaSet.map(nodeKey)
    // The move then only waits for the change of the leader, and the old replicas are no longer needed.
    const hasArrived = defersHandover && next?.every((node) => active.has(node)) === true && next.length > 0
    if (next !== undefined && !hasArrived) return report('moving', { ...data, next })
    const draining = facts.configuration.nodes
      .filter(isLeaving)
      .map(({ id }) => nodeKey(id))
      .filter((node) => replicas.includes(node))
    if (draining.length > 0) return report('draining', { ...data, nodes: draining })
    if (views.size === 0) return unknown('no admin node has a fresh view of the partitions')
    const behind = (next ?? replicas).filter((node) => !active.has(node))
    if (behind.length === 0) return
    const follows = ifAllAreDown(lifecycle, behind)
    const areKept = follows.length > 0 && gracePeriodMs > 0
    report('behind', { ...data, nodes: behind }, { follows, ...(areKept && { fix: outlast(gracePeriodMs) }) })
  },
})

/** The default timeout of `wait` ends before the replicas begin to move. */
const outlast = (gracePeriodMs: number): readonly ActionDraft[] => [
  {
    text: `Restate keeps the replicas on a node that is down for ${formatDuration(gracePeriodMs)}. Start {nodes}, or wait until they have moved:`,
    command: preflight(
      'wait',
      '--for',
      'consistency/replicas-settled',
      '--timeout',
      formatDuration(gracePeriodMs + 300_000),
    ),
  },
]
