import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { facts } from '@restate-preflight/core'
import { isAvailable, type OutageReport, type Report } from '@restate-preflight/engine'
import { openHistory } from '@restate-preflight/history'
import { eventText } from '@restate-preflight/reporters/page'
import { clusterBuilder, deployment, invocations, service } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { failing, reportOf } from '../test/reports.ts'
import { afterRun } from './alerts/incidents.ts'
import { type AlertState, noIncidents } from './alerts/state.ts'
import { clusterPage } from './dashboard/cluster.ts'
import { drawDocument } from './dashboard/document.ts'
import { overviewPage } from './dashboard/overview.ts'
import { summaryOf } from './summary.ts'
import { timelineOf } from './timeline.ts'

const start = Date.parse('2026-01-05T12:00:00Z')
const minute = (count: number) => new Date(start + count * 60_000).toISOString()

/** Cart and Stock. Each of `releases` is the minute in which Cart got a new deployment. */
const shop = async (...releases: readonly number[]): Promise<Report> => {
  const cluster = clusterBuilder()
    .set(facts.deployments, [
      deployment({ services: ['Cart', 'Stock'] }),
      ...releases.map((at, index) => deployment({ id: `dp_${index + 2}`, createdAt: minute(at) })),
    ])
    .set(facts.services, [
      service({ deployment: `dp_${releases.length + 1}`, revision: releases.length + 1 }),
      service({ name: 'Stock' }),
    ])
    .set(facts.invocations, invocations())
  return withScope(await reportOf('shop', cluster), { services: { status: 'examined' } })
}

const withScope = (report: Report, parts: Partial<NonNullable<Report['scope']>>): Report => ({
  ...report,
  scope: report.scope && { ...report.scope, ...parts },
})

/** The same report with outages of these handlers of Cart. They fail the gate, unless it is left as it is. */
const broken = (report: Report, handlers: readonly string[], { counts = true } = {}): Report => {
  const outages = handlers.map((handler): OutageReport => ({
    kind: 'handler',
    problem: `all calls to Cart/${handler} fail`,
    effect: '3 calls wait.',
    nodes: [],
    since: null,
    service: 'Cart',
    handler,
    deployment: 'dp_1',
  }))
  const impact = { ...report.cluster.impact, problem: outages[0]?.problem ?? null }
  return {
    ...report,
    cluster: { ...report.cluster, impact, outages },
    ...(counts && { verdict: 'failing', gate: { ...report.gate, passed: false, exitCode: 1 } }),
  }
}

const withoutNodes = (report: Report): Report => ({
  ...withScope(report, { nodes: { status: 'not-examined', reason: 'no address was given' } }),
  cluster: {
    ...report.cluster,
    nodes: [],
    lifecycle: { ...report.cluster.lifecycle, state: 'not-examined' },
  },
})

const ofEarlierVersion = (report: Report): Report => ({
  ...report,
  cluster: { ...report.cluster, outages: undefined },
})

const unanswered = () =>
  reportOf(
    'shop',
    ['N1', 'N2', 'N3'].reduce((cluster, node) => cluster.unanswered(node, [0, 1, 2, 3]), clusterBuilder()),
  )

const withoutIngress = () =>
  reportOf(
    'shop',
    clusterBuilder()
      .forget(facts.probes)
      .change(facts.nodesConfiguration, (configuration) => ({
        ...configuration,
        nodes: configuration.nodes.map((node) => ({
          ...node,
          roles: node.roles.filter((role) => role !== 'http-ingress'),
        })),
      })),
  )

/** One run a minute. */
const inOrder = (reports: readonly Report[]): readonly Report[] =>
  reports.map((report, index) => ({
    ...report,
    run: { ...report.run, id: `run-${index}`, endedAt: minute(index) },
  }))

/** What the dashboard shows after these runs. */
const shownAfter = async (...runs: readonly Report[]) => {
  await using cleanup = new AsyncDisposableStack()
  const folder = cleanup.adopt(await mkdtemp(join(tmpdir(), 'outages-')), (path) =>
    rm(path, { recursive: true }),
  )
  const now = Date.parse(minute(runs.length))
  const history = cleanup.use(await openHistory(join(folder, 'history.db'), { now: () => now }))
  const reports = inOrder(runs)
  for (const report of reports) await history.record({ report })
  const report = reports.at(-1) ?? null
  const cluster = { name: 'shop', status: report, report, others: [] }
  const span = { from: start - 3_600_000, now, maxPauseMs: 120_000 }
  const timeline = (await timelineOf(history, cluster, span, {})) ?? expect.unreachable()
  const summary = summaryOf(cluster, 120_000, now)
  return {
    timeline,
    events: timeline.events.map(
      (event) => `${event.since.slice(11, 19)} ${event.run} ${eventText(event, timeline.until, String)}`,
    ),
    page: drawDocument(clusterPage({ cluster, summary, timeline, incidents: null, last: '1h' })),
    overview: drawDocument(overviewPage([{ summary, past: timeline }], null)),
  }
}

const lanesIn = (page: string) =>
  [...page.matchAll(/role="img"\s+aria-label="((?:Cart|Stock|Services)[^"]*)"/gu)].map(([, text]) => text)

const changesIn = (runs: readonly Report[], before = noIncidents) => {
  const watched = {
    cluster: 'shop',
    profile: 'default',
    failsSoon: () => true,
    profiles: ['default', 'audit'],
    url: '',
  }
  let state: AlertState = before
  const changes = inOrder(runs).map((report) => {
    const next = afterRun(state, watched, report)
    state = next.state
    return next.alerts.map(({ last }) => last.change).join() || '-'
  })
  return { state, changes: changes.join(' ') }
}

it('keeps an incident that relapses open until it has been quiet for 30 minutes', async () => {
  const healthy = await shop()
  const [out, more] = [broken(healthy, ['add']), broken(healthy, ['add', 'view'])]
  const quiet = Array.from({ length: 30 }, () => healthy)
  expect(changesIn([out, healthy, out, healthy, out, more, out, ...quiet, out, healthy]).changes).toBe(
    `opened resolved opened - - worse better ${'- '.repeat(29)}resolved opened resolved`,
  )
})

it('leaves the runs of an audit out of the charts', async () => {
  const healthy = await shop()
  const audit = await reportOf('shop', failing(), undefined, { profile: 'audit' })
  const { timeline } = await shownAfter(healthy, audit, healthy)
  const { points = [] } = timeline.trends.find(({ id }) => id === 'findings') ?? {}
  expect(points.map(({ at }) => at)).toEqual([minute(0), minute(2)])
})

describe('availability and the timeline count an outage', () => {
  it.each<[string, () => Promise<Report>]>([
    ['of partitions whose leader is down', () => reportOf('shop', failing())],
    ['in which no partition answers probes', unanswered],
    ['of all ingresses', withoutIngress],
    ['of one handler', async () => broken(await shop(), ['add'])],
    ['that does not fail the gate', async () => broken(await shop(), ['add'], { counts: false })],
    ['in a report of an earlier version', async () => ofEarlierVersion(await unanswered())],
  ])('%s', async (_, reportWithOutage) => {
    const [healthy, out] = [await shop(), await reportWithOutage()]
    expect([healthy, out].map(isAvailable)).toEqual([true, false])
    const { timeline } = await shownAfter(healthy, out, healthy, healthy, healthy)
    const whole = { percent: 75, checkedSeconds: 240, unavailableSeconds: 60 }
    const service = out.cluster.outages?.[0]?.service
    const parts = {
      ofCluster: { ...whole, percent: 100, unavailableSeconds: 0 },
      services: [{ ...whole, service }],
    }
    expect(timeline.availability).toEqual({ ...whole, ...(service && parts) })
    expect(timeline.outages).toMatchObject([
      { since: minute(1), until: minute(2), problem: out.cluster.impact.problem },
    ])
  })

  it('from its first bad call, already in the first check that shows it', async () => {
    const [healthy, out] = [await shop(), broken(await shop(), ['add'])]
    const outages = out.cluster.outages?.map((outage) => ({ ...outage, since: minute(3.8) }))
    const { timeline } = await shownAfter(healthy, healthy, healthy, healthy, {
      ...out,
      cluster: { ...out.cluster, outages },
    })
    expect(timeline.availability).toMatchObject({ percent: 95, unavailableSeconds: 12 })
  })

  it('of a cluster that is watched through its Admin API alone', async () => {
    const healthy = withoutNodes(await shop())
    const { timeline } = await shownAfter(healthy, broken(healthy, ['add']), healthy)
    expect(timeline.availability?.percent).toBe(50)
  })

  it('of a handler through a run that does not examine services', async () => {
    const out = broken(await shop(), ['add'])
    const { timeline } = await shownAfter(out, await reportOf('shop'), out, await shop())
    expect(timeline.outages).toMatchObject([{ service: 'Cart', since: minute(0), until: minute(3) }])
    expect(timeline.availability?.percent).toBe(0)
  })
})

describe('a release that breaks a handler', () => {
  const runs = async () => [await shop(), await shop(0.5), broken(await shop(0.5), ['add'])]

  it('is an event before its outage, and keeps its revision after the next release', async () => {
    expect((await shownAfter(...(await runs()), await shop(0.5, 2.5))).events).toEqual([
      '12:00:30 run-1 revision 2 of Cart was registered (dp_2)',
      '12:02:00 run-2 all calls to Cart/add fail (for at most 1 min)',
      '12:02:30 run-3 revision 3 of Cart was registered (dp_3)',
    ])
  })

  it('has no second event for a finding that only names its outages', async () => {
    const [finding = expect.unreachable()] = (await reportOf('shop', failing())).findings
    const [one, two] = [broken(await shop(), ['add']), broken(await shop(), ['add', 'pay'])]
    const found = (report: Report, names: string): Report => ({
      ...report,
      cluster: {
        ...report.cluster,
        impact: { ...report.cluster.impact, problem: `all calls to ${names} fail` },
      },
      findings: [{ ...finding, targets: [], summary: `All calls to ${names} fail` }],
    })
    expect((await shownAfter(found(one, 'Cart/add'), found(two, 'Cart/add and Cart/pay'))).events).toEqual([
      '12:00:00 run-0 all calls to Cart/add fail (ongoing)',
      '12:01:00 run-1 all calls to Cart/pay fail (ongoing)',
    ])
  })

  it('is no later than the run that saw it, if the clock of the server is ahead', async () => {
    expect((await shownAfter(await shop(), await shop(30))).events).toEqual([
      '12:01:00 run-1 revision 2 of Cart was registered (dp_2)',
    ])
  })

  it('shows in the title, and in the lane of its service only', async () => {
    const { page } = await shownAfter(...(await runs()))
    expect(page).toContain('<title>shop: all calls to Cart/add fail</title>')
    expect(lanesIn(page)).toEqual([
      'Cart: all calls to Cart/add fail at 12:02 UTC; revision 2 of Cart was registered (dp_2) at 12:00 UTC',
      'Stock: no outage',
    ])
    expect(/id="lane-cluster".*?<\/svg>/su.exec(page)?.[0]).toMatch(/^(?!.*class="bad").*100% available/su)
    expect(page).toContain('<strong>99.99% available</strong>')
  })

  it('gets no check mark from a profile that does not count it', async () => {
    const { page, overview } = await shownAfter(broken(await shop(), ['add'], { counts: false }))
    expect(page).toContain('<header class="hero warning">')
    expect(overview).toContain('<title>shop: all calls to Cart/add fail</title>')
  })
})

describe('an event', () => {
  it('shows the peak of stalled partitions', async () => {
    const [few, many] = [
      await reportOf('shop', failing()),
      await reportOf('shop', failing().unanswered('N1', [0, 1, 2, 3]).unanswered('N2', [0, 1, 2, 3])),
    ]
    expect(many.cluster.impact.stoppedPartitions).toBeGreaterThan(few.cluster.impact.stoppedPartitions)
    const { timeline } = await shownAfter(few, many, few, await shop(), few)
    expect(timeline.outages.map(({ problem }) => problem)).toEqual(
      [many, few].map(({ cluster }) => cluster.outages?.[0]?.problem),
    )
  })

  it('shows a finding as it was at that time, not as later runs saw it', async () => {
    const [finding = expect.unreachable()] = (await reportOf('shop', failing())).findings
    const healthy = await shop()
    const runs = [9, 2, 5, 7].map((free) => ({
      ...healthy,
      findings: [{ ...finding, targets: [], summary: `${free}% of the disk is free`, magnitude: 100 - free }],
    }))
    expect((await shownAfter(...runs)).events).toEqual(['12:00:00 run-0 9% of the disk is free (ongoing)'])
  })
})

it('shows next to the nodes that there is no ingress', async () => {
  expect((await shownAfter(await withoutIngress())).page).toMatch(
    / ingress<\/dt>\s*<dd>no node has the http-ingress role</u,
  )
})

describe('an incident', () => {
  it('whose end waits to be sent is not continued by another handler of its service', async () => {
    const [finding = expect.unreachable()] = (await reportOf('shop', failing())).findings
    const healthy = await shop()
    const findings = [{ ...finding, check: 'services/calls-succeed', key: 'Cart', targets: [] }]
    const [add, pay] = [
      { ...broken(healthy, ['add']), findings },
      { ...broken(healthy, ['pay']), findings },
    ]
    expect(changesIn([add, healthy, add, healthy, pay]).changes).toBe(
      'opened resolved opened - resolved,opened',
    )
  })

  it.each([
    ['opens at once with one broken handler', [[], ['add'], ['add'], []], '- opened - resolved'],
    [
      'gets worse at once with a second one, and better without it',
      [['add'], ['add', 'view'], ['view']],
      'opened worse better',
    ],
    ['changes if another one is broken instead', [['add'], ['view'], ['view']], 'opened - changed'],
  ])('%s', async (_, rounds, expected) => {
    const healthy = await shop()
    const runs = rounds.map((handlers) => (handlers.length === 0 ? healthy : broken(healthy, handlers)))
    expect(changesIn(runs).changes).toBe(expected)
  })

  it('stays open next to a new one if the ingress fails, and the broken handlers are then not seen', async () => {
    const refusing = await withoutIngress()
    const failed = { ...refusing, gate: { ...refusing.gate, passed: false } }
    expect(changesIn([broken(await shop(), ['add', 'view']), failed]).changes).toBe('opened opened')
  })

  it('about a handler is not resolved by a single check that does not examine services', async () => {
    const [out, blind] = [broken(await shop(), ['add']), await reportOf('shop')]
    expect(changesIn([out, blind, out, blind, blind]).changes).toBe('opened - - - resolved')
  })

  it('that an earlier version has stored is not reported again, until a second handler breaks', async () => {
    const [one, two] = [broken(await shop(), ['add']), broken(await shop(), ['add', 'view'])]
    const stored = JSON.stringify(changesIn([one]).state, (key, value: unknown) =>
      key === 'outages' ? undefined : value,
    )
    expect(changesIn([one, two], JSON.parse(stored) as AlertState).changes).toBe('- worse')
  })
})
