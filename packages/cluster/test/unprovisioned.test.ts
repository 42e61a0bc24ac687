import { facts } from '@restate-preflight/core'
import { factOf, lifecycleOf, wellKnownKeys } from '@restate-preflight/core/host'
import { describe, expect, it } from 'vitest'
import { fakeCluster } from './support/fake-node.ts'
import { clusterAt, gists } from './support/collecting.ts'

describe('an unprovisioned cluster', () => {
  it('has nodes without ids, empty caches, and no metadata', async () => {
    await using fake = await fakeCluster('unprovisioned')
    const address = fake.nodes[0]?.address ?? ''
    await using cluster = clusterAt([address])
    const snapshot = await cluster.collect()
    expect(snapshot.nodes).toEqual([{ key: address, id: null, name: null, address, registered: false }])
    expect(gists(snapshot)).toEqual({
      'address.contact': { [address]: 'ok' },
      'calls.probes': { cluster: 'RP4001' },
      'logs.loglet-tails': { cluster: 'RP3002' },
      'node.ident': { [address]: 'ok' },
      'node.fingerprint': { [address]: 'ok' },
      'node.metadata-server': { [address]: 'ok' },
      'node.cluster-state': { [address]: 'RP4004' },
      'node.linearizable-read': { [address]: 'RP4001' },
      'metadata.stored': Object.fromEntries(wellKnownKeys.map((key) => [key, 'RP4001'])),
      'metadata.store-health': { cluster: 'RP4001' },
      'partitions.crashing-replicas': { cluster: 'RP4001' },
      'metadata.write-counts': { cluster: 'RP4001' },
      'node.clock': { [address]: 'ok' },
      'metadata.lost-registry-codecs': { cluster: 'RP4001' },
      'metadata.stored-after': { cluster: 'RP4001' },
      'metadata.nodes-config': { cluster: 'RP4001' },
      'metadata.partition-table': { cluster: 'RP4001' },
      'metadata.logs': { cluster: 'RP4001' },
    })
    expect(factOf(snapshot, facts.ident, address)).toMatchObject({
      value: { cachedVersions: { nodesConfiguration: 0, partitionTable: 0, logs: 0, schema: 0 } },
    })
    expect(lifecycleOf(snapshot).state).toBe('unprovisioned')
  })
})
