import { facts } from '@restate-preflight/core'
import { clusterBuilder, invocations, openCalls, service } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { type History, metrics, openHistory, trendReport } from '../../src/index.ts'
import type { TestBackend } from '../backends.ts'
import { minute, runAt, shopIn } from '../runs.ts'

const others = Array.from({ length: 30 }, (_, index) => `Other${index}`)

/** A cluster with 32 services, of which these have waiting calls. */
const withWaiting = (waiting: Readonly<Record<string, number>>) =>
  clusterBuilder()
    .set(
      facts.services,
      [...others, 'Shop', 'Stock'].map((name) => service({ name })),
    )
    .set(
      facts.invocations,
      invocations(
        Object.entries(waiting).map(([name, count]) =>
          openCalls({ service: name, status: 'pending', count }),
        ),
      ),
    )

const trendOf = async (history: History, id: string, name: string | null) => {
  const [metric, [cluster]] = [metrics.find((one) => one.id === id), await history.clusters()]
  if (metric === undefined || cluster === undefined) throw new Error('nothing was recorded')
  const { series } = await trendReport(history, cluster, { metric, node: null, service: name, from: 0 })
  return series.map(({ service, samples }) => [
    service,
    Object.fromEntries(samples.map(({ at, value }) => [(Date.parse(at) - minute(0)) / 60_000, value])),
  ])
}

/** What runs show about each service. */
export const describeServices = ({ newLocation }: TestBackend) =>
  describe('the waiting calls of services', () => {
    const recorded = async () => {
      const history = await openHistory(await newLocation(), { now: () => minute(1e6) })
      const clusters = [
        clusterBuilder(),
        withWaiting({}),
        withWaiting({ Stock: 7, Shop: 3 }),
        withWaiting({ Stock: 200, Shop: 1, ...Object.fromEntries(others.map((name) => [name, 2])) }),
        withWaiting({}),
      ]
      for (const [index, cluster] of clusters.entries()) await history.record(await runAt(index, { cluster }))
      return history
    }

    it('are shown with the highest peak first, and are unknown if ten other services had more', async () => {
      await using history = await recorded()
      const series = await trendOf(history, 'service-calls-waiting', null)
      expect(series).toHaveLength(10)
      expect(series.slice(0, 2)).toEqual([
        ['Stock', { 1: 0, 2: 7, 3: 200, 4: 0 }],
        ['Shop', { 1: 0, 2: 3, 4: 0 }],
      ])
      expect(await trendOf(history, 'service-calls-waiting', 'Shop')).toEqual([series[1]])
    })

    it('take the space of ten services in a run, and none in an hour', async () => {
      await using history = await recorded()
      const shop = await shopIn(history)
      const runs = await history.numbers(shop, { metrics: ['service-calls-waiting'], from: 0 })
      expect(runs.map(({ numbers }) => Object.keys(numbers).length)).toEqual([0, 10, 10, 10, 10])
      expect(JSON.stringify(await history.hourlyNumbers(shop, 0))).not.toContain('Stock')
    })

    it('cannot be selected for another metric, or for a service that was not recorded', async () => {
      await using history = await recorded()
      await expect(trendOf(history, 'calls-waiting', 'Shop')).rejects.toThrow(
        'calls-waiting is recorded for the cluster, not for each service. Remove --service, or use service-calls-waiting.',
      )
      await expect(trendOf(history, 'service-calls-waiting', 'stock')).rejects.toThrow(
        /^No run in this time has recorded the service "stock"\. Those with the highest values are Stock, Shop, /,
      )
    })
  })
