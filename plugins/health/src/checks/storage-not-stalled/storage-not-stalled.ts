import { defineCheck, facts } from '@restate-preflight/core'
import { answeredValue } from '../../silence.ts'

export const storageNotStalled = defineCheck({
  id: 'health/storage-not-stalled',
  should: 'the databases of a node accept writes at full speed and without errors',
  tags: ['metrics', 'storage'],
  severity: 'critical',
  per: 'node',
  facts: { ident: facts.ident, metrics: facts.metrics },
  absence: { reported: ['ident'] },
  settleMs: 6_000,
  required: false,
  messages: {
    'writes-stopped': {
      summary: 'The storage of {node} refuses writes',
      details: 'RocksDB has stopped writes to {databases}.',
      impact: 'The partitions, logs or metadata in these databases are stalled.',
      fix: [
        'Check {node} for a full, slow or failing disk. RocksDB accepts writes again as soon as it has caught up.',
      ],
    },
    'background-errors': {
      summary: 'The storage of {node} reports errors',
      details: 'Failed jobs: {databases}.',
      impact:
        'No data is lost yet, but a disk may be failing. After some errors, RocksDB is read-only until the node restarts.',
      fix: [
        {
          text: 'Before you restart anything, check whether the disk of {node} is full, and search the restate-server log and the kernel log for I/O errors.',
          tasks: ['read-log'],
          on: '{node}',
        },
        { text: 'Once the disk works and has free space, restart {node}.', tasks: ['restart'], on: '{node}' },
      ],
    },
    'writes-delayed': {
      summary: 'The storage of {node} slows down writes',
      details: 'RocksDB limits writes: {databases}.',
      impact: 'Data is written faster than it can be compacted. If this goes on, RocksDB stops writes.',
      fix: ['Compare the load and the disk of {node} with those of the other nodes.'],
    },
  },
  run(context) {
    const { look, facts, nameOf, report, unknown, notApplicable } = context
    const node = context.target.id
    const { roles } = answeredValue(look('ident'), node, context)
    if (!roles.some((role) => rolesThatStore.has(role))) return notApplicable('the node does not store data')
    const known = (facts.metrics.databases ?? []).filter(({ isWriteStopped }) => isWriteStopped !== null)
    if (known.length === 0) return unknown(`${nameOf(node)} does not export whether its storage takes writes`)
    const stopped = known.filter(({ isWriteStopped }) => isWriteStopped === true)
    if (stopped.length > 0) report('writes-stopped', { node, databases: stopped.map(({ name }) => name) })
    const failed = known.filter(({ backgroundErrors }) => (backgroundErrors ?? 0) > 0)
    if (failed.length > 0) {
      const databases = failed.map(({ name, backgroundErrors }) => `${backgroundErrors} in ${name}`)
      const magnitude = failed.reduce((sum, { backgroundErrors }) => sum + (backgroundErrors ?? 0), 0)
      report('background-errors', { node, databases }, { severity: 'medium', magnitude })
    }
    const slowed = known.filter(
      (own) => own.isWriteStopped === false && (own.delayedWriteBytesPerSecond ?? 0) > 0,
    )
    if (slowed.length > 0) {
      const databases = slowed.map(
        ({ name, delayedWriteBytesPerSecond }) => `${name} to ${delayedWriteBytesPerSecond} bytes per second`,
      )
      report('writes-delayed', { node, databases }, { severity: 'low' })
    }
  },
})

const rolesThatStore: ReadonlySet<string> = new Set(['worker', 'log-server', 'metadata-server'])
