import { defineCheck, facts, logWithId, restatectl } from '@restate-preflight/core'
import type { Segment } from '@restate-preflight/core/model'
import { correctByHand, keepRunning } from '../../repairs.ts'

const restoreLogs = [
  'Stop writing to the cluster.',
  { text: 'To show the segments:', command: restatectl('logs', 'describe', '{log}', '--all') },
  correctByHand('consistency/chain-ordered'),
] as const

export const chainOrdered = defineCheck({
  id: 'consistency/chain-ordered',
  should: 'the segments of every log are in order',
  tags: ['logs', 'gate'],
  severity: 'critical',
  per: 'log',
  facts: { logs: facts.logs },
  settleMs: 0,
  messages: {
    'lsn-out-of-order': {
      keepNodesRunning: true,
      summary: 'The segments of {log|log|logs} {log} start at LSNs that are out of order',
      details:
        '{log|Log|Logs} {log}: segment {index} starts at LSN {baseLsn}. Start of the segment before it: {previous}.',
      impact: 'Readers miss records, or read some of them twice. A node that restarts can lose state.',
      fix: [keepRunning, ...restoreLogs],
    },
    'index-out-of-order': {
      summary: 'The segments of {log|log|logs} {log} have indexes that are out of order',
      details: '{log|Log|Logs} {log}: segment {index} at LSN {baseLsn} comes after segment {previous}.',
      impact: 'Two segments may use the same loglet, and new segments may get an ID that is already in use.',
      fix: restoreLogs,
    },
  },
  run({ target, facts, report }) {
    const chain = logWithId(facts.logs, target.id)?.chain ?? []
    for (const [position, segment] of chain.entries()) {
      const previous = chain[position - 1]
      const { baseLsn, index } = segment
      const data = { log: target.id, index, baseLsn }
      if (BigInt(baseLsn) <= BigInt(previous?.baseLsn ?? 0)) {
        report('lsn-out-of-order', { ...data, previous: previous?.baseLsn ?? 'none' })
      }
      if (previous !== undefined && !indexFollows(previous, segment, position === chain.length - 1)) {
        report('index-out-of-order', { ...data, previous: previous.index })
      }
    }
  },
})

/** A seal at the end has the index of the segment that it closes (`types/src/logs/builder.rs`). */
const indexFollows = (previous: Segment, segment: Segment, isTail: boolean): boolean =>
  segment.index > previous.index ||
  (segment.index === previous.index && isTail && segment.loglet.kind === 'sealed')
