import { defineCheck, facts, preflight, restatectl } from '@restate-preflight/core'
import { bytesText } from '@restate-preflight/core/helpers'
import { answeredValue } from '../../silence.ts'

/** Separate from `metadata-log-trimmed`, because sizes are only in the metrics, which are large. */
export const metadataStoreSmall = defineCheck({
  id: 'health/metadata-store-small',
  should: 'the metadata store of a node uses little disk space',
  tags: ['metadata', 'metrics', 'growth'],
  severity: 'low',
  per: 'node',
  facts: { ident: facts.ident, metrics: facts.metrics },
  absence: { reported: ['ident'] },
  settleMs: 0,
  required: false,
  options: {
    maxBytes: {
      type: 'integer',
      default: 1_073_741_824,
      minimum: 1_000,
      maximum: Number.MAX_SAFE_INTEGER,
      summary: 'maximum size of the metadata store of a node in bytes',
    },
  },
  messages: {
    large: {
      summary: 'The metadata store of {node} uses a lot of disk space',
      details: '{sizes}.',
      impact:
        'By default, Restate keeps up to 1000 changes, each with a complete metadata value. They can fill the disk.',
      fix: [
        {
          text: 'Set `log-trim-threshold = 100` in the section `[metadata-server]` of the configuration of {node}, and restart {node|it|them one at a time}.',
          tasks: ['configure'],
        },
        {
          text: 'Then free the disk space:',
          command: restatectl(
            'storage',
            'compact',
            '--node',
            '{node}',
            '--database',
            'metadata-server',
            '--bottommost-level-compaction',
            'force-optimized',
          ),
        },
        {
          text: 'To find the largest values:',
          command: preflight('metadata', 'list'),
        },
      ],
    },
  },
  run(context) {
    const { target, options, look, facts, nameOf, report, notApplicable } = context
    const node = target.id
    answeredValue(look('ident'), node, context)
    const database = facts.metrics.databases?.find(({ name }) => name === 'replicated-metadata-server')
    const bytes = database?.fileBytes ?? null
    if (bytes === null) return notApplicable('the node does not export the size of a metadata store')
    if (bytes <= options.maxBytes) return
    report('large', { node, sizes: `${nameOf(node)} uses ${bytesText(bytes)} for metadata` })
  },
})
