import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { failing, reportOf, waiverOf } from '../../test/reports.ts'
import { summaryOf } from '../summary.ts'
import type { DashboardTimeline } from '../timeline.ts'
import { clusterPage as clusterParts } from './cluster.ts'
import { drawDocument } from './document.ts'
import { overviewPage as overviewParts, type OverviewRow } from './overview.ts'

const clusterPage = (input: Omit<Parameters<typeof clusterParts>[0], 'incidents'>): string =>
  drawDocument(clusterParts({ ...input, incidents: null }))

const overviewPage = (rows: readonly OverviewRow[]): string => drawDocument(overviewParts(rows, null))

const clusterOf = async (name: string, builder = clusterBuilder()) => {
  const report = await reportOf(name, builder)
  const cluster = { name, status: report, report, others: [] }
  return { cluster, summary: summaryOf(cluster, 60_000, Date.now()), timeline: null, last: '24h' }
}

const timeline: DashboardTimeline = {
  ...{ schemaVersion: '2.0.0', cluster: 'shop', events: [], omitted: 0, runs: [], trends: [] },
  ...{ from: '2026-01-05T12:00:00Z', until: '2026-01-05T13:00:00Z' },
  before: null,
  pauses: [],
  failures: [],
  outages: [],
  servicesExamined: [],
  registrations: [],
  availability: null,
  hasEarlierRuns: false,
  nodes: [{ id: 'N1', name: 'n1', restarts: 0 }],
  states: [
    ['serving', '12:00', '12:30'],
    ['unreachable', '12:30', '12:45'],
    ['serving', '12:45', null],
  ].map(([state, since, until]) => ({
    node: 'N1',
    state: state ?? '',
    since: `2026-01-05T${since}:00Z`,
    lastSeenAt: '2026-01-05T13:00:00Z',
    until: until === null ? null : `2026-01-05T${until}:00Z`,
  })),
}

it('has the nodes in the order of their names, in the table and in the timeline', async () => {
  const nodes = ['c', 'a', 'b'].map((name, index) => ({ id: `N${index + 1}`, name, restarts: 0 }))
  const { cluster, ...rest } = await clusterOf('shop', failing())
  const named = cluster.report.cluster.nodes.map((node, index) => ({ ...node, ...nodes[index] }))
  const report = { ...cluster.report, cluster: { ...cluster.report.cluster, nodes: named } }
  const page = clusterPage({ ...rest, cluster: { ...cluster, report }, timeline: { ...timeline, nodes } })
  const table = /id="nodes".*?<tbody>(.*?)<\/tbody>/su.exec(page)?.[1]
  expect(table?.match(/(?<=\()N\d/gu)).toEqual(['N2', 'N3', 'N1'])
  expect(page.match(/(?<=id="lane-node-)N\d/gu)).toEqual(['N2', 'N3', 'N1'])
})

it('names the worst problem in the title', async () => {
  const rows = [await clusterOf('mail', failing()), await clusterOf('shop')].map(({ summary }) => ({
    summary,
    past: null,
  }))
  const problem = 'mail: 1 of 4 partitions is stalled because n3 (N3) is unreachable'
  expect(overviewPage(rows)).toContain(`<title>${problem}</title>`)
  expect(overviewPage([...rows, ...rows])).toContain(
    `<title>${problem} (and 1 more cluster with problems)</title>`,
  )
  expect(overviewPage(rows.slice(1))).toContain('<title>1 cluster, no problems</title>')
})

it('does not say that all is well without a current result', async () => {
  const { cluster } = await clusterOf('shop')
  const outdated = summaryOf(cluster, 60_000, Date.now() + 3_600_000)
  expect(clusterPage({ cluster, summary: outdated, timeline: null, last: '24h' })).toContain(
    '<title>shop: not checked since',
  )
  const unchecked = summaryOf({ name: 'mail', status: null, report: null, others: [] }, 60_000, Date.now())
  expect(overviewPage([{ summary: unchecked, past: null }])).toContain(
    '<title>1 of 1 cluster not checked yet</title>',
  )
})

it('shows the own name of a cluster without a configured one', async () => {
  const report = await reportOf('default')
  const unnamed = { ...report, run: { ...report.run, cluster: null } }
  const cluster = { name: 'default', status: unnamed, report: unnamed, others: [] }
  const summary = summaryOf(cluster, 60_000, Date.now())
  const own = report.cluster.name
  expect(overviewPage([{ summary, past: null }])).toContain(`<a href="/clusters/default">${own}</a>`)
  expect(clusterPage({ cluster, summary, timeline: null, last: '24h' })).toContain(`<title>${own}`)
})

it.each([
  ['recovers', failing(), clusterBuilder(), 'n3 (N3) is now serving (check not finished)'],
  [
    'stops answering',
    clusterBuilder(),
    failing(),
    '1 of 4 partitions is stalled because n3 (N3) is unreachable (check not finished)',
  ],
])('shows that a node %s while the check is still running', async (_, before, now, answer) => {
  const [report, status] = [await reportOf('shop', before), await reportOf('shop', now)]
  const cluster = { name: 'shop', status, report, others: [] }
  const summary = summaryOf(cluster, 60_000, Date.now())
  expect(summary).toMatchObject({ answer, changing: true, healthy: report.gate.passed })
  expect(overviewPage([{ summary, past: null }])).not.toContain('does not answer')
  const page = clusterPage({ cluster, summary, timeline: null, last: '24h' })
  expect(page).toContain(`<title>shop: ${answer}</title>`)
  expect(page).toContain('Results of the last check. The next one has not finished yet.')
})

it('does not say "no problems" while a check has seen a node stop', async () => {
  const [report, status] = [
    await reportOf('shop'),
    await reportOf('shop', clusterBuilder({ partitions: 2 }).down('N3')),
  ]
  const titleWith = (last: typeof report) => {
    const summary = summaryOf({ name: 'shop', status, report: last, others: [] }, 60_000, Date.now())
    return overviewParts([{ summary, past: null }], null).title
  }
  expect(titleWith(report)).toBe('shop: n3 (N3) is now unreachable (check not finished)')
  expect(titleWith({ ...report, cluster: status.cluster })).toBe(
    '1 cluster, 1 with a node that is unreachable',
  )
})

it('escapes names', async () => {
  const { cluster, summary } = await clusterOf('<script>"')
  for (const page of [
    overviewPage([{ summary, past: null }]),
    clusterPage({ cluster, summary, timeline: null, last: '24h' }),
  ])
    expect(page).not.toContain('<script>"')
})

it('draws an outage at its time', async () => {
  const page = clusterPage({ ...(await clusterOf('shop')), timeline })
  const outages = page.match(/<rect\s+class="bad"[^>]*>/gu) ?? []
  expect(outages).toHaveLength(1)
  expect(outages[0]).toMatch(/x="500.0"\s+width="250.0"/u)
  expect(page).toContain(
    'serving since 12:00 UTC, then unreachable since 12:30 UTC, then serving since 12:45 UTC',
  )
})

it('shows nodes that are gone, but not the addresses that nodes had before they were provisioned', async () => {
  const nodes = [
    { id: 'N9', name: 'n9', restarts: 0 },
    { id: 'http://10.0.0.1:5122', name: null, restarts: 0 },
  ]
  const page = clusterPage({ ...(await clusterOf('shop')), timeline: { ...timeline, nodes } })
  expect(page).toContain('n9 (N9)')
  expect(page).not.toContain('http://10.0.0.1:5122')
})

it('ends the time of a node when it was last seen', async () => {
  const states = [
    { node: 'N1', state: 'serving', since: timeline.from, lastSeenAt: '2026-01-05T12:30:00Z', until: null },
  ]
  const page = clusterPage({ ...(await clusterOf('shop')), timeline: { ...timeline, states } })
  expect(page).toMatch(/x="0.0"\s+width="500.0"/u)
})

it('breaks the line of a chart where nothing was recorded', async () => {
  const points = [0, 1, 2, 30, 31].map((minute) => ({
    at: new Date(Date.parse(timeline.from) + 60_000 * minute).toISOString(),
    value: minute,
  }))
  const trends = [{ id: 'findings', title: 'Findings', unit: 'count', points }] as const
  const page = clusterPage({ ...(await clusterOf('shop')), timeline: { ...timeline, trends } })
  const [, data = ''] = /data-points="([^"]*)"/u.exec(page) ?? []
  expect((JSON.parse(data.replaceAll('&quot;', '"')) as readonly unknown[])[1]).toEqual([
    0,
    1,
    2,
    null,
    30,
    31,
  ])
})

it('draws the times without data over the state of a node', async () => {
  const silence = {
    node: null,
    state: 'no-contact',
    since: '2026-01-05T12:06:00Z',
    lastSeenAt: '2026-01-05T12:11:00Z',
    until: '2026-01-05T12:12:00Z',
  }
  const pauses = [{ since: '2026-01-05T12:48:00Z', until: '2026-01-05T12:54:00Z' }]
  const page = clusterPage({
    ...(await clusterOf('shop')),
    timeline: { ...timeline, states: [...timeline.states, silence], pauses },
  })
  const ofNode = page.slice(page.indexOf('aria-label="n1 (N1)'))
  const drawn = [...ofNode.matchAll(/<rect\s+class="([\w-]+)"\s+x="([\d.]+)"/gu)].map(
    ([, tone, x]) => `${tone} ${x}`,
  )
  expect(drawn).toEqual(['good 0.0', 'good 750.0', 'bad 500.0', 'no-data 100.0', 'no-data 800.0'])
})

it('draws failed checks over a cluster that serves, but not over its nodes', async () => {
  const serving = {
    node: null,
    state: 'serving',
    since: timeline.from,
    lastSeenAt: timeline.until,
    until: null,
  }
  const failures = [{ since: '2026-01-05T12:06:00Z', until: '2026-01-05T12:12:00Z' }]
  const page = clusterPage({
    ...(await clusterOf('shop')),
    timeline: { ...timeline, states: [serving, ...timeline.states], failures },
  })
  const drawn = [...page.matchAll(/<rect\s+class="([\w-]+)"\s+x="([\d.]+)"/gu)].map(
    ([, tone, x]) => `${tone} ${x}`,
  )
  expect(drawn).toEqual(['good 0.0', 'warning 100.0', 'good 0.0', 'good 750.0', 'bad 500.0'])
  expect(page).toContain('Cluster: serving since 12:00 UTC; checks failed at 12:06 UTC')
})

it('links each event to its run, and to the older events', async () => {
  const event = {
    kind: 'node',
    node: 'N1',
    value: 'unreachable',
    before: 'serving',
    since: '2026-01-05T12:30:00Z',
    lastSeenAt: '2026-01-05T12:30:00Z',
    until: null,
    run: 'abc',
  } as const
  const page = clusterPage({
    ...(await clusterOf('shop')),
    timeline: { ...timeline, events: [event], omitted: 3 },
  })
  expect(page).toContain('href="/clusters/shop/runs/abc"')
  expect(page).toContain('href="?last=24h&amp;before=2026-01-05T12%3A30%3A00Z#timeline"')
})

it('shows that a finding is waived, by whom and until when', async () => {
  const waivers = { file: 'waivers.yaml', waivers: [waiverOf('N3')] }
  const report = await reportOf('shop', clusterBuilder({ partitions: 2 }).down('N3'), undefined, { waivers })
  const cluster = { name: 'shop', status: report, report, others: [] }
  const summary = summaryOf(cluster, 60_000, Date.now())
  const answer = 'n3 (N3) does not answer (waived by ops until 2999-01-01 00:00:00 UTC)'
  expect(summary).toMatchObject({ healthy: true, waived: 1, answer })
  expect(overviewPage([{ summary, past: null }])).toContain(
    '<title>1 cluster, 1 with waived findings</title>',
  )
  const page = clusterPage({ cluster, summary, timeline: null, last: '24h' })
  expect(page).toContain(`<title>shop: ${answer}</title>`)
  expect(page).not.toMatch(/None\.|id="others"/u)
})

it('does not count an audit that saw a node which is back', async () => {
  const { cluster } = await clusterOf('shop')
  const others = [await reportOf('shop', failing(), undefined, { profile: 'audit' })]
  expect(summaryOf({ ...cluster, others }, 60_000, Date.now()).others).toMatchObject([
    { passed: false, needsAttention: false },
  ])
})

it('names the problem of an audit in the title', async () => {
  const { cluster } = await clusterOf('shop')
  const others = [await reportOf('shop', clusterBuilder(), failing(), { profile: 'audit' })]
  const summary = summaryOf({ ...cluster, others }, 60_000, Date.now())
  expect(summary).toMatchObject({ healthy: true, others: [{ profile: 'audit', passed: false }] })
  expect(overviewPage([{ summary, past: null }])).toContain(
    '<title>shop (audit): The cluster was degraded</title>',
  )
})

it.each([
  ['http://n1:9070', 'http://n1:9070/ui/'],
  ['https://***@proxy/restate', 'https://proxy/restate/ui/'],
  ['https://a.env.us.restate.cloud:9070', undefined],
  ['unix:/run/admin.sock', undefined],
  [undefined, undefined],
])('links the Admin API %s to the UI at %s', async (adminUrl, expected) => {
  const { cluster, ...rest } = await clusterOf('shop')
  const report = { ...cluster.report, run: { ...cluster.report.run, adminUrl } }
  const page = clusterPage({ ...rest, cluster: { ...cluster, report } })
  expect(/href="([^"]*)">Restate UI/u.exec(page)?.[1]).toBe(expected)
})

it.each([
  ['passes the same check later', 1, {}, false],
  ['passed it before', -1, {}, true],
  ['does not have the check', 1, { plan: { planned: [], left: [] } }, true],
])('decides whether an audit needs attention if the regular run %s', async (_, minutes, input, expected) => {
  const broken = await reportOf('shop', failing(), undefined, { profile: 'audit' })
  const regular = await reportOf('shop', clusterBuilder(), undefined, input)
  const audit = { ...broken, cluster: { ...broken.cluster, nodes: regular.cluster.nodes } }
  const endedAt = new Date(Date.parse(audit.run.endedAt) + minutes * 60_000).toISOString()
  const report = { ...regular, run: { ...regular.run, endedAt } }
  const { others } = summaryOf({ name: 'shop', status: report, report, others: [audit] }, Infinity, 0)
  expect(others[0]?.needsAttention).toBe(expected)
})
