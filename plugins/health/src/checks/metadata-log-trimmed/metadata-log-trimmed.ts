import { defineCheck, facts } from '@restate-preflight/core'
import { answeredValue } from '../../silence.ts'

export const metadataLogTrimmed = defineCheck({
  id: 'health/metadata-log-trimmed',
  should: 'the Raft log of the metadata store is trimmed',
  tags: ['metadata', 'growth'],
  severity: 'low',
  per: 'node',
  facts: { ident: facts.ident, server: facts.metadataServer },
  absence: { reported: ['ident'] },
  settleMs: 0,
  required: false,
  options: {
    maxEntries: {
      type: 'integer',
      default: 10_000,
      minimum: 10,
      maximum: 100_000_000,
      summary: 'number of entries that the log may have; by default, Restate trims it after 1000',
    },
  },
  messages: {
    long: {
      summary: 'The Raft log of the metadata store on {node} is not trimmed',
      details: 'Number of entries in the Raft log: {entries}.',
      impact: 'Each entry contains a complete metadata value, so the log can fill the disk.',
      fix: [
        {
          text: 'Remove `log-trim-threshold` from the section `[metadata-server]` of the configuration of {node}, or set it to 1000. Then restart {node|it|them one at a time}.',
          tasks: ['configure'],
        },
      ],
    },
  },
  run(context) {
    const { target, facts, look, options, report, notApplicable } = context
    const { roles } = answeredValue(look('ident'), target.id, context)
    if (!roles.includes('metadata-server'))
      return notApplicable('the node does not have the metadata-server role')
    const { raft } = facts.server
    if (raft === null) return notApplicable('the node is not a member of the metadata store')
    const entries = Number(BigInt(raft.lastIndex) - BigInt(raft.firstIndex)) + 1
    if (entries > options.maxEntries) report('long', { node: target.id, entries }, { magnitude: entries })
  },
})
