import { facts } from '@restate-preflight/core'
import { factOf, foundationFacts, lifecycleOf } from '@restate-preflight/core/host'
import { status } from '@grpc/grpc-js'
import { describe, expect, it } from 'vitest'
import { closedPort, fakeCluster, silentServer, type FakeNode } from './support/fake-node.ts'
import { clusterAt, gists, nodeGists } from './support/collecting.ts'

const three = async () => {
  const fake = await fakeCluster()
  const [a, b, c] = fake.nodes
  if (a === undefined || b === undefined || c === undefined) throw new Error('three nodes were recorded')
  return { ...fake, a, b, c }
}
/** The contents of the caches, which are normally not read. */
const caches = new Set(
  [facts.cachedNodesConfiguration, facts.cachedPartitionTable, facts.cachedLogs].map(({ id }) => id),
)
const budget = (nodes: number, partitions: number) => 12 * nodes + partitions + 10

describe('a healthy cluster', () => {
  it('is discovered from any single address, and every fact is read once', async () => {
    await using fake = await three()
    const { a, nodes } = fake
    await using cluster = clusterAt([a.address])
    const snapshot = await cluster.collect()
    const perNode = { N1: 'ok', N2: 'ok', N3: 'ok' }
    expect(gists(snapshot)).toEqual({
      'address.contact': { [a.address]: 'ok' },
      'calls.probes': { cluster: 'ok' },
      'logs.loglet-tails': { cluster: 'RP3002' },
      'node.ident': perNode,
      'node.advertised': perNode,
      'node.fingerprint': perNode,
      'node.metadata-server': perNode,
      'node.cluster-state': perNode,
      'node.linearizable-read': perNode,
      'metadata.stored': {
        nodes_config: 'ok',
        partition_table: 'ok',
        bifrost_config: 'ok',
        schema_registry: 'ok',
        rule_book: 'ok',
        pp_epoch_0: 'ok',
        pp_epoch_1: 'ok',
      },
      'metadata.lost-registry-codecs': { cluster: 'ok' },
      'metadata.stored-after': { cluster: 'ok' },
      'metadata.store-health': { cluster: 'ok' },
      'partitions.crashing-replicas': { cluster: 'ok' },
      'metadata.write-counts': { cluster: 'ok' },
      'node.clock': perNode,
      'metadata.nodes-config': { cluster: 'ok' },
      'metadata.partition-table': { cluster: 'ok' },
      'metadata.logs': { cluster: 'ok' },
      'partition.epoch': { '0': 'ok', '1': 'ok' },
      'node.settings': { N1: 'RP3002', N2: 'RP3002', N3: 'RP3002' },
      'partition.trim-point': { '0': 'RP3002', '1': 'RP3002' },
    })
    expect(snapshot.nodes.map(({ key, id, registered }) => ({ key, id, registered }))).toEqual(
      [1, 2, 3].map((id) => ({ key: `N${id}`, id, registered: true })),
    )
    expect(new Set(snapshot.nodes.map(({ address }) => address))).toEqual(
      new Set(nodes.map(({ address }) => address)),
    )
    expect(lifecycleOf(snapshot).state).toBe('serving')
    expect(snapshot.cost.effects).toEqual(['linearizable-read', 'local-read'])
    // A request that is cancelled before it is sent is also counted, and so are the 6 queries that the nodes do not know.
    const seen = nodes.flatMap(({ calls }) => calls).length
    expect(snapshot.cost.rpcs).toBeGreaterThanOrEqual(seen)
    expect(snapshot.cost.rpcs).toBeLessThanOrEqual(seen + 9)
    expect(snapshot.cost.rpcs).toBeLessThanOrEqual(budget(3, 2))
    for (const { calls, address } of nodes) {
      expect(
        calls.filter((call) => !call.includes('Version') && !call.startsWith('direct')).toSorted(),
      ).toEqual(
        expect.arrayContaining(['GetClusterState', 'GetIdent', 'Get nodes_config', 'Status'].toSorted()),
      )
      expect(calls.filter((call) => call === 'GetIdent')).toEqual(['GetIdent'])
      expect(calls.filter((call) => call.startsWith('GetMetadata'))).toEqual(
        address === a.address ? ['GetMetadata NODES_CONFIGURATION'] : [],
      )
      // Versions are read again only if a node has a newer one than the store had.
      expect(calls.filter((call) => call.endsWith('GetVersion partition_table'))).toEqual([])
    }
  })

  it('is asked again only for the versions of keys that have changed', async () => {
    await using fake = await three()
    const { default: recorded } = await import('./recorded/answers.json', { with: { type: 'json' } })
    // The last value of a field counts. This is field 13, the version of the partition table.
    const newer = Buffer.from([13 << 3, 99])
    for (const [index, node] of fake.nodes.entries()) {
      const ident = Buffer.from(recorded.healthy.nodes[index]?.GetIdent ?? '', 'base64')
      node.behave('GetIdent', Buffer.concat([ident, newer]))
    }
    await using cluster = clusterAt([fake.a.address])
    const snapshot = await cluster.collect()
    const versions = fake.nodes.flatMap(({ calls }) => calls.filter((call) => call.includes('GetVersion')))
    expect(versions).toEqual([expect.stringContaining('GetVersion partition_table')])
    expect(gists(snapshot)['metadata.stored-after']).toEqual({ cluster: 'ok' })
  })

  it('has equal digests for the values in the store and in the caches', async () => {
    await using fake = await three()
    const { a } = fake
    await using cluster = clusterAt([a.address])
    const snapshot = await cluster.collect({ needs: caches.union(new Set([facts.stored.id])) })
    const digest = (fact: typeof facts.stored | typeof facts.cachedNodesConfiguration, subject: string) => {
      const read = factOf(snapshot, fact, subject)
      return read.status === 'collected' ? read.value?.digest : undefined
    }
    const stored = digest(facts.stored, 'nodes_config')
    expect(stored).toMatch(/^[0-9a-f]{64}$/)
    for (const node of ['N1', 'N2', 'N3']) expect(digest(facts.cachedNodesConfiguration, node)).toBe(stored)
  })

  it('is not asked twice if a given address is an alias of an advertised one', async () => {
    await using fake = await three()
    const { a, b, c } = fake
    const alias = a.address.replace('127.0.0.1', 'localhost')
    // The grace for aliases never ends, so that a slow machine gives the same calls.
    await using cluster = clusterAt([alias, b.address], { sleep: () => new Promise(() => undefined) })
    const snapshot = await cluster.collect({ needs: caches.union(new Set([facts.advertised.id])) })
    expect(nodeGists(snapshot)).toEqual({ N1: 'ok', N2: 'ok', N3: 'ok' })
    expect(a.calls.filter((call) => call.startsWith('GetMetadata')).toSorted()).toEqual([
      'GetMetadata LOGS',
      'GetMetadata NODES_CONFIGURATION',
      'GetMetadata PARTITION_TABLE',
    ])
    // Once to read it, once to see which node answers at its advertised address.
    expect(a.calls.filter((call) => call === 'GetIdent')).toHaveLength(2)
    expect(gists(snapshot)['node.advertised']).toEqual({ N1: 'ok', N2: 'ok', N3: 'ok' })
    expect(snapshot.nodes.filter(({ address }) => address === alias)).toHaveLength(1)
    expect(c.calls.filter((call) => call === 'GetIdent')).toHaveLength(1)
  })

  it('is asked for large facts even if another given address does not answer', async () => {
    await using fake = await three()
    await using silent = await silentServer()
    await using cluster = clusterAt([silent.address, fake.a.address], { rpcTimeoutMs: 2_000 })
    const snapshot = await cluster.collect()
    expect(gists(snapshot)['node.cluster-state']).toEqual({ N1: 'ok', N2: 'ok', N3: 'ok' })
    expect(gists(snapshot)['address.contact']).toMatchObject({ [fake.a.address]: 'ok' })
  })

  it('is only asked for the needed facts', async () => {
    await using fake = await three()
    const { a, nodes } = fake
    await using cluster = clusterAt([a.address])
    const snapshot = await cluster.collect({ needs: new Set() })
    expect(Object.keys(snapshot.facts).toSorted()).toEqual(foundationFacts.map(({ id }) => id).toSorted())
    expect(nodeGists(snapshot)).toEqual({ N1: 'ok', N2: 'ok', N3: 'ok' })
    expect(
      nodes.map(({ calls }) => calls.filter((call) => !call.includes('Version')).length).toSorted(),
    ).toEqual([1, 1, 3])
  })

  it('is not discovered with a single address, and the other nodes are not reported as dead', async () => {
    await using fake = await three()
    const { a, b } = fake
    await using cluster = clusterAt([a.address], { singleAddress: true })
    const snapshot = await cluster.collect()
    expect(Object.values(nodeGists(snapshot)).toSorted()).toEqual(['RP6005', 'RP6005', 'ok'])
    expect(gists(snapshot)['partition.epoch']).toEqual({ '0': 'ok', '1': 'ok' })
    expect(b.calls).toEqual([])
  })
})

describe('collecting from a faulty cluster', () => {
  it('reports a node that is down, and reads the others', async () => {
    await using fake = await three()
    const { a, b, c } = fake
    await c[Symbol.asyncDispose]()
    // The recording shows it alive for ever.
    for (const { behave } of [a, b])
      behave('GetClusterState', { status: status.UNAVAILABLE, details: 'svc is not ready yet' })
    await using cluster = clusterAt([a.address, b.address])
    const snapshot = await cluster.collect()
    expect(Object.values(nodeGists(snapshot)).toSorted()).toEqual(['RP2101', 'ok', 'ok'])
    expect(gists(snapshot)['metadata.stored']).toEqual({
      nodes_config: 'ok',
      partition_table: 'ok',
      bifrost_config: 'ok',
      schema_registry: 'ok',
      rule_book: 'ok',
      pp_epoch_0: 'ok',
      pp_epoch_1: 'ok',
    })
    expect(lifecycleOf(snapshot).state).toBe('degraded')
  })

  it('asks nodes that do not answer only once, and reads the rest', async () => {
    await using fake = await three()
    const { a, b, c } = fake
    for (const node of [b, c]) node.behave('*', 'hang')
    await using cluster = clusterAt([a.address, b.address], { rpcTimeoutMs: 1_500 })
    const snapshot = await cluster.collect()
    expect(Object.values(nodeGists(snapshot)).toSorted()).toEqual(['RP3001', 'RP3001', 'ok'])
    expect(gists(snapshot)['partition.epoch']).toEqual({ '0': 'ok', '1': 'ok' })
    for (const node of [b, c]) expect(node.calls.filter((call) => call === 'GetIdent')).toEqual(['GetIdent'])
  })

  it('distinguishes a process that never answers from an unreachable host', async () => {
    await using silent = await silentServer()
    await using fake = await three()
    const { a } = fake
    await using cluster = clusterAt([silent.address, a.address], { connectTimeoutMs: 1_500 })
    const snapshot = await cluster.collect()
    expect(gists(snapshot)['address.contact']).toEqual({ [silent.address]: 'RP3001', [a.address]: 'ok' })
    expect(nodeGists(snapshot)).toEqual({ N1: 'ok', N2: 'ok', N3: 'ok' })
    expect(gists(snapshot)['metadata.partition-table']).toEqual({ cluster: 'ok' })
  })

  it('reads the store through another node if the first one cannot', async () => {
    await using fake = await three()
    const { a, b } = fake
    for (const question of ['Get nodes_config', 'Get partition_table', 'Get bifrost_config']) {
      a.behave(question, 'hang')
      a.behave(`direct ${question}`, 'hang')
    }
    await using cluster = clusterAt([a.address, b.address], { rpcTimeoutMs: 1_500 })
    const snapshot = await cluster.collect()
    expect(gists(snapshot)['metadata.stored']).toEqual({
      nodes_config: 'ok',
      partition_table: 'ok',
      bifrost_config: 'ok',
      schema_registry: 'ok',
      rule_book: 'ok',
      pp_epoch_0: 'ok',
      pp_epoch_1: 'ok',
    })
    expect(Object.values(gists(snapshot)['node.linearizable-read'] ?? {}).toSorted()).toEqual([
      'RP3001',
      'ok',
      'ok',
    ])
  })

  it('falls back to the caches, without epochs, if no node can read the store', async () => {
    await using fake = await three()
    const { a, nodes } = fake
    for (const node of nodes) {
      for (const key of ['nodes_config', 'partition_table', 'bifrost_config']) {
        node.behave(`Get ${key}`, {
          status: 14,
          details: 'other error: [retryable] [http://127.0.0.1:5122/] not leader',
        })
        node.behave(`direct Get ${key}`, { status: 14, details: 'not leader' })
      }
    }
    await using cluster = clusterAt([a.address])
    const snapshot = await cluster.collect()
    expect(gists(snapshot)).toMatchObject({
      'metadata.nodes-config': { cluster: 'ok' },
      'metadata.partition-table': { cluster: 'ok' },
      'metadata.logs': { cluster: 'ok' },
      'metadata.stored': { nodes_config: 'RP4003', partition_table: 'RP4003', pp_epoch_0: 'RP4003' },
      'metadata.stored-after': { cluster: 'RP4003' },
      'partition.epoch': { '0': 'RP4003', '1': 'RP4003' },
      'node.linearizable-read': { N1: 'RP4003', N2: 'RP4003', N3: 'RP4003' },
    })
    expect(nodes.flatMap(({ calls }) => calls).filter((call) => call.includes('pp_epoch'))).toEqual([])
    expect(snapshot.cost.rpcs).toBeLessThanOrEqual(budget(3, 2))
    expect(lifecycleOf(snapshot).state).toBe('metadata-unavailable')
  })

  it('keeps nodes of another cluster apart, even if they have the same IDs', async () => {
    await using fake = await three()
    const { a } = fake
    await using others = await fakeCluster('other')
    const stranger = others.nodes[0]?.address ?? ''
    await using cluster = clusterAt([a.address, stranger])
    const snapshot = await cluster.collect()
    expect(snapshot.nodes.map(({ key, id, registered }) => ({ key, id, registered }))).toEqual([
      { key: 'N1', id: 1, registered: true },
      { key: 'N2', id: 2, registered: true },
      { key: 'N3', id: 3, registered: true },
      { key: stranger, id: 1, registered: false },
    ])
    expect(factOf(snapshot, facts.addressContact, stranger)).toMatchObject({ value: { node: stranger } })
    expect(lifecycleOf(snapshot).state).toBe('split')
  })

  it('sees that the metadata store was replaced by that of another cluster', async () => {
    await using fake = await three()
    const { default: recorded } = await import('./recorded/answers.json', { with: { type: 'json' } })
    const replaced = Buffer.from(recorded.other.nodes[0]?.['Get nodes_config'] ?? '', 'base64')
    for (const node of fake.nodes) {
      node.behave('Get nodes_config', replaced)
      node.behave('direct Get nodes_config', replaced)
    }
    await using cluster = clusterAt([fake.a.address])
    const snapshot = await cluster.collect()
    expect(lifecycleOf(snapshot).state).toBe('split')
  })

  it('reports which node answers at the address of another', async () => {
    await using fake = await three()
    const { a, b } = fake
    const identOf = async (node: FakeNode) => {
      await using cluster = clusterAt([node.address], { singleAddress: true })
      const snapshot = await cluster.collect({ needs: new Set() })
      return snapshot.nodes.find(({ address }) => address === node.address)?.key ?? ''
    }
    const [first, second] = [await identOf(a), await identOf(b)]
    const recordedIdents = await import('./recorded/answers.json', { with: { type: 'json' } })
    const [one, two] = recordedIdents.default.healthy.nodes
    a.behave('GetIdent', Buffer.from(two?.GetIdent ?? '', 'base64'))
    b.behave('GetIdent', Buffer.from(one?.GetIdent ?? '', 'base64'))
    await using cluster = clusterAt([a.address])
    const snapshot = await cluster.collect()
    const answering = (key: string) => {
      const fact = factOf(snapshot, facts.advertised, key)
      return fact.status === 'collected' ? `N${fact.value.nodeId?.id}` : fact.error.code
    }
    expect([answering(first), answering(second)]).toEqual([second, first])
  })

  it('returns a coded error for a response and for a value that cannot be decoded', async () => {
    await using fake = await three()
    const { a, nodes } = fake
    for (const node of nodes) {
      node.behave('GetClusterState', Buffer.from([0xff, 0xff, 0xff]))
      node.behave('direct Get pp_epoch_1', damagedValue)
      node.behave('Get pp_epoch_1', damagedValue)
    }
    await using cluster = clusterAt([a.address])
    const snapshot = await cluster.collect()
    expect(gists(snapshot)).toMatchObject({
      'node.cluster-state': { N1: 'RP5002', N2: 'RP5002', N3: 'RP5002' },
      'partition.epoch': { '0': 'ok', '1': 'RP5001' },
      'metadata.stored': { pp_epoch_1: 'ok' },
    })
    expect(factOf(snapshot, facts.stored, 'pp_epoch_1')).toMatchObject({
      value: { version: 7, bodyVersion: null, bytes: 4, codec: 116, digest: null },
    })
  })

  it('ends after an abort, with what it has read', async () => {
    await using fake = await three()
    const { a, b } = fake
    b.behave('*', 'hang')
    const abort = new AbortController()
    await using cluster = clusterAt([a.address, b.address], { rpcTimeoutMs: 3_600_000 })
    setTimeout(() => abort.abort(), 1_500)
    const snapshot = await cluster.collect({ signal: abort.signal })
    expect(Object.values(nodeGists(snapshot)).toSorted()).toEqual(['RP6002', 'ok', 'ok'])
  })

  it('ends at its timeout, and reports it', async () => {
    await using fake = await three()
    const { a, b } = fake
    b.behave('*', 'hang')
    await using cluster = clusterAt([a.address, b.address])
    const snapshot = await cluster.collect({ signal: AbortSignal.timeout(1_500) })
    expect(Object.values(nodeGists(snapshot)).toSorted()).toEqual(['RP6001', 'ok', 'ok'])
  })

  it('does not contact nodes that are to be skipped', async () => {
    await using fake = await three()
    const { a, b } = fake
    b.behave('*', 'hang')
    await using cluster = clusterAt([a.address], { rpcTimeoutMs: 1_500 })
    const first = await cluster.collect()
    const silent = Object.entries(nodeGists(first)).find(([, gist]) => gist === 'RP3001')?.[0] ?? ''
    b.calls.length = 0
    const again = await cluster.collect({ skip: new Set([silent]) })
    expect(nodeGists(again)).toEqual(nodeGists(first))
    expect(b.calls).toEqual([])
  })

  it('returns unavailable facts if nothing listens', async () => {
    const address = `http://127.0.0.1:${await closedPort()}`
    await using cluster = clusterAt([address])
    const snapshot = await cluster.collect()
    expect(snapshot.nodes).toEqual([])
    expect(gists(snapshot)).toMatchObject({
      'address.contact': { [address]: 'RP2101' },
      'metadata.nodes-config': { cluster: 'RP2101' },
    })
    expect(snapshot.cost.rpcs).toBe(0)
    expect(lifecycleOf(snapshot).state).toBe('no-contact')
  })
})

/** GetResponse { value: { version: { value: 7 }, bytes: 'test' } }: no storage codec has the number 116. */
const damagedValue = Buffer.from([0x0a, 0x0a, 0x0a, 0x02, 0x08, 0x07, 0x12, 0x04, ...Buffer.from('test')])
