import { defineCheck, facts } from '@restate-preflight/core'
import { bytesText, parseByteSize, versionsWith } from '@restate-preflight/core/helpers'
import { answeredValue } from '../../silence.ts'

export const databaseMemoryFits = defineCheck({
  id: 'health/database-memory-fits',
  should: 'the databases of a node cannot use up the memory of its process',
  tags: ['nodes', 'settings'],
  per: 'node',
  facts: { ident: facts.ident, settings: facts.settings, pods: facts.pods },
  absence: { reported: ['ident'], spared: ['pods'] },
  // Older versions do not report their settings.
  applies: { restate: versionsWith('settings-table') },
  settleMs: 0,
  required: false,
  options: {
    limitBytes: {
      type: 'integer',
      default: 0,
      minimum: 0,
      maximum: Number.MAX_SAFE_INTEGER,
      summary:
        'the memory limit of the nodes in bytes, for example of their containers; 0 if they report it themselves',
    },
  },
  messages: {
    'too-large': {
      summary: 'The databases of {node} can use up all memory of {node|its process|their processes}',
      details: '{budgets}.',
      impact:
        'Under load, {node} can run out of memory, and the operating system kills {node|it|them}. This can happen again after each restart.',
      fix: [
        {
          text: 'Set `rocksdb-total-memory-size` (RESTATE_ROCKSDB_TOTAL_MEMORY_SIZE) of {node} to at most half of the memory limit, or increase the limit. Restart {node|the node|the nodes one at a time}.',
          tasks: ['configure'],
        },
      ],
    },
  },
  run(context) {
    const { target, options, look, facts, nameOf, report, unknown, notApplicable } = context
    const node = target.id
    answeredValue(look('ident'), node, context)
    const { settings } = facts
    const declared = parseByteSize(settings['process-total-memory-size'] ?? '') ?? options.limitBytes
    const pods = look('pods')
    const pod = pods.status === 'collected' ? pods.value.pods.find((one) => one.node === node) : undefined
    const limit = declared > 0 ? declared : (pod?.memoryLimitBytes ?? 0)
    if (limit === 0) return notApplicable('the memory limit of the node is unknown')
    const budget = parseByteSize(settings['rocksdb-total-memory-size'] ?? '')
    if (budget === null) return unknown(`${nameOf(node)} does not report \`rocksdb-total-memory-size\``)
    const share = budget / limit
    if (share <= riskyShare) return
    const budgets = `${nameOf(node)} may use ${bytesText(budget)} for databases, and ${bytesText(limit)} in total`
    // Small pods can run for a long time with the default budget, so their limit only fails an audit.
    report('too-large', { node, budgets }, { severity: share > 1 && declared > 0 ? 'high' : 'medium' })
  },
})

/** Restate logs an error from here on. */
const riskyShare = 0.9
