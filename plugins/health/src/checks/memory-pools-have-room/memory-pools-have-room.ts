import { defineCheck, facts } from '@restate-preflight/core'
import { versionsWith } from '@restate-preflight/core/helpers'
import { answeredValue } from '../../silence.ts'

export const memoryPoolsHaveRoom = defineCheck({
  id: 'health/memory-pools-have-room',
  should: 'no memory pool of a node is nearly full',
  tags: ['metrics'],
  severity: 'low',
  per: 'node',
  facts: { ident: facts.ident, metrics: facts.metrics },
  absence: { reported: ['ident'] },
  applies: { restate: versionsWith('memory-pools') },
  settleMs: 6_000,
  required: false,
  options: {
    usedPercent: {
      type: 'integer',
      default: 90,
      minimum: 1,
      maximum: 100,
      summary: 'percentage of a pool that may be in use',
    },
  },
  messages: {
    full: {
      summary: '{pools|A memory pool|Memory pools} of {node} {pools|is|are} nearly full',
      details: 'In use: {pools}. The limit is {limit}%.',
      impact: 'Requests and log writes on {node} wait for memory, or are refused.',
      fix: [
        'If this lasts, reduce the load of {node}, or give {pools|this pool|these pools} more memory in {node|its|their} configuration. A restart is not needed.',
      ],
    },
  },
  run(context) {
    const { options, look, facts, nameOf, report, unknown } = context
    const node = context.target.id
    answeredValue(look('ident'), node, context)
    const { memoryPools } = facts.metrics
    if (memoryPools === null) return unknown(`${nameOf(node)} does not export its memory pools`)
    const full = memoryPools.flatMap(({ name, usedBytes, capacityBytes }) => {
      const percent = capacityBytes === null ? 0 : Math.floor((100 * usedBytes) / capacityBytes)
      return percent < options.usedPercent ? [] : [`${name} ${percent}%`]
    })
    if (full.length === 0) return
    report('full', { node, limit: options.usedPercent, pools: full }, { magnitude: full.length })
  },
})
