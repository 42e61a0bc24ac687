import { clusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { copyHistory, openHistory } from '../../src/index.ts'
import type { TestBackend } from '../backends.ts'
import { minute, readExport, runAt, shopIn } from '../runs.ts'

/** Records a run in each of these minutes. N3 is down in every fourth one. */
const recordAt = async (location: string, minutes: readonly number[]) => {
  await using history = await openHistory(location)
  for (const at of minutes) {
    const run = await runAt(at, { cluster: at % 4 === 1 ? clusterBuilder().down('N3') : clusterBuilder() })
    const decide = () => ({ state: { at }, alerts: [{ id: `${at}`, body: { at }, receivers: ['chat'] }] })
    await history.record({ ...run, watched: { cluster: 'shop', schedule: 'default', decide } })
  }
}

const contentsOf = async (location: string) => {
  await using history = await openHistory(location)
  const shop = await shopIn(history)
  return {
    clusters: await history.clusters(),
    runs: await readExport(history, shop),
    periods: await history.periods(shop, { from: 0 }),
    hours: await history.hourlyNumbers(shop, 0),
    latest: await history.latest(shop),
    latestRuns: await history.watch.latestRuns(),
    states: await history.watch.states(),
    pending: await history.watch.pending('chat', 99),
  }
}

/** Copies between two kinds of databases. */
export const describeCopies = (source: TestBackend, target: TestBackend) =>
  describe('a copy', () => {
    it('has everything, can be repeated, and can be copied back', async () => {
      const [from, to, back] = [
        await source.newLocation(),
        await target.newLocation(),
        await source.newLocation(),
      ]
      await recordAt(
        from,
        Array.from({ length: 62 }, (_, at) => at),
      )
      expect(await Array.fromAsync(copyHistory(from, to))).toEqual([{ name: 'shop', added: 62, known: 0 }])
      expect(await Array.fromAsync(copyHistory(from, to))).toEqual([{ name: 'shop', added: 0, known: 62 }])
      await Array.fromAsync(copyHistory(to, back))
      const original = await contentsOf(from)
      expect(await contentsOf(to)).toEqual(original)
      expect(await contentsOf(back)).toEqual(original)
    })

    it('keeps each report whole if the target has packed the same runs in another way', async () => {
      const [from, to] = [await source.newLocation(), await target.newLocation()]
      const runs = await Promise.all([0, 1, 2, 3].map((at) => runAt(at)))
      // An aborted run leaves the target without periods.
      const [first, second, ...later] = runs.map(({ report }) => ({
        report: { ...report, run: { ...report.run, aborted: true } },
      }))
      for (const [location, own] of [
        [from, [second, ...later]],
        [to, [first, second]],
      ] as const) {
        await using history = await openHistory(location)
        for (const run of own) await history.record(run ?? expect.unreachable())
      }
      const progress: string[] = []
      const onProgress = (...words: unknown[]) => progress.push(words.join(' '))
      expect(await Array.fromAsync(copyHistory(from, to, { onProgress }))).toEqual([
        { name: 'shop', added: 2, known: 1 },
      ])
      expect((await contentsOf(to)).runs.map(({ report }) => report)).toEqual(
        [first, second, ...later].map((run) => run?.report),
      )
      expect(progress).toEqual(['shop 3 3'])
    })

    it('adds its runs and events to those that the target has', async () => {
      const [from, to] = [await source.newLocation(), await target.newLocation()]
      await recordAt(from, [0, 1, 5])
      await recordAt(to, [2, 4, 6])
      await Array.fromAsync(copyHistory(from, to))
      const { runs, periods, latest } = await contentsOf(to)
      expect(runs).toHaveLength(6)
      expect(periods.filter(({ value }) => value === 'unreachable')).toMatchObject([
        { since: minute(1), ended: minute(2) },
        { since: minute(5), ended: minute(6) },
      ])
      expect(latest?.takenAt).toBe(new Date(minute(6)).toISOString())
    })
  })
