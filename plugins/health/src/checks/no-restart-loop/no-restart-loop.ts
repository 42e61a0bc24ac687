import { counted, defineCheck, facts, preflight } from '@restate-preflight/core'
import { loopingNodes } from '@restate-preflight/core/helpers'
import { storageIsLost } from '../../causes.ts'

export const noRestartLoop = defineCheck({
  id: 'health/no-restart-loop',
  should: 'no node restarts again and again while it is checked',
  tags: ['nodes', 'gate'],
  severity: 'high',
  per: 'node',
  facts: { restarts: facts.restarts },
  absence: { handled: ['restarts'] },
  settleMs: 0,
  // In a loop, all nodes can be down at the same time.
  phase: 'always',
  required: false,
  messages: {
    loop: {
      summary: '{node} {node|restarts|restart} in a loop',
      details: 'During this check: {counts}.',
      impact:
        'With each restart, partitions lose their leader and calls wait. The cluster cannot settle, so other findings may be wrong.',
      unsettles: true,
      fix: [
        {
          text: 'In the {node|log|logs} of {node}, read the last lines before a restart. Search for "panicked" and "ERROR".',
          tasks: ['read-log'],
          on: '{node}',
        },
        {
          text: 'If the log just ends, check whether a memory limit or a liveness probe kills the process.',
          tasks: ['inspect'],
          on: '{node}',
        },
        {
          text: 'Fix this before any other finding. For the usual causes, see:',
          command: preflight('explain', 'health/no-restart-loop'),
        },
      ],
    },
  },
  run({ target, nodes, available, nameOf, report, notApplicable }) {
    const node = target.id
    const all = available('restarts')
    const own = all.get(node)
    if (own === undefined) return notApplicable('no restart was seen during the run')
    if (!loopingNodes(all).includes(node)) return
    report(
      'loop',
      { node, counts: `${counted(own.count, 'restart')} of ${nameOf(node)} in ${own.seconds} s` },
      // A log server that has lost its log data exits whenever it starts.
      { severity: 2 * all.size >= nodes.length ? 'critical' : 'high', follows: [storageIsLost(node)] },
    )
  },
})
