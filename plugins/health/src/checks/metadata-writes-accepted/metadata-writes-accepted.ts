import { defineCheck, facts, hasExternalMetadataStore } from '@restate-preflight/core'
import { wasNotRequested } from '@restate-preflight/core/helpers'

const impact =
  'Partitions get no new leader, logs cannot move, nodes cannot start, and nothing can be deployed.'
const keepRunning =
  'Until the store accepts writes, keep the nodes running. Then start those that have exited.'

export const metadataWritesAccepted = defineCheck({
  id: 'health/metadata-writes-accepted',
  should: 'an external metadata store does not refuse the writes of the nodes',
  tags: ['metadata', 'gate'],
  severity: 'critical',
  facts: { writes: facts.metadataWrites, configuration: facts.nodesConfiguration },
  absence: { spared: ['writes'] },
  // The fact only shows a refusal that has lasted for seconds.
  settleMs: 0,
  required: false,
  messages: {
    'writes-refused': {
      summary: 'The metadata store refuses writes',
      details: 'During this run, {failed} writes of {nodes} failed, and none succeeded.',
      impact,
      fix: [
        {
          text: 'Search the {nodes|log|logs} of {nodes} for "metadata store" to see the error.',
          tasks: ['read-log'],
          on: '{nodes}',
        },
        'If etcd has reached its quota, compact and defragment it, and then run `etcdctl alarm disarm`. For an object store, check the quota of the bucket and the permission to write.',
        keepRunning,
      ],
    },
    'store-unhealthy': {
      summary: 'The metadata store refuses writes',
      details: 'etcd answers the reads of the nodes, but reports at /health that it is unhealthy.',
      impact,
      fix: [
        'Run `etcdctl alarm list` for the addresses in `metadata-client.addresses`. If it lists no alarm, read the log of etcd.',
        'For the alarm NOSPACE, compact and defragment etcd, and then run `etcdctl alarm disarm`.',
        keepRunning,
      ],
    },
  },
  run({ facts, lifecycle, look, report, unknown, notApplicable }) {
    const writes = look('writes')
    if (!hasExternalMetadataStore(facts.configuration))
      return notApplicable('the nodes store the metadata themselves')
    if (writes.status === 'unavailable')
      return wasNotRequested(writes.error)
        ? notApplicable('the snapshot does not contain the write counts of the nodes')
        : unknown(writes.error)
    if (writes.value.state !== 'refused') return
    const { nodes, failed } = writes.value
    const causes = lifecycle.outages.filter(({ because }) => because === 'unwritable')
    if (nodes.length === 0) report('store-unhealthy', {}, { causes })
    else report('writes-refused', { nodes, failed }, { causes })
  },
})
