/** Which answers lead a collection to further nodes. */
import { errorRecord, facts, valueOf } from '@restate-preflight/core'
import type { NodesConfiguration } from '@restate-preflight/core/model'
import { expect, it } from 'vitest'
import { parseAddress } from '../src/address.ts'
import type { Collection } from '../src/collect/collection.ts'
import { planFor } from '../src/collect/plan.ts'
import { contactGiven, contactPeer, contactRegistered } from '../src/collect/rounds.ts'
import { createChanges, createTaskGroup } from '../src/collect/signals.ts'
import { createMeter } from '../src/transport/meter.ts'
import { openSessions } from '../src/transport/sessions.ts'
import { clusterAt, gists } from './support/collecting.ts'
import { fakeCluster } from './support/fake-node.ts'

/** A collection of a healthy cluster that is driven by hand. N1 is the only address that can be given. */
const startCollection = async () => {
  const cluster = await fakeCluster()
  const [n1 = '', n2 = ''] = cluster.nodes.map(({ address }) => address)
  await using opened = clusterAt([n1])
  const stored = valueOf(await opened.collect(), facts.nodesConfiguration) ?? expect.unreachable()
  const sessions = openSessions({ addresses: [] }, () => new Date())
  const { signal } = new AbortController()
  const call = { signal, meter: createMeter() }
  const followed: NodesConfiguration[] = []
  const collection: Collection = {
    context: {
      addresses: [parseAddress(n1)],
      singleAddress: false,
      plan: planFor(new Set([facts.linearizableRead.id, facts.cachedNodesConfiguration.id])),
      signal,
      now: () => new Date(),
      sleep: async () => {},
      session: sessions.of,
      skipped: () => undefined,
    },
    call,
    largeCall: call,
    contacts: new Map(),
    skipped: new Map(),
    changes: createChanges(),
    tasks: createTaskGroup(),
    store: {},
    found: {
      nodesConfiguration: (value) => followed.push(value),
      partitionTable: () => {},
      unprovisionedPeer: () => {},
    },
  }
  return {
    collection,
    n2,
    onlyN2: { ...stored, nodes: stored.nodes.filter(({ address }) => address.startsWith(n2)) },
    /** The configurations that were found since the last call. */
    settle: async () => {
      await collection.tasks.settled()
      return followed.splice(0)
    },
    [Symbol.asyncDispose]: async () => {
      sessions.close()
      await cluster[Symbol.asyncDispose]()
    },
  }
}

it('follows the nodes that the metadata server of a waiting node knows', async () => {
  await using started = await startCollection()
  await contactPeer(started.collection, errorRecord('RP4001', { peer: started.n2 }))
  expect(await started.settle()).not.toEqual([])
})

it.each([
  ['belongs to the cluster that lists it', {}, false, true],
  ['belongs to another cluster', { clusterFingerprint: '1' }, false, false],
  ['belongs to another cluster, which was also given', { clusterFingerprint: '1' }, true, true],
])('decides whether to follow a registered address that %s', async (_, change, isGiven, isFollowed) => {
  await using started = await startCollection()
  if (isGiven) contactGiven(started.collection)
  await started.settle()
  await contactRegistered(started.collection, { ...started.onlyN2, ...change })
  expect((await started.settle()).length > 0).toBe(isFollowed)
})

it('reads a node at its registered address although another address has led to it', async () => {
  await using started = await startCollection()
  const { collection, n2, onlyN2 } = started
  await contactPeer(collection, errorRecord('RP4001', { peer: n2.replace('127.0.0.1', 'localhost') }))
  await started.settle()
  await contactRegistered(collection, onlyN2)
  await started.settle()
  expect(collection.contacts.get(n2)?.identOnly).toBe(false)
})

it('reads optional keys through a slow node after the other nodes have failed', async () => {
  await using cluster = await fakeCluster()
  const [n1, n2, n3] = cluster.nodes
  const failure = { status: 13, details: 'internal error' }
  for (const node of [n1, n2, n3])
    for (const key of ['partition_table', 'bifrost_config'])
      for (const way of ['Get', 'direct Get']) node?.behave(`${way} ${key}`, failure)
  for (const node of [n1, n2]) node?.behave('Get nodes_config', failure)
  n3?.behave('Get nodes_config', 'late')
  await using opened = clusterAt([n1?.address ?? ''])
  expect(gists(await opened.collect())[facts.stored.id]).toMatchObject({ schema_registry: 'ok' })
})
