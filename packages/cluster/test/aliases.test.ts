import { connect, createServer } from 'node:net'
import { facts, type FactDefinition, type Snapshot } from '@restate-preflight/core'
import { factOf } from '@restate-preflight/core/host'
import { simulate } from '@restate-preflight/testkit/simulation'
import { describe, expect, it } from 'vitest'
import { clusterAt } from './support/collecting.ts'
import { fakeCluster } from './support/fake-node.ts'
import { serving } from './support/serving.ts'

const large: readonly FactDefinition<unknown>[] = [
  facts.cachedLogs,
  facts.clusterState,
  facts.gossip,
  facts.metrics,
]
const needs = new Set([...large, facts.stored, facts.cachedNodesConfiguration].map(({ id }) => id))

const collectFrom = async (addresses: readonly string[]): Promise<Snapshot> => {
  await using cluster = clusterAt(addresses)
  return await cluster.collect({ needs })
}

const wasRead = (snapshot: Snapshot): readonly string[] =>
  large.flatMap((fact) =>
    snapshot.nodes
      .filter(({ key }) => factOf(snapshot, fact, key).status === 'collected')
      .map(({ key }) => `${fact.id} of ${key}`),
  )

describe('two given addresses of one node', () => {
  it('are one node', async () => {
    await using cluster = await simulate()
    const { address } = cluster.node('n1')
    const one = await collectFrom([address])
    const both = await collectFrom([address, address.replace('127.0.0.1', 'localhost')])
    expect(wasRead(both)).toHaveLength(large.length * 3)
    expect(wasRead(both)).toEqual(wasRead(one))
    expect(both.nodes).toEqual(one.nodes)
  })

  it('are two nodes if they belong to two clusters with the same IDs', async () => {
    await using here = await simulate({ nodes: 1, seed: 1 })
    await using there = await simulate({ nodes: 1, seed: 2 })
    const given = [here, there].flatMap(({ addresses }) => addresses)
    const snapshot = await collectFrom(given)
    expect(snapshot.nodes.map(({ key }) => key)).toEqual(['N1', there.addresses[0]])
    expect(wasRead(snapshot)).toHaveLength(large.length * 2)
  })
})

it('the metrics behind a load balancer are from the same node as all other replies', async () => {
  await using cluster = await simulate()
  const [first, second] = ['n1', 'n2'].map((name) => Number(new URL(cluster.node(name).address).port))
  let requests = 0
  const balancer = createServer((client) => {
    client
      .on('error', () => undefined)
      .once('data', (start) => {
        const isForMetrics = start.toString('latin1').startsWith('GET ')
        const port = isForMetrics && requests++ % 2 === 0 ? second : first
        const server = connect(port ?? 0, '127.0.0.1').on('error', () => undefined)
        server.write(start)
        client.pipe(server).pipe(client)
      })
  })
  await using served = await serving(balancer)
  const snapshot = await collectFrom([`http://127.0.0.1:${served.port}`])
  expect(requests).toBe(2)
  const [n1, n2] = ['n1', 'n2'].map((name) => snapshot.nodes.find((node) => node.name === name)?.key ?? '')
  const metrics = (key = '') => factOf(snapshot, facts.metrics, key)
  expect([metrics(n1).status, metrics(n2).status]).toEqual(['collected', 'collected'])
})

it('a single given address is asked everything at once, even if it does not identify itself', async () => {
  await using fake = await fakeCluster()
  const [node] = fake.nodes
  node?.behave('GetIdent', 'hang')
  await using cluster = clusterAt([node?.address ?? ''], { singleAddress: true, rpcTimeoutMs: 2_000 })
  const collecting = cluster.collect()
  await expect.poll(() => node?.calls, { timeout: 1_500 }).toContain('GetClusterState')
  await collecting
})
