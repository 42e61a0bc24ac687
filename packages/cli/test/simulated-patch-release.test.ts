/** Restate 1.8.2, as far as its source shows how it behaves. */
import { facts, valueOf, valuesOf } from '@restate-preflight/core'
import { isCounted } from '@restate-preflight/core/host'
import { type SnapshotSource, systemClock } from '@restate-preflight/engine'
import { openCluster, parseAddresses, parseAddressMap } from '@restate-preflight/cluster'
import { canI } from '@restate-preflight/maintenance'
import { deployment, openCalls, service } from '@restate-preflight/testkit'
import { simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { describe, expect, it } from 'vitest'
import { checkSimulated } from './simulated.ts'
import { summary } from './summary.ts'

const startsAt = new Date('2026-01-01T12:00:00Z')
const version = '1.8.2'

const expectHealthy = async (
  cluster: SimulatedCluster,
  options: Parameters<typeof checkSimulated>[1] = {},
) => {
  const { report, recording } = await checkSimulated(cluster, { settleMs: 30_000, ...options })
  const problems = report.findings.filter(isCounted).map(({ check, message }) => `${check} ${message}`)
  expect([problems, summary(report)]).toMatchObject([[], { exitCode: 0, unknown: [], error: [] }])
  return recording
}

const open = (cluster: SimulatedCluster) =>
  openCluster({
    addresses: parseAddresses(cluster.addresses),
    now: () => cluster.now(),
    sleep: (ms) => cluster.advance(ms),
    ...(cluster.adminUrl !== null && {
      admin: async () => ({
        url: cluster.adminUrl ?? '',
        tls: {},
        connectTimeoutMs: 10_000,
        timeoutMs: 10_000,
      }),
    }),
  })

/** The answer, and the time of the cluster that it took. */
const askToUpgrade = async (cluster: SimulatedCluster, name: string, to: string) => {
  await using live = open(cluster)
  const source: SnapshotSource = {
    live: true,
    collect: ({ needs, signal }) => live.collect({ needs, signal }),
  }
  const startedMs = cluster.now().getTime()
  const { report } = await canI({
    ...{
      tool: { name: 'restate-preflight', version: '0.0.0' },
      source,
      checks: [],
      signal: new AbortController().signal,
    },
    ...{ step: 'upgrade', nodes: { names: [name] }, to, waitMs: 300_000 },
    clock: { ...systemClock, now: () => cluster.now().getTime(), sleep: (ms) => cluster.advance(ms) },
  })
  return { answer: report.answer, because: report.because, tookMs: cluster.now().getTime() - startedMs }
}

describe('a simulated cluster with 1.8.2', { timeout: 120_000 }, () => {
  it.each([1, 3, 5])('is healthy with %i nodes', async (nodes) => {
    await using cluster = await simulate({ startsAt, version, nodes, partitions: 8 })
    await expectHealthy(cluster)
    await expectHealthy(cluster, { costly: true })
  })

  it('keeps the replicas of a dead node for five minutes', async () => {
    await using cluster = await simulate({ startsAt, version, nodes: 5, partitions: 8 })
    const hasReplicas = async () => {
      const { recording } = await checkSimulated(cluster, { confirm: 'off' })
      const { id } = cluster.node('n3')
      return [...valuesOf(recording, facts.epoch).values()].some((epoch) =>
        epoch?.current.replicaSet.includes(id ?? 0),
      )
    }
    await cluster.kill('n3')
    await cluster.advance(280_000)
    expect(await hasReplicas()).toBe(true)
    await cluster.advance(30_000)
    expect(await hasReplicas()).toBe(false)
  })

  it('passes the gate before its leaders have returned to a node', async () => {
    await using cluster = await simulate({ startsAt, version, partitions: 24 })
    const countLed = async () =>
      [...valuesOf(await expectHealthy(cluster), facts.epoch).values()].filter(
        (epoch) => epoch?.leader?.nodeId.id === cluster.node('n3').id,
      ).length
    const before = await countLed()
    await cluster.run([
      { do: 'kill', node: 'n3' },
      { do: 'advance', ms: 20_000 },
      { do: 'start', node: 'n3' },
      { do: 'advance', ms: 5_000 },
    ])
    expect([before > 0, await countLed()]).toEqual([true, 0])
    await cluster.settle()
    expect(await countLed()).toBe(before)
  })

  it('is upgraded from 1.8.1 without a long wait, a finding or a query that fails', async () => {
    const calls = { service: 'Cart', count: 3, oldestSeconds: 2 }
    const services = {
      deployments: [deployment()],
      services: [service()],
      invocations: {
        open: [openCalls({ status: 'ready' }), openCalls({ status: 'running', maxIdleSeconds: 90 })],
        succeeded: [],
        delivering: [],
      },
      callsWithoutSlot: [calls],
    }
    await using cluster = await simulate({ startsAt, partitions: 24, services })
    const since = await expectHealthy(cluster)
    const statusesOfView: number[] = []
    for (const { name } of cluster.nodes) {
      const asked = await askToUpgrade(cluster, name, version)
      expect(asked).toMatchObject({ answer: 'yes', tookMs: expect.toSatisfy((ms: number) => ms < 30_000) })
      await cluster.run([
        { do: 'kill', node: name },
        { do: 'advance', ms: 10_000 },
        { do: 'upgrade', node: name, version },
        // Until the simulated logs have the node in their nodesets again, which takes as long in each version.
        { do: 'advance', ms: 5_000 },
      ])
      await expectHealthy(cluster, { since, costly: true })

      const body = JSON.stringify({
        query: '-- restate-preflight: partitions\nSELECT status FROM sys_invocation',
      })
      statusesOfView.push((await fetch(`${cluster.adminUrl}/query`, { method: 'POST', body })).status)
      await using live = open(cluster)
      const snapshot = await live.collect({
        needs: new Set([facts.callsWithoutSlot.id, facts.stalledCalls.id]),
      })
      expect([valueOf(snapshot, facts.callsWithoutSlot), valueOf(snapshot, facts.stalledCalls)]).toEqual([
        [calls],
        [],
      ])
    }
    expect(statusesOfView).toEqual([500, 500, 200])
  })

  it('refuses a downgrade without waiting', async () => {
    await using cluster = await simulate({ startsAt, version })
    expect(await askToUpgrade(cluster, 'n1', '1.8.1-hotfix.2')).toMatchObject({
      answer: 'no',
      tookMs: expect.toSatisfy((ms: number) => ms < 30_000),
    })
  })

  it('is read through the addresses that its nodes advertise for outside tools', async () => {
    const nodes = [{}, { isPublished: true }, {}]
    await using cluster = await simulate({ startsAt, version, nodes })
    const read = async (reaching: readonly string[]) => {
      const { recording } = await checkSimulated(cluster, { reaching, confirm: 'off' })
      const addresses = recording.nodes.filter(
        ({ key }) => valueOf(recording, facts.ident, key) !== undefined,
      )
      return Object.fromEntries(addresses.map(({ name, address }) => [name, new URL(address).hostname]))
    }
    expect(await read(['n1'])).toEqual({ n1: '127.0.0.1', n2: 'localhost' })
    expect(await read(['n1', 'n2'])).toEqual({ n1: '127.0.0.1', n2: '127.0.0.1' })
    await expectHealthy(cluster, { reaching: ['n1', 'n3'] })
  })

  it('does not take another cluster at such an address for its node', async () => {
    await using cluster = await simulate({ startsAt, version, nodes: [{}, { isPublished: true }, {}] })
    await using other = await simulate({ startsAt, version, seed: 2 })
    const { address, id } = cluster.node('n2')
    const twin = other.nodes.find((node) => node.id === id)?.address ?? ''
    await using live = openCluster({
      addresses: parseAddresses(cluster.addresses.slice(0, 1)),
      addressMap: parseAddressMap({
        [address]: 'http://127.0.0.1:9',
        [address.replace('127.0.0.1', 'localhost')]: twin,
      }),
      now: () => cluster.now(),
      sleep: (ms) => cluster.advance(ms),
    })
    const snapshot = await live.collect()
    expect([snapshot.nodes.length, valuesOf(snapshot, facts.ident).has(`N${id}`)]).toEqual([3, false])
  })
})
