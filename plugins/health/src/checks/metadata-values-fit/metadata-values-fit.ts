import { defineCheck, facts } from '@restate-preflight/core'
import { bytesText, findValueLimit } from '@restate-preflight/core/helpers'

export const metadataValuesFit = defineCheck({
  id: 'health/metadata-values-fit',
  should: 'every metadata value is well below the size that Restate accepts',
  tags: ['metadata', 'growth'],
  per: 'metadata-key',
  facts: { stored: facts.stored, others: facts.stored, settings: facts.settings, etcdLimit: facts.etcdLimit },
  absence: { spared: ['others', 'settings', 'etcdLimit'] },
  settleMs: 0,
  required: false,
  options: {
    limitBytes: {
      type: 'integer',
      default: 33_554_432,
      minimum: 1_000,
      maximum: 4_294_967_295,
      summary:
        'the limit in bytes, if no node reports its setting `metadata-client.message-size-limit`; Restate reports it since 1.7.1',
    },
  },
  messages: {
    large: {
      warnsEarly: true,
      summary: 'The metadata {key|value|values} {key} {key|is|are} close to the size limit',
      details: '{sizes}.',
      impact: 'Larger values are rejected. A new deployment, or a change of logs or partitions, then fails.',
      fix: [
        {
          text: 'Increase `networking.message-size-limit` on all nodes, and `metadata-client.message-size-limit` if it is set. Then restart them one at a time.',
          tasks: ['configure'],
        },
      ],
    },
  },
  run({ target, facts, options, available, report }) {
    const bytes = facts.stored?.bytes ?? 0
    const [settings, stated] = [available('settings'), available('etcdLimit').get('cluster')]
    // Other values can only show that the limit is higher, so they are not read for each small one.
    if (bytes < warnedShare * (findValueLimit(settings, new Map(), stated)?.bytes ?? options.limitBytes))
      return
    const limit = findValueLimit(settings, available('others'), stated)
    const { bytes: limitBytes = options.limitBytes, source = 'restate', note = '' } = limit ?? {}
    const share = bytes / limitBytes
    if (share < warnedShare) return
    const usableBytes = source === 'restate' ? Math.floor(usableShare * limitBytes) : limitBytes
    const sizes = `${target.id} has ${bytesText(bytes)} of ${bytesText(usableBytes)}${source === 'restate' ? '' : ` (the ${source === 'etcd' ? 'limit with' : 'assumed limit of'} etcd)`}`
    const fix = [
      ...(source === 'assumed' ? [note] : []),
      ...(target.id === 'schema_registry' ? removeDeployments : []),
      ...(source === 'restate' || limitBytes >= 4 * 2 ** 20 ? [] : [raiseEtcdLimit]),
    ]
    const severity = share < nearlyFull || source === 'assumed' ? 'medium' : 'high'
    report('large', { key: target.id, sizes }, { severity, ...(fix.length > 0 && { fix }) })
  },
})

/** Restate logs a warning from here on. */
const warnedShare = 0.8
/** The next change may already be too large. */
const nearlyFull = 0.9
/** Restate rejects larger values. */
const usableShare = 0.95

const raiseEtcdLimit =
  'To make more room, raise `--max-request-bytes` on all members of etcd, and set `etcdMaxRequestBytes` to the same value. Do not exceed 4 MiB: Restate cannot read larger values from etcd.'

const removeDeployments = [
  {
    text: 'List the deployments. Those with the status "Drained" are no longer used:',
    command: { program: 'restate', args: ['deployments', 'list', '--extra'] },
  },
  {
    text: 'Remove unused deployments one at a time. For <DEPLOYMENT>, use the ID:',
    command: { program: 'restate', args: ['deployments', 'remove', '<DEPLOYMENT>'] },
  },
] as const
