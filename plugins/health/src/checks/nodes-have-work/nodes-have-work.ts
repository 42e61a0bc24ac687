import { counted, defineCheck, facts, preflight } from '@restate-preflight/core'
import { allEpochs } from '../../all-epochs.ts'
import { requireRegistration } from '../../registration.ts'
import { answeredValue } from '../../silence.ts'

export const nodesHaveWork = defineCheck({
  id: 'health/nodes-have-work',
  should: 'nodes have partitions and logs an hour after they started',
  tags: ['nodes', 'partitions', 'logs'],
  severity: 'info',
  per: 'node',
  facts: {
    ident: facts.ident,
    configuration: facts.nodesConfiguration,
    logs: facts.logs,
    epochs: facts.epoch,
    table: facts.partitionTable,
  },
  absence: { reported: ['ident'], handled: ['epochs'] },
  settleMs: 0,
  required: false,
  options: {
    minMinutes: {
      type: 'integer',
      default: 60,
      minimum: 0,
      maximum: 100_000,
      summary: 'minutes after its start during which a node is not checked',
    },
  },
  messages: {
    'few-partitions': {
      summary: '{node} {node|has|have} few partitions',
      details: '{share}.',
      impact: 'The other workers do most of the work. Nothing is at risk.',
      fix: [
        {
          text: 'No action is needed. Restate moves partitions to {node} unless their placement is frozen. To check that:',
          command: preflight('check', 'consistency/nothing-frozen'),
        },
      ],
    },
    'few-logs': {
      summary: '{node} {node|stores|store} few logs',
      details: '{share}.',
      impact: 'The other log servers store most of the data. Nothing is at risk.',
      fix: ['No action is needed. Restate prefers the log servers that a log already has.'],
    },
  },
  run(context) {
    const { target, facts, options, look, nameOf, report, notApplicable } = context
    const node = target.id
    const { ageSeconds } = answeredValue(look('ident'), node, context)
    if (ageSeconds < 60 * options.minMinutes) return notApplicable('the node has just started')
    const { id, workerState, storageState } = requireRegistration(facts.configuration, node, context)
    const { nodes } = facts.configuration
    const { logs } = facts.logs

    const servers = nodes.filter((other) => other.storageState === 'read-write')
    const nodesets = logs.flatMap(({ chain }) => {
      const tail = chain.at(-1)?.loglet
      return tail?.kind === 'replicated' ? tail.nodeset : []
    })
    if (storageState === 'read-write' && isIdle(id, nodesets, servers.length)) {
      const share = shareText(nameOf(node), 'log', id, nodesets, servers.length)
      report('few-logs', { node, share })
    }

    const workers = nodes.filter((other) => other.workerState === 'active')
    if (workerState !== 'active') return
    const epochs = allEpochs(context)
    const replicas = [...epochs.values()].flatMap(
      (epoch) => (epoch?.next ?? epoch?.current)?.replicaSet ?? [],
    )
    if (isIdle(id, replicas, workers.length)) {
      const share = shareText(nameOf(node), 'partition', id, replicas, workers.length)
      report('few-partitions', { node, share })
    }
  },
})

/** With fewer copies per node, a node can be without any by chance. */
const leastAverage = 4

/** Whether a node has less than a quarter of the average number of copies. `copies` has one entry for each copy: the ID of its node. */
const isIdle = (node: number, copies: readonly number[], nodes: number): boolean => {
  const average = copies.length / nodes
  return average >= leastAverage && countOf(node, copies) < average / 4
}

const countOf = (node: number, copies: readonly number[]): number => copies.filter((id) => id === node).length

const shareText = (
  name: string,
  kind: 'log' | 'partition',
  node: number,
  copies: readonly number[],
  nodes: number,
): string =>
  `${name} has ${counted(countOf(node, copies), kind)}; the average is ${Math.round(copies.length / nodes)}`
