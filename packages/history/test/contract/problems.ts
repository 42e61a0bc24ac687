import { instantOf } from '@restate-preflight/core/host'
import type { OutageReport, Report } from '@restate-preflight/engine'
import { clusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { historyReport, listProblems, openHistory, problemKinds } from '../../src/index.ts'
import type { TestBackend } from '../backends.ts'
import { minute, runAt } from '../runs.ts'

/** What a run makes of the calls of Cart/add: the minute of the first bad one, and what becomes of them. */
type Sighting = readonly [since: number, result: 'retried' | 'stuck' | 'slow', share?: number] | null

const symptoms = { retried: 'fail', stuck: 'are stuck', slow: 'are slow' } as const

const reportAt = async (at: number, sighting: Sighting): Promise<Report> => {
  const { report } = await runAt(at)
  const scope = report.scope && { ...report.scope, services: { status: 'examined' as const } }
  if (sighting === null) return { ...report, scope }
  const [since, result, share = 1] = sighting
  const text = {
    problem: `${share === 1 ? 'all' : 'many'} calls to Cart/add ${symptoms[result]}`,
    effect: 'For 10 s. 3 calls wait.',
  }
  const outage: OutageReport = {
    kind: 'handler',
    ...text,
    nodes: [],
    since: instantOf(minute(since)),
    service: 'Cart',
    handler: 'add',
    ...(share === 1 && { affectsAll: true }),
    level: result === 'slow' ? { result: 'late', share: 1, slowMs: 8_000 } : { result, share },
  }
  const impact = { ...report.cluster.impact, ...text }
  return { ...report, scope, cluster: { ...report.cluster, impact, outages: [outage] } }
}

const toMinute = (at: string | null): number | null =>
  at === null ? null : (Date.parse(at) - minute(0)) / 60_000

/** The start, the end and the title of a problem. */
export const describeProblems = ({ newLocation }: TestBackend) =>
  describe('an outage', () => {
    const record = async (reports: readonly Promise<Report>[]) => {
      await using history = await openHistory(await newLocation())
      const recorded = []
      for (const report of reports) recorded.push(await history.record({ report: await report }))
      const [shop = expect.unreachable()] = await history.clusters()
      const problems = listProblems(await history.periods(shop.id, { from: 0, kinds: problemKinds }))
      return {
        outages: problems
          .filter(({ kind }) => kind === 'outage')
          .map(({ title, since, until }) => [title, toMinute(since), toMinute(until)]),
        events: (await historyReport(history, shop, 0)).events,
        headlines: recorded.map(({ cluster: { impact } }) => `${impact.problem}. ${impact.effect}`),
      }
    }
    const eachMinute = (...sightings: readonly Sighting[]) =>
      record(sightings.map((one, at) => reportAt(at, one)))

    it('keeps its first bad call as its start, and its title, whatever later runs make of the calls', async () => {
      const { outages, events, headlines } = await eachMinute(
        null,
        [0.5, 'retried'],
        [1.9, 'stuck', 0.98],
        [0.1, 'retried'],
        null,
      )
      expect(outages).toEqual([['all calls to Cart/add fail', 0.5, 4]])
      expect(events).toMatchObject([{ since: instantOf(minute(0.5)), run: expect.any(String) }])
      expect(headlines.slice(1, 4)).toEqual(
        ['30 s', '1 min', '2 min'].map((age) => `all calls to Cart/add fail. For ${age}. 3 calls wait.`),
      )
    })

    it('is named after its worst state, but a headline does not hide that it has become better', async () => {
      const { outages, headlines } = await eachMinute(
        [0, 'slow'],
        [0, 'retried'],
        [0, 'slow'],
        [0, 'retried', 0.4],
      )
      expect(outages).toEqual([['all calls to Cart/add fail', 0, null]])
      expect(headlines[2]).toContain('are slow')
      expect(headlines[3]).toContain('many calls')
    })

    it.each([
      ['its own first bad call', 2.5, 2.5],
      ['the end of the earlier one, if that run has missed its first calls', 1.9, 2],
      ['its run, if the calls only show the start of the earlier one', 0.5, 3],
    ])('that returns begins with %s', async (_, seen, start) => {
      const { outages } = await eachMinute(null, [0.5, 'retried'], null, [seen, 'retried'])
      expect(outages.map(([, ...times]) => times)).toEqual([
        [0.5, 2],
        [start, null],
      ])
    })

    it('is also a time in which no node answers', async () => {
      const silent = clusterBuilder().down('N1').down('N2').down('N3')
      const runs = [runAt(0), runAt(1, { cluster: silent }), runAt(2)]
      const { outages } = await record(runs.map(async (run) => (await run).report))
      expect(outages).toEqual([['no node answers', 1, 2]])
    })
  })
