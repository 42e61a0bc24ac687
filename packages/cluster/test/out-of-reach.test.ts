import { setTimeout as delay } from 'node:timers/promises'
import { facts, type Snapshot } from '@restate-preflight/core'
import { factOf, lifecycleOf } from '@restate-preflight/core/host'
import {
  simulate,
  type SimulatedCluster,
  type SimulationOptions,
} from '@restate-preflight/testkit/simulation'
import { expect, it } from 'vitest'
import { parseAddressMap, type ClusterOptions } from '../src/index.ts'
import { clusterAt, gists, nodeGists } from './support/collecting.ts'
import { closedPort } from './support/fake-node.ts'

/** Time only passes in the simulation. */
const startsAt = new Date('2026-01-01T12:00:00Z')

/** As through a port-forward to n1. The addresses of the other nodes cannot be reached from here. */
const behindOneNode = async (
  cluster: SimulatedCluster,
  options: Partial<ClusterOptions> = {},
): Promise<Snapshot> => {
  const [given = '', ...others] = cluster.addresses
  const nowhere = `http://127.0.0.1:${await closedPort()}`
  await using opened = clusterAt([given], {
    addressMap: parseAddressMap(Object.fromEntries(others.map((address) => [address, nowhere]))),
    now: () => cluster.now(),
    sleep: (ms) => cluster.advance(ms),
    ...options,
  })
  return await opened.collect()
}

/** Node IDs do not have to match the names. */
const gistsByName = (snapshot: Snapshot): Readonly<Record<string, string | undefined>> =>
  Object.fromEntries(snapshot.nodes.map(({ key, name }) => [name, nodeGists(snapshot)[key]]))

it('a node is only out of reach, not dead, if an admin still hears it afterwards', async () => {
  await using cluster = await simulate({ startsAt })
  const snapshot = await behindOneNode(cluster)
  expect(nodeGists(snapshot)).toEqual({ N1: 'ok', N2: 'RP6006', N3: 'RP6006' })
  for (const [fact, bySubject] of Object.entries(gists(snapshot))) {
    // An admin node reads the settings of all nodes.
    const gist = fact === facts.settings.id ? 'ok' : 'RP6006'
    if (fact.startsWith('node.')) expect(bySubject).toMatchObject({ N2: gist, N3: gist })
  }
  const ident = factOf(snapshot, facts.ident, 'N2')
  expect(ident.status === 'unavailable' && ident.error).toMatchObject({
    target: 'N2',
    message: 'this machine cannot reach n3 (N2) (connection refused), but n1 (N1) reports it as alive',
  })
  expect(lifecycleOf(snapshot).state).toBe('serving')
})

it.each([
  ['was just killed', 'kill'],
  ['has just begun to hang', 'hang'],
] as const)('a node that %s is not out of reach, even if the admin has not noticed yet', async (_, end) => {
  await using cluster = await simulate({ startsAt })
  await cluster[end]('n3')
  const snapshot = await behindOneNode(cluster)
  expect(gistsByName(snapshot)).toEqual({ n1: 'ok', n2: 'RP6006', n3: 'RP2101' })
})

it('a node that accepts connections and does not answer is not out of reach', async () => {
  await using cluster = await simulate({ startsAt })
  await cluster.hang('n3')
  const snapshot = await behindOneNode(cluster, { addressMap: new Map(), rpcTimeoutMs: 2_000 })
  expect(gistsByName(snapshot)).toEqual({ n1: 'ok', n2: 'ok', n3: 'RP3001' })
})

it('a node that was down and has just started is not out of reach', async () => {
  await using cluster = await simulate({ startsAt })
  await cluster.kill('n3')
  await cluster.advance(3_000)
  const snapshot = await behindOneNode(cluster, {
    addressMap: new Map(),
    sleep: async (ms) => {
      await cluster.start('n3')
      await cluster.advance(ms)
    },
  })
  expect(gistsByName(snapshot)).toEqual({ n1: 'ok', n2: 'ok', n3: 'RP2101' })
})

it('no node is out of reach if no admin can be asked', async () => {
  const roles = ['worker', 'log-server', 'metadata-server'] as const
  const nodes: SimulationOptions['nodes'] = [{ roles }, {}, {}]
  await using cluster = await simulate({ nodes, startsAt })
  const snapshot = await behindOneNode(cluster)
  expect(Object.values(nodeGists(snapshot)).toSorted()).toEqual(['RP2101', 'RP2101', 'ok'])
})

it('a dead node is distinguished from one that is out of reach in real time as well', async () => {
  await using cluster = await simulate()
  await cluster.kill('n3')
  const snapshot = await behindOneNode(cluster, { now: () => new Date(), sleep: (ms) => delay(ms) })
  expect(gistsByName(snapshot)).toEqual({ n1: 'ok', n2: 'RP6006', n3: 'RP2101' })
})
