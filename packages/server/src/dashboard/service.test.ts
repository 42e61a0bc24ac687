import { facts } from '@restate-preflight/core'
import type { HandlerTraffic, Report } from '@restate-preflight/engine'
import { htmlReport } from '@restate-preflight/reporters/page'
import { clusterBuilder, deployment, invocations, service } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { failing, reportOf } from '../../test/reports.ts'
import { workplace } from '../../test/serving.ts'
import { createMetricsRenderer } from '../http/metrics.ts'
import { liveClusters } from '../live.ts'
import { selfReport } from '../self-report.ts'
import { servicePastOf } from '../service-past.ts'
import { summaryOf } from '../summary.ts'
import { clusterPage } from './cluster.ts'
import { drawDocument } from './document.ts'
import { overviewPage } from './overview.ts'
import { servicePage } from './service.ts'

const add: HandlerTraffic = {
  service: 'Cart',
  handler: 'add',
  state: 'fine',
  problem: null,
  isRetained: true,
  errors: [],
  calls: 90,
  failed: 9,
  open: 0,
  medianMs: 40,
  p90Ms: 80,
  perMinute: 6,
  isEstimate: false,
  series: { calls: [45, 45], failed: [0, 9], medianMs: [40, 40] },
}

/** With null, it has no figures of calls, like a report of an earlier version. */
const reportWith = async (changes: Partial<HandlerTraffic> | null): Promise<Report> => {
  const calls = { ...add, ...changes }
  const report = await reportOf(
    'shop',
    clusterBuilder()
      .set(facts.deployments, [deployment({ services: [calls.service] })])
      .set(facts.services, [service({ name: calls.service })])
      .set(facts.invocations, invocations()),
  )
  const traffic = {
    windowSeconds: 900,
    stepSeconds: 450,
    handlerCount: 3,
    handlers: [calls],
    services: [{ ...calls, revision: 1, address: `http://${calls.service}` }],
  }
  const services = report.cluster.services && {
    ...report.cluster.services,
    traffic: changes === null ? undefined : traffic,
  }
  return {
    ...report,
    run: { ...report.run, adminUrl: 'http://n1:9070' },
    cluster: { ...report.cluster, services },
  }
}

const liveOf = (report: Report) => ({ name: 'shop', status: report, report, others: [] })

const pagesOf = (report: Report, name = 'Cart', ageMs = 0) => {
  const cluster = liveOf(report)
  const summary = summaryOf(cluster, 60_000, Date.now() + ageMs)
  const own = servicePage({ report, summary, service: name, past: null, periodMs: 900_000 })
  return {
    overview: drawDocument(overviewPage([{ summary, past: null }], null)),
    cluster: drawDocument(clusterPage({ cluster, summary, timeline: null, incidents: null, last: '1h' })),
    service: own && drawDocument(own),
  }
}

const metricsWith = async (changes: Partial<HandlerTraffic>): Promise<string> => {
  const live = liveClusters(['shop'])
  live.update('shop', { report: await reportWith(changes) })
  return (await createMetricsRenderer(live, selfReport()))()
}

it.each(['outage', 'idle'] as const)(
  'keeps hostile names and errors as text in the state %s',
  async (state) => {
    const text = '"onfocus="aLong/name.withoutSpaces()"><img src=x>\ud800'
    const errors = [{ text, calls: 1, open: 1, example: text }]
    const calls = { service: text, handler: text, problem: text, state, errors }
    const report = await reportWith(calls)
    const pages = pagesOf(report, text)
    for (const page of [pages.cluster, pages.service, htmlReport(report)]) {
      expect(page).toContain('&lt;img')
      expect(page).not.toMatch(/<img|"onfocus/u)
    }
    expect(await metricsWith(calls)).toContain('handler="\\"onfocus=\\"')
  },
)

it('is green only for a service whose calls are known to work', async () => {
  const fine = await reportWith({})
  const tones = [
    pagesOf(fine),
    pagesOf(fine, 'Cart', 3_600_000),
    pagesOf(await reportWith({ state: 'idle', calls: 0, failed: 0, series: null })),
    pagesOf(await reportWith(null)),
  ].map((pages) => /class="hero (\w+)/u.exec(pages.service ?? '')?.[1])
  expect(tones).toEqual(['good', 'warning', 'faint', 'warning'])
  expect(pagesOf(fine, 'Other').service).toBeNull()
})

it('marks estimates, and reports that have only open calls', async () => {
  expect(pagesOf(await reportWith({ isEstimate: true })).cluster).toMatch(/~ marks an estimate.*~90/su)
  expect(pagesOf(await reportWith(null)).cluster).toContain('This report has only the open calls.')
})

it('plots the recorded calls, and no zeros for runs that have none recorded', async () => {
  const { history } = workplace()
  const reports = [
    await reportWith(null),
    await reportWith({}),
    await reportWith({ failed: 90, medianMs: null }),
  ]
  for (const [index, report] of reports.entries())
    await history.record({
      report: { ...report, run: { ...report.run, endedAt: `2026-01-05T12:0${index}:00Z` } },
    })
  const past = await servicePastOf(history, liveOf(await reportWith({})), 'Cart', 0)
  expect(past?.trends.map(({ points }) => points.map(({ value }) => value))).toEqual([
    [6, 6],
    [10, 100],
    [40],
  ])
})

it('has no metric for a figure that is unknown', async () => {
  const valuesIn = (text: string) =>
    Object.fromEntries(
      [...text.matchAll(/^restate_preflight_handlers?_(\w+)\{.*\} (.*)/gmu)].map(([, name = '', value]) => [
        name,
        Number(value),
      ]),
    )
  const always = { open_calls: 0, outage: 0, omitted: 2 }
  expect(valuesIn(await metricsWith({}))).toEqual({
    ...always,
    calls_per_second: 0.1,
    failing_ratio: 0.1,
    duration_median_seconds: 0.04,
    duration_p90_seconds: 0.08,
  })
  expect(valuesIn(await metricsWith({ isRetained: false, medianMs: null, p90Ms: null }))).toEqual(always)
})

it.each([{ severity: 'low' }, { advisory: true }] as const)(
  'does not report "no problems" with the finding %j',
  async (change) => {
    const findings = (await reportOf('shop', failing())).findings.map((finding) => ({
      ...finding,
      ...change,
    }))
    expect(pagesOf({ ...(await reportOf('shop')), findings }).overview).toContain(
      '<title>1 cluster, 1 with findings</title>',
    )
  },
)

it('lists a cluster that does not answer before one that fails', async () => {
  const live = liveClusters(['shop', 'dead'])
  const dead = await reportOf('dead', failing().down('N1').down('N2'), undefined, {
    plan: { planned: [], left: [] },
  })
  expect(dead.verdict).toBe('inconclusive')
  live.update('shop', { report: await reportOf('shop', failing()) })
  live.update('dead', { report: dead })
  expect(live.all().map(({ name }) => name)).toEqual(['dead', 'shop'])
})

it('shows the age and the place of calls that hang', async () => {
  const position = { kind: 'step', name: 'charge' } as const
  const openCalls = [{ position, calls: 8, isEstimate: false, oldestSeconds: 960, example: null }]
  expect(Object.values(pagesOf(await reportWith({ open: 8, openCalls }))).join()).toMatch(
    /8 calls .*charge.* 16 min ago/,
  )
})

it.each([
  ['only some points have calls', [0, 45], false],
  ['no point has calls', [0, 0], true],
])('decides whether there is nothing to plot if %s', async (_, calls, isEmpty) => {
  const { service: page } = pagesOf(
    await reportWith({ series: { calls, failed: [0, 0], medianMs: [null, null] } }),
  )
  expect(page?.includes('The history is not available.')).toBe(isEmpty)
})

it('names the outage that has just ended, although no call counts as failed', async () => {
  const { history } = workplace()
  const fine = await reportWith({ failed: 0 })
  const outage = {
    kind: 'handler',
    problem: 'all calls to Cart/add fail',
    service: 'Cart',
    handler: 'add',
  } as const
  const at = (time: string, isDown: boolean): Report => ({
    ...fine,
    run: { ...fine.run, id: time, endedAt: `2026-01-05T${time}Z` },
    scope: fine.scope && { ...fine.scope, services: { status: 'examined' } },
    cluster: { ...fine.cluster, outages: isDown ? [{ ...outage, effect: '', nodes: [], since: null }] : [] },
  })
  for (const report of [at('12:00:00', true), at('12:02:55', false)]) await history.record({ report })
  const summary = summaryOf(liveOf(fine), 60_000, Date.now())
  const textOf = async (service: string) => {
    const past = await servicePastOf(history, liveOf(fine), service, Date.now())
    return servicePage({ report: fine, summary, service: 'Cart', past, periodMs: 900_000 })?.main.markup
  }
  expect(await textOf('Cart')).toContain(
    'No outage now. The last outage ended on Jan 5, 12:02:55 UTC, after at most 2 min 55 s: all calls to Cart/add fail.',
  )
  expect(await textOf('Stock')).not.toContain('last outage')
})
