import { defineCheck, facts, logWithId, restatectl } from '@restate-preflight/core'

export const oldSegmentsRemoved = defineCheck({
  id: 'health/old-segments-removed',
  should: 'logs have few old segments',
  tags: ['logs', 'growth'],
  severity: 'low',
  per: 'log',
  facts: { logs: facts.logs },
  settleMs: 0,
  required: false,
  options: {
    maxSegments: {
      type: 'integer',
      default: 100,
      minimum: 2,
      maximum: 100_000,
      summary: 'number of segments that a log may have',
    },
  },
  messages: {
    many: {
      summary: '{log|Log|Logs} {log} {log|has|have} many old segments',
      details: 'Number of segments: {count}.',
      impact:
        'Old segments are kept until the log is trimmed. They use disk space, and need the log servers that they were written to.',
      fix: [
        {
          text: 'If no snapshots are taken, set `destination` and `snapshot-interval` in the section `[worker.snapshots]` of the configuration, and restart the workers one at a time.',
          tasks: ['configure'],
        },
        {
          text: 'Take snapshots and trim the logs. Run it again after a minute, because the first time may not remove all segments:',
          command: restatectl('snapshots', 'create', '--trim-log'),
          dangerous: true,
        },
      ],
    },
  },
  run({ target, facts, options, report }) {
    const count = logWithId(facts.logs, target.id)?.chain.length ?? 0
    if (count > options.maxSegments) report('many', { log: target.id, count }, { magnitude: count })
  },
})
