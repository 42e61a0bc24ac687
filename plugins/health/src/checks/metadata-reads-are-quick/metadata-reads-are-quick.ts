import { defineCheck, facts, isSilence, preflight } from '@restate-preflight/core'
import { membersOf } from '@restate-preflight/core/helpers'
import { requireRegistration } from '../../registration.ts'

export const metadataReadsAreQuick = defineCheck({
  id: 'health/metadata-reads-are-quick',
  should: 'a linearizable metadata read through a node is quick',
  tags: ['metadata'],
  severity: 'low',
  per: 'node',
  facts: {
    read: facts.linearizableRead,
    configuration: facts.nodesConfiguration,
    counters: facts.memberReads,
  },
  absence: { reported: ['read'], spared: ['counters'] },
  required: false,
  options: {
    noticeMs: {
      type: 'integer',
      default: 500,
      minimum: 1,
      maximum: 60_000,
      summary: 'milliseconds from which a read is reported with severity info',
    },
    slowMs: {
      type: 'integer',
      default: 2_000,
      minimum: 1,
      maximum: 60_000,
      summary: 'milliseconds from which a read is slow',
    },
  },
  messages: {
    slow: {
      summary: '{node} {node|needs|need} {tookMs} ms to read metadata',
      details: 'Reads through {node} took {tookMs} ms, measured by {source}. The limit is {limit} ms.',
      impact: 'Leader elections, new log segments and deployments wait for such reads.',
      fix: [
        { text: 'Compare the nodes:', command: preflight('status', '--metadata') },
        'If one node is slow, check its network and load. If all are slow, check the disk and the network of the leader of the metadata store.',
      ],
    },
  },
  run(context) {
    const { options, look, facts, report, unknown, notApplicable } = context
    const node = context.target.id
    requireRegistration(facts.configuration, node, context)
    const own = look('read')
    if (own.status === 'unavailable') {
      return isSilence(own.error)
        ? notApplicable('the read failed: see health/metadata-path')
        : unknown(own.error)
    }
    const counters = look('counters')
    const reads = counters.status === 'collected' ? counters.value : []
    // Our own time includes the way to the node, and the load of this machine.
    const readMs = membersOf(reads).members.find((one) => one.node === node)?.readMs
    const [tookMs, source] = readMs == null ? [own.value.tookMs, 'this machine'] : [readMs, 'the node']
    const limit = [options.slowMs, options.noticeMs].find((each) => tookMs >= each)
    if (limit === undefined) return
    const severity = tookMs >= options.slowMs ? 'low' : 'info'
    report('slow', { node, tookMs: Math.round(tookMs), limit, source }, { severity })
  },
})
