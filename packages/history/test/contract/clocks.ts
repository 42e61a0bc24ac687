import { clusterBuilder } from '@restate-preflight/testkit'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { type History, historyReport, openHistory } from '../../src/index.ts'
import type { TestBackend } from '../backends.ts'
import { minute, readSeries, runAt, shopIn } from '../runs.ts'

const day = 24 * 60
const down = clusterBuilder().down('N3')

const timesIn = async (history: History) =>
  (await history.runs(await shopIn(history), { from: 0, limit: 99 })).map(({ at }) => at).toReversed()

/** Retention, and runs whose time is wrong or that are recorded late. */
export const describeClocks = ({ newLocation }: TestBackend) =>
  describe('time', () => {
    const openAt = async (minutes: number) => openHistory(await newLocation(), { now: () => minute(minutes) })

    it('keeps one run an hour after two weeks, without its report', async () => {
      await using history = await openAt(20 * day)
      const runs = [await runAt(0), await runAt(30), await runAt(90)]
      for (const run of runs) await history.record(run)
      const hasReports = () =>
        Promise.all(runs.map(async ({ report }) => (await history.report(report.run.id)) !== null))
      for (let days = 1; days <= 14; days++) await history.record(await runAt(days * day))
      expect(await hasReports()).toEqual([true, true, true])
      for (const days of [15, 16]) await history.record(await runAt(days * day))
      expect(await hasReports()).toEqual([false, false, false])
      expect((await timesIn(history)).slice(0, 3)).toEqual([0, 90, day].map(minute))
      const query = { metric: 'nodes-serving', subject: null, from: 0 } as const
      expect(await readSeries(history, await shopIn(history), query)).toHaveLength(18)
    })

    it('keeps nothing after a year', async () => {
      await using history = await openAt(400 * day)
      const { report } = await runAt(0, { cluster: down })
      await history.record({ report })
      const healthy = (await runAt(0)).report
      for (let days = 1; days <= 366; days++) {
        const run = { ...healthy.run, id: `day-${days}`, endedAt: new Date(minute(days * day)).toISOString() }
        await history.record({ report: { ...healthy, run } })
      }
      const shop = await shopIn(history)
      expect(await history.clusters()).toMatchObject([{ firstRunAt: minute(day) }])
      expect(await history.periods(shop, { from: 0, kinds: ['finding'] })).toEqual([])
      expect(await history.hourlyNumbers(shop, 0)).toHaveLength(366)
    })

    it.each([400, -400])(
      'loses nothing to a clock that is wrong by %i days, and goes on afterwards',
      async (days) => {
        await using history = await openAt(10)
        const first = await runAt(0)
        for (const run of [first, await runAt(1), await runAt(days * day), await runAt(days * day + 60)])
          await history.record(run)
        const last = await runAt(2, { cluster: down })
        await history.record(last)

        const [shop] = await history.clusters()
        if (shop === undefined) throw new Error('nothing was recorded')
        expect(await history.report(first.report.run.id)).toEqual(first.report)
        expect({ ...(await history.latest(shop.id)), previous: undefined }).toEqual(last.recording)
        const { events, runs, until } = await historyReport(history, shop, minute(0))
        expect(until).toBe(last.report.run.endedAt)
        expect(runs).toHaveLength(3)
        expect(events.filter(({ node }) => node === 'N3')).toMatchObject([
          { value: 'unreachable', since: until, until: null, run: last.report.run.id },
        ])
      },
    )

    it('has the same periods in whatever order the runs are recorded', async () => {
      await using history = await openAt(10)
      const minutes = [0, 1, 2, 3, 4, 5]
      const orders = fc.shuffledSubarray(minutes, { minLength: minutes.length })
      const faults = fc.subarray(minutes)
      let clusters = 0
      const periodsAfter = async (order: readonly number[], faulty: readonly number[]) => {
        const name = `cluster-${clusters++}`
        for (const at of order)
          await history.record(
            await runAt(at, { name, cluster: faulty.includes(at) ? down : clusterBuilder() }),
          )
        const cluster = await history.find({ name, fingerprint: null, address: null })
        return history.periods(cluster?.id ?? 0, { from: 0, kinds: ['cluster', 'node', 'finding'] })
      }
      await fc.assert(
        fc.property(orders, faults, async (order, faulty) => {
          expect(await periodsAfter(order, faulty)).toEqual(await periodsAfter(minutes, faulty))
        }),
        { seed: 32, numRuns: 12 },
      )
    })

    it('compares with the later run if two are recorded in the wrong order', async () => {
      await using history = await openAt(10)
      const later = await runAt(2)
      await history.record(later)
      await history.record(await runAt(1, { cluster: down }))
      expect(await history.latest(await shopIn(history))).toEqual(later.recording)
    })
  })
