import { counted, defineCheck, facts, preflight } from '@restate-preflight/core'
import { dayMs } from '@restate-preflight/core/helpers'
import { requireRecorded } from '../../recorded.ts'

export const limitsAreDistant = defineCheck({
  id: 'health/limits-are-distant',
  should: 'at the current growth rate, no limit is reached soon',
  tags: ['growth', 'history', 'metadata'],
  facts: { history: facts.history },
  absence: { handled: ['history'] },
  settleMs: 0,
  required: false,
  options: {
    soonDays: {
      type: 'integer',
      default: 14,
      minimum: 1,
      maximum: 365,
      summary: 'limits that are expected within this number of days are reported',
    },
  },
  messages: {
    metadata: {
      warnsEarly: true,
      summary: 'The largest metadata value will soon reach the size limit',
      details: 'Expected {when}.',
      impact:
        'Restate rejects larger values. A new deployment, or a change of logs or partitions, then fails.',
      fix: [
        'Remove deployments that are no longer used, or increase `networking.message-size-limit` on all nodes, and `metadata-client.message-size-limit` if it is set.',
        'With etcd, the limit is its `--max-request-bytes`. That is assumed to be 1.5 MiB unless the configuration has `etcdMaxRequestBytes`.',
        { text: 'To show the growth:', command: preflight('trend', 'metadata-size') },
      ],
    },
    memory: {
      warnsEarly: true,
      summary: '{node|A memory pool|Memory pools} of {node} will soon be full',
      details: 'Expected for {when}.',
      impact: 'Requests and log writes on {node} then wait for memory, or are refused.',
      fix: [
        'Reduce the load of {node}, or give the pools more memory as explained for `health/memory-pools-have-room`.',
        { text: 'To show the growth:', command: preflight('trend', 'memory-pool-usage') },
      ],
    },
    disk: {
      warnsEarly: true,
      summary: '{node|The disk|The disks} of {node} will soon be full',
      details: 'Expected for {when}. The logs that grow fastest: {logs}.',
      impact: '{node} then {node|stops|stop}, and cannot start again before there is free space.',
      fix: [
        'If `health/snapshots-taken`, `health/snapshots-recent` or `health/archived-records-trimmed` reports a problem, fix it first. Restate then removes old records.',
        'Otherwise, enlarge {node|the disk|the disks}, or add a node. Then update `diskCapacity` in the configuration.',
        { text: 'To show what grows:', command: preflight('trend', 'log-store-size') },
      ],
    },
  },
  run(context) {
    const { now, options, look, nameOf, report } = context
    const { limits, growingLogs: logs } = requireRecorded(look('history'), context)
    const daysUntil = (time: string) => Math.max(0, Math.floor((Date.parse(time) - Date.parse(now)) / dayMs))
    const soon = (metric: string) =>
      (limits[metric] ?? []).flatMap(({ node, at, earliest, latest }) =>
        // Without a latest time, the growth may be a coincidence.
        latest === null || daysUntil(at) >= options.soonDays
          ? []
          : [
              {
                node,
                when: `in ${counted(daysUntil(at), 'day')} (80% probability: ${daysUntil(earliest)} to ${daysUntil(latest)})`,
              },
            ],
      )
    for (const { when } of soon('metadata-size')) report('metadata', { when })
    const about = (node: string) => ({ targets: [{ kind: 'node', id: node }] }) as const
    for (const { node, when } of soon('memory-pool-usage'))
      if (node !== null) report('memory', { node, when: `${nameOf(node)} ${when}` }, about(node))
    for (const { node, when } of soon('disk-usage'))
      if (node !== null) report('disk', { node, when: `${nameOf(node)} ${when}`, logs }, about(node))
  },
})
