import { describe, expect, it } from 'vitest'
import { type Decision, openHistory, type WatchedRun } from '../../src/index.ts'
import type { TestBackend } from '../backends.ts'
import { minute, runAt, shopIn } from '../runs.ts'

/** Counts its calls, and has an alert for each one. */
const count = (state: unknown): Decision => {
  const calls = ((state as { calls: number } | null)?.calls ?? 0) + 1
  return {
    state: { calls },
    alerts: [{ id: `alert-${calls}`, body: { calls }, receivers: ['chat', 'pager'] }],
  }
}

const watched: WatchedRun = { cluster: 'shop', schedule: 'default', decide: count }

/** The state that the processes of `serve` share. */
export const describeWatch = ({ newLocation }: TestBackend) =>
  describe('the state of serve', () => {
    it('changes once for each run, in the order of recording, even if the clock is set back', async () => {
      await using history = await openHistory(await newLocation())
      const [first, second, last] = await Promise.all([runAt(0), runAt(2), runAt(1)])
      for (const run of [first, first, second, last, second]) await history.record({ ...run, watched })
      expect(await history.watch.states()).toEqual(new Map([['shop', { calls: 3 }]]))
      expect(await history.latest(await shopIn(history))).toEqual(last.recording)
      expect(await history.watch.latestRuns()).toEqual([
        { cluster: 'shop', schedule: 'default', run: last.report.run.id, at: minute(1) },
      ])
    })

    it('keeps the last 12 reports of a rare schedule after others have expired', async () => {
      await using history = await openHistory(await newLocation())
      const day = 24 * 60
      for (let days = 0; days < 32; days++) {
        await history.record({ ...(await runAt(days * day)), watched })
        if (days > 13) continue
        const { report } = await runAt(days * day + 1)
        const audit = { ...report, run: { ...report.run, profile: 'audit' } }
        await history.record({ report: audit, watched: { ...watched, schedule: 'audit' } })
      }
      const runsOf = async (reportsOf: string) =>
        history.runs(await shopIn(history), { from: 0, reportsOf, limit: 99 })
      const audits = await runsOf('audit')
      expect(audits.map(({ at }) => at)).toEqual(
        Array.from({ length: 12 }, (_, index) => minute((13 - index) * day + 1)),
      )
      expect(await history.report(audits.at(-1)?.id ?? '')).toMatchObject({ run: { profile: 'audit' } })
      expect(await runsOf('default')).toHaveLength(15)
    })

    it('keeps what processes store about each other apart from the clusters, and shows it to each decision', async () => {
      const location = await newLocation()
      await using one = await openHistory(location)
      await using other = await openHistory(location)
      await Promise.all(
        [one, other, one, other].map(({ watch }) =>
          watch.changeFleet(({ workers }) => ({ workers: count(workers).state, configurations: ['a'] })),
        ),
      )
      await one.watch.change('shop', (_, fleet) => ({ state: fleet, alerts: [] }))
      expect(await other.watch.states()).toEqual(
        new Map([['shop', { workers: { calls: 4 }, configurations: ['a'] }]]),
      )
    })

    it('has the time of the database', async () => {
      await using history = await openHistory(await newLocation())
      const before = Math.floor(Date.now() / 1_000) * 1_000
      const now = await history.watch.now()
      expect([now >= before, now <= Date.now()]).toEqual([true, true])
    })

    it('changes together with the run or not at all', async () => {
      await using history = await openHistory(await newLocation())
      await history.record({ ...(await runAt(0)), watched })
      const decide = () => {
        throw new Error('no decision')
      }
      await expect(history.record({ ...(await runAt(1)), watched: { ...watched, decide } })).rejects.toThrow(
        'no decision',
      )
      expect(await history.runs(await shopIn(history), { from: 0, limit: 9 })).toHaveLength(1)
      expect(await history.watch.alerts({ limit: 9 })).toHaveLength(1)
    })

    it('loses no change if several processes change it at the same time', async () => {
      const location = await newLocation()
      await using one = await openHistory(location)
      await using other = await openHistory(location)
      await Promise.all([one, other, one, other, one, other].map(({ watch }) => watch.change('shop', count)))
      expect(await one.watch.states()).toEqual(new Map([['shop', { calls: 6 }]]))
    })

    it('keeps an alert in the outbox of each receiver until it is delivered there', async () => {
      await using history = await openHistory(await newLocation())
      const { watch } = history
      await watch.change('shop', count)
      await watch.change('shop', count)
      // This repeats the first alert.
      await watch.change('shop', () => count(null))
      const [first = 0, second = 0] = (await watch.pending('chat', 9)).map(({ position }) => position)
      await watch.delivered('chat', [first])
      await watch.failed('chat', [second], { error: 'status 503', retryAt: 7 })
      expect(await watch.pending('chat', 9)).toMatchObject([
        {
          id: 'alert-2',
          cluster: 'shop',
          body: { calls: 2 },
          attempts: 1,
          failure: { error: 'status 503', retryAt: 7 },
        },
      ])
      expect(await watch.pending('pager', 9)).toMatchObject([
        { id: 'alert-1', attempts: 0, failure: null },
        { id: 'alert-2', attempts: 0, failure: null },
      ])
    })

    it('finds alerts by the beginning of their ID, in which no character is a pattern', async () => {
      await using history = await openHistory(await newLocation())
      const alerts = ['a_-1', 'ab-1', 'a_-2', 'a_b-1'].map((id) => ({ id, body: {}, receivers: [] }))
      await history.watch.change('shop', () => ({ state: {}, alerts }))
      const found = await history.watch.alerts({ incident: 'a_', limit: 9 })
      expect(found.map(({ id }) => id)).toEqual(['a_-2', 'a_-1'])
      const [last, ...earlier] = await history.watch.incidents({ limit: 9 })
      const idsOf = ({ alerts }: { alerts: readonly { id: string }[] }) => alerts.map(({ id }) => id).join()
      expect([last ?? expect.unreachable(), ...earlier].map(idsOf)).toEqual(['a_b-1', 'ab-1', 'a_-2,a_-1'])
      expect(await history.watch.incidents({ cluster: 'shop', before: last?.position, limit: 1 })).toEqual([
        earlier[0],
      ])
    })

    it('lists the last 1,000 alerts of a cluster in pages', async () => {
      await using history = await openHistory(await newLocation())
      const { watch } = history
      await watch.change('mail', count)
      const alerts = Array.from({ length: 1_002 }, (_, index) => ({
        id: `${index}`,
        body: {},
        receivers: index < 3 ? ['gone'] : [],
      }))
      await watch.change('shop', () => ({ state: {}, alerts }))
      const page = await watch.alerts({ cluster: 'shop', limit: 998 })
      expect(page[0]?.id).toBe('1001')
      const rest = await watch.alerts({ before: page.at(-1)?.position, limit: 9 })
      expect(rest.map(({ id }) => id)).toEqual(['3', '2', 'alert-1'])
      expect(await watch.pending('gone', 9)).toMatchObject([{ id: '2' }])
    })
  })
