import { mkdtempSync, rmSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import {
  forecastReport,
  type History,
  historyReader,
  metrics,
  openHistory,
  trendReport,
} from '../src/index.ts'
import { minute, runAt } from './runs.ts'

const dayMinutes = 1_440

/** N2 has a pool with this usage in percent and stored logs of this size in GB; a metadata value has this size in MiB; log 1 ends at this LSN. */
const cluster = (usedPercent: number, megabytes: number, gigabytes: number, lastLsn: number) =>
  clusterBuilder({ partitions: 2 })
    .change(
      facts.metrics,
      (own) => ({
        ...own,
        memoryPools: [{ name: 'gossip', usedBytes: usedPercent, capacityBytes: 100 }],
        databases: (own.databases ?? []).map((database) =>
          database.name === 'log-server' ? { ...database, fileBytes: gigabytes * 1e9 } : database,
        ),
      }),
      'N2',
    )
    .change(facts.stored, (value) => value && { ...value, bytes: megabytes * 1_024 ** 2 }, 'partition_table')
    .set(facts.trimPoint, '12', '0')
    .set(facts.trimPoint, '30', '1')
    .change(
      facts.clusterState,
      (view) => ({
        ...view,
        nodes: view.nodes.map((node) =>
          node.state === 'alive'
            ? { ...node, partitions: node.partitions.map((replica) => appliedUntil(replica, lastLsn)) }
            : node,
        ),
      }),
      'N1',
    )
    .change(facts.settings, (own) => ({ ...own, 'metadata-client.message-size-limit': '32.0 MiB' }), 'N1')

const appliedUntil = <Replica extends { readonly partitionId: number }>(replica: Replica, lsn: number) =>
  replica.partitionId === 1 ? { ...replica, lastAppliedLsn: String(lsn) } : replica

describe('reports about recorded numbers', () => {
  let folder: string
  let history: History
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'history-'))
    history = await openHistory(join(folder, 'history.db'))
    for (let hour = 0; hour <= 7 * 24; hour += 3)
      await history.record(
        await runAt(hour * 60, {
          cluster: cluster(10 + (5 * hour) / 24, 4 + hour / 24, 100 + hour / 12, 100 + 50 * hour),
        }),
      )
  })
  afterAll(async () => {
    await history[Symbol.asyncDispose]()
    rmSync(folder, { recursive: true })
  })
  const recorded = async () => {
    const [only] = await history.clusters()
    if (only === undefined) throw new Error('nothing was recorded')
    return only
  }
  const trendOf = async (id: string, node: string | null = null) => {
    const metric = metrics.find((one) => one.id === id)
    if (metric === undefined) throw new Error(`unknown metric ${id}`)
    return trendReport(history, await recorded(), { metric, node, service: null, from: minute(dayMinutes) })
  }

  it('show a number of the cluster', async () => {
    const { series, ...report } = await trendOf('metadata-size')
    expect(report).toMatchObject({
      metric: { id: 'metadata-size', unit: 'bytes' },
      from: '2026-01-06T12:00:00.000Z',
      until: '2026-01-12T12:00:00.000Z',
    })
    expect(series).toHaveLength(1)
    expect(series[0]).toMatchObject({ node: null, minimum: 5 * 1_024 ** 2, maximum: 11 * 1_024 ** 2 })
    expect(series[0]?.samples).toHaveLength(49)
  })

  it('show a number of all nodes or of one', async () => {
    expect((await trendOf('memory-pool-usage')).series.map(({ node, name }) => [node, name])).toEqual([
      ['N1', 'n1'],
      ['N2', 'n2'],
      ['N3', 'n3'],
    ])
    expect((await trendOf('memory-pool-usage', 'N2')).series).toMatchObject([{ node: 'N2', latest: 45 }])
    expect((await trendOf('memory-pool-usage', 'n2')).series).toMatchObject([{ node: 'N2', latest: 45 }])
  })

  it('refuse a node that they cannot show', async () => {
    await expect(trendOf('memory-pool-usage', 'n9')).rejects.toThrow(
      'Unknown node "n9". The nodes are n1, n2, n3.',
    )
    await expect(trendOf('metadata-size', 'n1')).rejects.toThrow(
      'metadata-size is recorded for the cluster, not for each node. Remove --node.',
    )
  })

  it('show how large each database is', async () => {
    const sizes = ['disk-usage', 'partition-store-size', 'log-store-size', 'metadata-store-size']
    expect(await Promise.all(sizes.map(async (id) => (await trendOf(id, 'N2')).series[0]?.latest))).toEqual([
      114e9, 0, 114e9, 0,
    ])
  })

  it('show the length of each log, the longest first', async () => {
    expect((await trendOf('log-length')).series).toMatchObject([
      { node: null, log: '1', minimum: 1_270, latest: 8_470 },
      { node: null, log: '0', latest: 30 },
    ])
    await expect(trendOf('log-length', 'n1')).rejects.toThrow(
      'log-length is recorded for each log, not for each node. Remove --node.',
    )
  })

  const forecastsWith = async (diskCapacityBytes: number | null) =>
    (await forecastReport(history, await recorded(), diskCapacityBytes)).forecasts.map(
      ({ metric, node, log, growthPerDay, limitReached }) => [
        ...[metric.id, node ?? log, growthPerDay && Math.round(growthPerDay)],
        limitReached?.at.slice(0, 10) ?? null,
      ],
    )

  it('forecast when a disk is full', async () => {
    expect(await forecastsWith(132e9)).toContainEqual(['disk-usage', 'N2', 2e9, '2026-01-21'])
  })

  it('forecast when limits are reached, and the growth of disks and logs without a limit', async () => {
    expect(await forecastsWith(null)).toEqual([
      ['memory-pool-usage', 'N2', 5, '2026-01-23'],
      ['metadata-size', null, 1_024 ** 2, '2026-02-02'],
      ['disk-usage', 'N1', 0, null],
      ['disk-usage', 'N2', 2e9, null],
      ['disk-usage', 'N3', 0, null],
      ['memory-pool-usage', 'N1', 0, null],
      ['memory-pool-usage', 'N3', 0, null],
      ['log-length', '1', 1_200, null],
    ])
  })

  it('forecast nothing from numbers that no run of the last day has recorded', async () => {
    const shop = await recorded()
    const later = { ...shop, lastRunAt: shop.lastRunAt + 2 * dayMinutes * 60_000 }
    expect((await forecastReport(history, later, null)).forecasts).toEqual([])
  })

  it('name the logs that grow, for checks', async () => {
    const read = historyReader()
    const { growingLogs } = await read(history, await recorded(), {
      now: minute(7 * dayMinutes),
      diskCapacityBytes: null,
    })
    expect(growingLogs).toEqual(['1'])
  })

  it('are not used for checks after a pause, because they no longer describe the cluster', async () => {
    const limitsAfter = async (days: number) => {
      const until = { now: minute(days * dayMinutes), diskCapacityBytes: null }
      return Object.keys((await historyReader()(history, await recorded(), until)).limits)
    }
    expect(await limitsAfter(7)).toEqual(['memory-pool-usage', 'metadata-size'])
    expect(await limitsAfter(40)).toEqual([])
  })
})

it('lets the seventh daily audit see the limit of etcd coming, and says that it is assumed', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'preflight-daily-'))
  const now = minute(6 * dayMinutes)
  await using daily = await openHistory(join(folder.path, 'history.db'), { now: () => now })
  for (let day = 0; day < 6; day++) {
    const growing = cluster(0, 0.5 + day / 10, 0, 100).set(
      facts.settings,
      { 'metadata-client.type': 'etcd' },
      'N1',
    )
    await daily.record(await runAt(day * dayMinutes, { cluster: growing }))
  }
  const [shop = expect.unreachable()] = await daily.clusters()
  const { limits } = await historyReader()(daily, shop, { now, diskCapacityBytes: null })
  expect(limits['metadata-size']?.[0]?.latest).toMatch(/^2026-01-15/)
  expect((await forecastReport(daily, shop, null)).forecasts[0]?.limitNote).toContain('assumed')
})
