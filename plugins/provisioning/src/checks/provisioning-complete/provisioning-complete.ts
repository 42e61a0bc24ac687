import { defineCheck, facts, restatectl } from '@restate-preflight/core'
import { cachedVersion } from '@restate-preflight/core/helpers'
import { metadataKeys, type MetadataKey } from '@restate-preflight/core/model'

export const provisioningComplete = defineCheck({
  id: 'provisioning/provisioning-complete',
  should: 'the metadata store holds nodes_config, bifrost_config and partition_table',
  tags: ['lifecycle', 'metadata'],
  severity: 'critical',
  facts: {
    stored: facts.stored,
    configuration: facts.nodesConfiguration,
    idents: facts.ident,
    logs: facts.logs,
    table: facts.partitionTable,
  },
  absence: { spared: ['configuration', 'idents', 'logs', 'table'] },
  settleMs: 30_000,
  transitional: true,
  explainsOutages: ['starting'],
  messages: {
    'keys-missing': {
      summary: 'Provisioning did not finish: {keys} {keys|is|are} missing',
      details: 'The metadata store does not have {keys}.',
      impact: 'The cluster cannot create logs or partitions, so it does no work.',
      unsettles: true,
      fix: [
        {
          text: 'Provision again with the same flags, on the node where you provisioned first and on no other. This writes what is missing, and then reports that the cluster exists:',
          command: restatectl('provision', '--address', '{address}'),
        },
      ],
    },
    'no-partitions': {
      summary: 'The cluster has no partitions',
      details: 'It was provisioned with 0 partitions, for example because of `default-num-partitions = 0`.',
      impact: 'All calls wait.',
      fix: [
        {
          text: 'Set the number of partitions. It cannot be changed afterwards, and the default is 24:',
          command: restatectl('config', 'set', '--num-partitions', '24'),
        },
      ],
    },
    'keys-lost': {
      summary: 'The metadata store has lost {keys}',
      details:
        'The cluster was provisioned, but {keys} {keys|is|are} not in the store. Nodes may still have {keys|it|them} in memory.',
      impact:
        'The store has lost its data, or the nodes use a different store than before. Nodes that restart cannot join, or lose their list of logs and partitions.',
      fix: [
        {
          text: 'Do not provision, because that writes new, empty values. Do not stop any node, because the nodes have the last copies in memory.',
          dangerous: true,
        },
        {
          text: 'Check whether the nodes use the right metadata store: `metadata-client.addresses` must contain the addresses of these servers:',
          command: restatectl('metadata-server', 'list-servers'),
        },
        {
          text: 'If it does, the store has lost its data. Restore it from its disks, or see consistency/cache-not-ahead. A backup lacks later changes, and can break partitions.',
          dangerous: true,
        },
      ],
    },
  },
  run({ lifecycle, available, read, look, report, notApplicable }) {
    // While a second cluster is provisioned, its metadata is incomplete. Advice to provision would ignore the first one.
    if (lifecycle.state === 'split')
      return notApplicable('there are two clusters: see provisioning/one-cluster')
    const keys = metadataKeys.filter((key) => read('stored', key) === null)
    const configuration = look('configuration')
    const targets = keys.map((id) => ({ kind: 'metadata-key', id }) as const)
    // A new cluster gets nodes_config, bifrost_config and partition_table in this order, and then creates logs. Nodes only cache what has been
    // stored.
    const hasLogs = (available('logs').get('cluster')?.logs.length ?? 0) > 0
    const isLost = (key: MetadataKey): boolean =>
      key === 'nodes_config' ||
      (key === 'bifrost_config' && !keys.includes('partition_table')) ||
      (key === 'partition_table' && hasLogs) ||
      [...available('idents').values()].some((ident) => cachedVersion(ident, key) > 0)
    const lost = keys.filter(isLost)
    if (lost.length > 0) {
      const own = targets.filter(({ id }) => lost.includes(id))
      const follows = own.map((target) => ({ check: 'consistency/cache-not-ahead', target }))
      report('keys-lost', { keys: lost }, { targets: own, follows })
    } else if (keys.length > 0) {
      const first = configuration.status === 'collected' ? configuration.value.nodes[0]?.address : undefined
      report('keys-missing', { keys, address: first ?? '<ADDRESS>' }, { targets, magnitude: keys.length })
    } else if (available('table').get('cluster')?.partitions.length === 0 && !hasLogs)
      report('no-partitions', {})
  },
})
