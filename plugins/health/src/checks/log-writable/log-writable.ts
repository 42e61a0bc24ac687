import { defineCheck, facts, writeQuorum } from '@restate-preflight/core'
import type { StorageState } from '@restate-preflight/core/model'
import { missedQuorum } from '../../log-tail.ts'

/** Storage states in which a node accepts no new records (`StorageState::can_write_to`). */
const notWritable: readonly StorageState[] = ['provisioning', 'disabled', 'gone', 'data-loss', 'unknown']

export const logWritable = defineCheck({
  id: 'health/log-writable',
  should: 'the tail of every log has a write quorum',
  tags: ['logs', 'gate'],
  severity: 'critical',
  per: 'log',
  facts: { logs: facts.logs, configuration: facts.nodesConfiguration, idents: facts.ident },
  absence: { judged: ['idents'] },
  settleMs: 6_000,
  transitional: true,
  explainsOutages: ['log-closed'],
  messages: {
    'no-write-quorum': {
      summary: '{log|Log|Logs} {log} {log|does|do} not accept writes',
      details: 'Writing needs {needs} of the nodeset, but only {has} can be written to, because {missing}.',
      impact:
        '{log|The partition that uses this log is|The partitions that use these logs are} stalled until Restate moves {log|it|them} to other log servers, which takes 4 to 10 s, or until the missing ones are back.',
      fix: [
        'Bring the missing log servers back.',
        'If health/log-sealable passes, Restate also moves the {log|log|logs} to other log servers as soon as enough of them are read-write.',
      ],
    },
  },
  run(context) {
    const missed = missedQuorum(context, writeQuorum, notWritable)
    if (missed === null) return
    const { data, ...details } = missed
    context.report('no-write-quorum', data, details)
  },
})
