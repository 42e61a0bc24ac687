import { clusterSubject, defineCheck, facts, preflight } from '@restate-preflight/core'
import { requireRecorded } from '../../recorded.ts'

const keepsRestarting = {
  summary: '{node} {node|keeps|keep} restarting',
  details: 'Restarts in the last 24 hours: {counts}.',
  impact:
    'With each restart, the partitions that {node} {node|leads|lead} get new leaders, and calls wait for them.',
  fix: [
    {
      text: 'In the {node|log|logs} of {node}, read the last lines that were written before each restart.',
      tasks: ['read-log'],
      on: '{node}',
    },
    'Check whether the operating system or Kubernetes stops {node|it|them}, for example because of a memory limit or a failed liveness probe.',
  ],
} as const

/** Finds nodes that work again whenever they are checked. */
export const nodesStayUp = defineCheck({
  id: 'health/nodes-stay-up',
  should: 'no node keeps restarting or becoming unreachable',
  tags: ['nodes', 'history'],
  per: 'node',
  facts: { history: facts.history, pods: facts.pods },
  absence: { handled: ['history'], spared: ['pods'] },
  settleMs: 0,
  required: false,
  options: {
    maxRestarts: {
      type: 'integer',
      default: 4,
      minimum: 1,
      maximum: 10_000,
      summary: 'restarts of a node that are normal in 24 hours',
    },
    maxOutages: {
      type: 'integer',
      default: 4,
      minimum: 1,
      maximum: 10_000,
      summary: 'outages of a node that are normal in 24 hours',
    },
  },
  messages: {
    restarts: keepsRestarting,
    'frequent-restarts': {
      ...keepsRestarting,
      warnsEarly: true,
      details: 'Restarts in the last hour: {counts}.',
      fix: [
        ...keepsRestarting.fix,
        'If the restarts are intended, raise the option `maxRestarts` of this check.',
      ],
    },
    'lost-contact': {
      summary: '{node} {node|keeps|keep} becoming unreachable',
      details: 'The only node stopped answering {count} times in the last 24 hours.',
      impact:
        'If the node was the cause, no call ran at these times. The cause can also be the network of the machine that checks it.',
      fix: [
        'Check the network between this machine and {node}, and the load of the node: CPU, memory and disks.',
        { text: 'To show when it happened:', command: preflight('history') },
      ],
    },
    outages: {
      summary: '{node} {node|keeps|keep} becoming unreachable',
      details: 'Outages in the last 24 hours: {counts}.',
      impact:
        'During each outage, the cluster has to work without {node}. If another node fails at the same time, calls can stop.',
      fix: [
        'Check the network to {node}, and {node|its|their} load: CPU, memory and disks.',
        { text: 'To show when it happened:', command: preflight('history') },
      ],
    },
  },
  run(context) {
    const { target, nodes, options, look, available, nameOf, report } = context
    const node = target.id
    const history = requireRecorded(look('history'), context)
    const recorded = history.nodes[node] ?? { restarts: 0, outages: 0 }
    const pod = available('pods')
      .get(clusterSubject)
      ?.pods.find((one) => one.node === node)
    // After a crash, Kubernetes restarts the container in the same pod. A rollout, a drain or a user replaces the pod.
    const restarts = Math.min(recorded.restarts, pod?.restarts ?? Infinity)
    const inHour = Math.min(recorded.restartsInHour ?? 0, restarts)
    const replacedPods = recorded.restarts - restarts
    const outages = recorded.outages - replacedPods
    // A run that reaches no node records nothing about the nodes.
    const silences = nodes.length === 1 ? outages + (history.lostContacts ?? 0) : 0
    // A node that restarts is unreachable in the meantime.
    if (inHour > options.maxRestarts)
      report('frequent-restarts', { node, counts: `${inHour} on ${nameOf(node)}` }, { magnitude: restarts })
    else if (restarts > options.maxRestarts)
      report('restarts', { node, counts: `${restarts} on ${nameOf(node)}` }, { magnitude: restarts })
    else if (outages > options.maxOutages)
      report('outages', { node, counts: `${outages} on ${nameOf(node)}` }, { magnitude: outages })
    else if (silences > options.maxOutages)
      report('lost-contact', { node, count: silences }, { severity: 'low', magnitude: silences })
  },
})
