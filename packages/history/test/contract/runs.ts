import { facts, valueOf } from '@restate-preflight/core'
import type { Report } from '@restate-preflight/engine'
import { clusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { type HistoryOptions, openHistory } from '../../src/index.ts'
import type { TestBackend } from '../backends.ts'
import { minute, readSeries, runAt, shopIn } from '../runs.ts'

const restarted = (generation: number) =>
  clusterBuilder().change(facts.ident, (ident) => ({ ...ident, nodeId: { id: 2, generation } }), 'N2')

/** What runs show about a cluster. */
export const describeRuns = ({ newLocation }: TestBackend) =>
  describe('runs', () => {
    const open = async (options: HistoryOptions = {}) =>
      openHistory(await newLocation(), { now: () => minute(1e6), ...options })

    it('returns recorded reports, and the snapshot of the last run', async () => {
      await using history = await open()
      const first = await runAt(0)
      const second = await runAt(1, { cluster: clusterBuilder().down('N3') })
      await history.record(first)
      await history.record(second)
      const shop = await shopIn(history)
      expect(await history.clusters()).toEqual([
        {
          id: shop,
          name: 'shop',
          fingerprint: first.report.cluster.fingerprint,
          addresses: first.report.cluster.nodes.map(({ address }) => address),
          firstRunAt: minute(0),
          lastRunAt: minute(1),
        },
      ])
      expect(await history.runs(shop, { from: 0, limit: 10 })).toMatchObject([
        { id: second.report.run.id, at: minute(1), verdict: 'failing', findings: 1 },
        { id: first.report.run.id, at: minute(0), verdict: 'ok', findings: 0 },
      ])
      expect(await history.runs(shop, { from: 0, limit: 1 })).toHaveLength(1)
      expect(await history.report(first.report.run.id.slice(0, 8))).toEqual(first.report)
      expect(await history.report('')).toBeNull()
      const { previous, ...own } = (await history.latest(shop)) ?? {}
      expect(own).toEqual(second.recording)
      expect(previous?.['node.advertised']).toEqual({ N3: first.recording.facts['node.advertised']?.['N3'] })
    })

    it('keeps the last snapshot of each cluster that answers under one name, up to ten', async () => {
      await using history = await open()
      const record = async (minutes: number, clusterFingerprint: string) => {
        const cluster = clusterBuilder().change(facts.nodesConfiguration, (own) => ({
          ...own,
          clusterFingerprint,
        }))
        await history.record(await runAt(minutes, { cluster }))
      }
      const readFingerprint = async (fingerprint: string | null) => {
        const snapshot = await history.latest(await shopIn(history), { fingerprint })
        return snapshot && valueOf(snapshot, facts.nodesConfiguration)?.clusterFingerprint
      }
      for (let index = 1; index <= 11; index++) await record(index, String(index))
      const found = []
      for (const fingerprint of ['2', '11', '1', null]) found.push(await readFingerprint(fingerprint))
      expect(found).toEqual(['2', '11', '11', '11'])
      const former = await history.find({ name: null, address: null, fingerprint: '2' })
      expect(former?.id).toBe(await shopIn(history))
    })

    it('finds the pauses between runs, also one that began before the shown time', async () => {
      await using history = await open()
      for (const minutes of [0, 10, 11, 12, 30]) await history.record(await runAt(minutes))
      expect(await history.pauses(await shopIn(history), { from: minute(5), longerThanMs: 60_000 })).toEqual([
        { since: minute(0), until: minute(10) },
        { since: minute(12), until: minute(30) },
      ])
    })

    it('finds the times in which the runs of a profile failed', async () => {
      await using history = await open()
      for (const minutes of [0, 1, 2, 3, 4, 5, 6, 7])
        await history.record(
          await runAt(minutes, [0, 4, 5].includes(minutes) ? {} : { cluster: clusterBuilder().down('N3') }),
        )
      const { report } = await runAt(2.5)
      await history.record({ report: { ...report, run: { ...report.run, profile: 'audit' } } })
      const failures = async (from: number, profile = 'default') =>
        history.failures(await shopIn(history), { from: minute(from), profile })
      const last = { since: minute(6), until: minute(7) }
      expect(await failures(0)).toEqual([{ since: minute(1), until: minute(4) }, last])
      expect(await failures(3.5)).toEqual([{ since: minute(3), until: minute(4) }, last])
      expect(await failures(4)).toEqual([last])
      expect(await failures(0, 'audit')).toEqual([])
    })

    it('joins runs that show the same into periods', async () => {
      await using history = await open()
      await history.record(await runAt(0))
      for (const minutes of [1, 2])
        await history.record(await runAt(minutes, { cluster: clusterBuilder().down('N3') }))
      for (const minutes of [3, 4]) await history.record(await runAt(minutes))
      const shop = await shopIn(history)
      const n3 = (await history.periods(shop, { from: 0, kinds: ['node'] })).filter(
        ({ subject }) => subject === 'N3',
      )
      expect(n3.map(({ value, since, until, ended }) => [value, since, until, ended])).toEqual([
        ['serving', minute(0), minute(0), minute(1)],
        ['unreachable', minute(1), minute(2), minute(3)],
        ['serving', minute(3), minute(4), null],
      ])
      expect(await history.periods(shop, { from: 0, kinds: ['finding'] })).toMatchObject([
        { subject: 'test/alive/silent N3', since: minute(1), until: minute(2), ended: minute(3) },
      ])
      expect(await history.periods(shop, { from: minute(3), kinds: ['finding'] })).toEqual([])
    })

    it('adds to findings since when they exist, and how often they have appeared', async () => {
      await using history = await open()
      const down = clusterBuilder().down('N3')
      const first = await runAt(0, { cluster: down })
      const historyIn = ({ findings }: Report) => findings.map((finding) => finding.history)
      expect(historyIn(await history.record(first))).toEqual([
        { since: '2026-01-05T12:00:00.000Z', timesInWeek: 1 },
      ])
      await history.record(await runAt(1))
      await history.record(await runAt(2, { cluster: down }))
      const both = await runAt(4, { cluster: clusterBuilder().down('N2').down('N3') })
      expect(historyIn(await history.record(both))).toEqual([
        { since: '2026-01-05T12:02:00.000Z', timesInWeek: 2 },
      ])
      expect(historyIn((await history.report(first.report.run.id)) as Report)).toEqual([
        { since: '2026-01-05T12:00:00.000Z', timesInWeek: 1 },
      ])
      const later = await runAt(8 * 24 * 60, { cluster: down })
      expect(historyIn(await history.record(later))).toEqual([
        { since: '2026-01-05T12:02:00.000Z', timesInWeek: 1 },
      ])
    })

    it('does not end a finding if its check did not run', async () => {
      await using history = await open()
      const down = clusterBuilder().down('N3')
      await history.record(await runAt(0, { cluster: down }))
      await history.record(await runAt(1, { cluster: down, checks: [] }))
      await history.record(await runAt(2, { cluster: down }))
      expect(await history.periods(await shopIn(history), { from: 0, kinds: ['finding'] })).toMatchObject([
        { since: minute(0), until: minute(2), ended: null },
      ])
    })

    it('records nothing about nodes that a run did not ask', async () => {
      await using history = await open()
      await history.record(await runAt(0))
      await history.record(await runAt(1, { cluster: clusterBuilder().down('N3', 'RP6005') }))
      await history.record(await runAt(2))
      const n3 = await history.periods(await shopIn(history), { from: 0, kinds: ['node'] })
      expect(n3.filter(({ subject }) => subject === 'N3')).toMatchObject([
        { value: 'serving', since: minute(0), until: minute(2), ended: null },
      ])
    })

    it('samples a long time for charts, and keeps the worst run and each profile', async () => {
      await using history = await open()
      const lastMinute = 400 * 60
      for (const minutes of [0, 1, 2, 3, 4, lastMinute]) {
        const { report } = await runAt(minutes, {
          cluster: minutes === 2 ? clusterBuilder().down('N3') : clusterBuilder(),
        })
        await history.record({
          report: { ...report, run: { ...report.run, profile: minutes === 1 ? 'audit' : 'default' } },
        })
      }
      const shop = await shopIn(history)
      const query = { metrics: ['nodes-serving', 'restarts'], from: 0 } as const
      const all = await history.numbers(shop, query)
      expect(all).toHaveLength(6)
      expect(await history.numbers(shop, { ...query, isSampled: true })).toEqual([all[1], all[2], all[5]])
      expect(await history.numbers(shop, { ...query, verdict: 'failing', subjects: ['N2'] })).toEqual([
        { at: minute(2), numbers: { 'restarts N2': 1 } },
      ])
    })

    it('records the restarts of nodes, and numbers', async () => {
      await using history = await open()
      for (const [minutes, value] of [1, 1, 2, 3].entries())
        await history.record(await runAt(minutes, { cluster: restarted(value) }))
      const shop = await shopIn(history)
      const processes = (await history.periods(shop, { from: 0, kinds: ['process'] })).filter(
        ({ subject }) => subject === 'N2',
      )
      expect(processes.map(({ value, since }) => [value, since])).toEqual([
        ['1', minute(0)],
        ['2', minute(2)],
        ['3', minute(3)],
      ])
      expect(await readSeries(history, shop, { metric: 'restarts', subject: 'N2', from: minute(1) })).toEqual(
        [
          { at: minute(1), value: 1 },
          { at: minute(2), value: 2 },
          { at: minute(3), value: 3 },
        ],
      )
      expect(
        await readSeries(history, shop, { metric: 'nodes-serving', subject: null, from: minute(3) }),
      ).toEqual([{ at: minute(3), value: 3 }])
      expect(
        await readSeries(history, shop, { metric: 'certificate-lifetime', subject: 'N2', from: 0 }),
      ).toEqual([])
    })

    it('recognizes a cluster by its name, its fingerprint, or the address if nothing answers', async () => {
      await using history = await open()
      const names = async () => (await history.clusters()).map(({ name }) => name)
      const { report } = await runAt(0, { name: null })
      const unnamed = report.run.addresses[0]
      await history.record({ report })
      expect(await names()).toEqual([unnamed])
      const silent = clusterBuilder().down('N1').down('N2').down('N3')
      await history.record(await runAt(1, { name: null, cluster: silent }))
      expect(await names()).toEqual([unnamed])
      await history.record(await runAt(2))
      expect(await names()).toEqual(['shop'])
      await history.record(await runAt(3, { name: 'other', cluster: silent }))
      expect(await names()).toEqual(['other', 'shop'])
    })

    it('has the numbers of an hour from all its runs, because only some of them read everything', async () => {
      await using history = await open()
      await history.record(await runAt(0))
      await history.record(await runAt(10, { cluster: clusterBuilder().down('N1').down('N2').down('N3') }))
      const [hour, ...others] = await history.hourlyNumbers(await shopIn(history), 0)
      expect(others).toEqual([])
      // The second run could not read it.
      expect(hour).toMatchObject({ at: minute(10), numbers: { 'nodes-serving': 3 } })
      expect(await history.hourlyNumbers(await shopIn(history), minute(5))).toEqual([hour])
    })

    it('has only numbers since the cluster was provisioned again', async () => {
      await using history = await open()
      await history.record(await runAt(0))
      const again = clusterBuilder({ partitions: 2 }).change(facts.nodesConfiguration, (known) => ({
        ...known,
        clusterFingerprint: '4711',
      }))
      await history.record(await runAt(30, { cluster: again }))
      await history.record(await runAt(90, { cluster: again }))
      const hours = await history.hourlyNumbers(await shopIn(history), 0)
      expect(hours.map(({ at }) => at)).toEqual([minute(30), minute(90)])
      expect(hours.map(({ numbers }) => Object.keys(numbers).includes('log-length 3'))).toEqual([
        false,
        false,
      ])
    })

    it('does not follow aborted runs, because they are incomplete', async () => {
      await using history = await open()
      const first = await runAt(0)
      await history.record(first)
      const { report, recording } = await runAt(1, { cluster: clusterBuilder().down('N3') })
      await history.record({ report: { ...report, run: { ...report.run, aborted: true } }, recording })
      const shop = await shopIn(history)
      expect(await history.runs(shop, { from: 0, limit: 9 })).toHaveLength(2)
      expect(await history.latest(shop)).toEqual(first.recording)
      expect(await history.periods(shop, { from: minute(1) })).toEqual([])
    })
  })
