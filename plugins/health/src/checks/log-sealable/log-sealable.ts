import { defineCheck, facts, sealMajority } from '@restate-preflight/core'
import type { StorageState } from '@restate-preflight/core/model'
import { missedQuorum } from '../../log-tail.ts'

/** Storage states in which a node cannot return its records. */
const notReadable: readonly StorageState[] = ['disabled', 'gone', 'data-loss']

export const logSealable = defineCheck({
  id: 'health/log-sealable',
  should: 'every log can be sealed and read to its end',
  tags: ['logs', 'gate'],
  severity: 'critical',
  per: 'log',
  facts: { logs: facts.logs, configuration: facts.nodesConfiguration, idents: facts.ident },
  absence: { judged: ['idents'] },
  settleMs: 6_000,
  transitional: true,
  messages: {
    'no-seal-majority': {
      summary: '{log|Log|Logs} {log} cannot be sealed or read to {log|its|their} end',
      details: 'Sealing needs {needs} of the nodeset, but only {has} can answer, because {missing}.',
      impact:
        'A new partition leader cannot find the end of its log. The partition is stalled until enough log servers are back.',
      fix: [
        'Bring the missing log servers back, with their disks. A new segment does not help, because it needs the same majority.',
        'Do not set the storage state of a log server with an empty disk by hand.',
      ],
    },
  },
  run(context) {
    const missed = missedQuorum(context, sealMajority, notReadable)
    if (missed === null) return
    const { data, ...details } = missed
    context.report('no-seal-majority', data, details)
  },
})
