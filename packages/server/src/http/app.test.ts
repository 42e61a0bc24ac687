import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type History, openHistory } from '@restate-preflight/history'
import { expect, it } from 'vitest'
import { failing, reportOf } from '../../test/reports.ts'
import { watchedClusterOf, workplace } from '../../test/serving.ts'
import { liveClusters } from '../live.ts'
import { selfReport } from '../self-report.ts'
import { summaryOf } from '../summary.ts'
import { type AppInput, createApp } from './app.ts'
import { createMetricsRenderer } from './metrics.ts'
import { recordsIn } from './records.ts'

const maxAgeMs = 60_000
const assets = join(import.meta.dirname, '../../test/assets')

const recordsOf = (history: History) =>
  recordsIn(history, (name) => watchedClusterOf(name, history, () => reportOf(name)))

/** The endpoints for `shop`, which works, `mail`, which fails, and `new`, which has not been checked. */
const appOf = async (options: Partial<AppInput> = {}, ageMs = 0) => {
  const live = liveClusters(['new', 'shop', 'mail'])
  const [shop, mail] = [await reportOf('shop'), await reportOf('mail', failing())]
  live.update('shop', { status: shop, report: shop })
  live.update('mail', { status: mail, report: mail })
  const app = createApp({
    live,
    summarize: (cluster) => summaryOf(cluster, maxAgeMs, Date.now() + ageMs),
    records: recordsOf(workplace().history),
    pageRecords: options.records ?? recordsOf(workplace().history),
    auditsOf: () => [],
    unrecordedAlerts: () => [],
    now: Date.now,
    workers: () => [],
    metrics: await createMetricsRenderer(live, selfReport()),
    notices: async () => [],
    canWork: () => true,
    isShared: false,
    token: null,
    hasClientCertificates: false,
    assets,
    explain: async (id) => (id === 'test/alive' ? '# test/alive' : null),
    ...options,
  })
  return async (path: string, headers: Readonly<Record<string, string>> = {}) =>
    app.request(new URL(path, 'http://localhost'), { headers })
}

it('links a finding to the page of its check', async () => {
  const get = await appOf()
  expect(await (await get('/clusters/mail')).text()).toContain(
    'href="/checks/test/alive?cluster=mail&amp;message=silent"',
  )
  expect(await (await get('/checks/test/alive')).text()).toContain('<h1>Runbook: test/alive</h1>')
  expect((await get('/checks/test/other')).status).toBe(404)
})

it('begins a runbook with what to do about the finding, and leads back to its cluster', async () => {
  const sections = [
    '# test/alive',
    'Intro.',
    '## Why',
    '## What to do',
    '### other',
    '### silent',
    '## Limits',
  ]
  const get = await appOf({ explain: async () => sections.join('\n\n') })
  const page = await (await get('/checks/test/alive?cluster=mail&message=silent')).text()
  expect([...page.matchAll(/<h[23]>([^<]*)/gu)].map(([, title]) => title).join()).toBe(
    'What to do,silent,other,About this check,Why,Limits',
  )
  expect(page).toContain('href="/clusters/mail"')
})

it.each([
  ['/clusters/shop/report', 200, '/clusters/shop'],
  ['/clusters/new/report', 404, '/clusters/new'],
  ['/clusters/shop/runs/expired', 404, '/clusters/shop'],
  ['/clusters/shop/no/such/page', 404, '/clusters/shop'],
  ['/clusters/other/report', 404, '/incidents'],
  ['/incidents/unknown', 404, '/incidents'],
  ['/no/such/page', 404, '/incidents'],
])('answers %s with %i, the header and a link to %s', async (path, status, link) => {
  const response = await (await appOf())(path)
  expect(response.status).toBe(status)
  expect(await response.text()).toMatch(new RegExp(`<header class="top">.*href="${link}"`, 'su'))
})

it('changes the revision of a page only with its own cluster', async () => {
  const live = liveClusters(['shop', 'mail'])
  const get = await appOf({ live, now: () => 0 })
  const revisions = () =>
    Promise.all(['shop', 'mail', ''].map(async (name) => (await get(`/revision?cluster=${name}`)).text()))
  const before = await revisions()
  live.update('shop', { report: await reportOf('shop') })
  expect((await revisions()).map((one, index) => one !== before[index])).toEqual([true, false, true])
})

it('lists all clusters, worst first', async () => {
  const get = await appOf()
  const clusters = (await (await get('/api/clusters')).json()) as readonly { readonly name: string }[]
  expect(clusters.map(({ name }) => name)).toEqual(['mail', 'shop', 'new'])
})

it.each([
  ['shop', 0, 200],
  ['mail', 0, 503],
  ['new', 0, 503],
  ['other', 0, 404],
  // If checks no longer end, the last result says nothing about the present.
  ['shop', maxAgeMs + 1_000, 503],
])('/health/%s is, %i ms after the check, %i', async (name, ageMs, status) => {
  const get = await appOf({}, ageMs)
  expect((await get(`/health/${name}`)).status).toBe(status)
})

it('is ready when each cluster has been checked', async () => {
  const get = await appOf()
  expect([(await get('/livez')).status, (await get('/readyz')).status]).toEqual([200, 503])
})

it('has metrics of the clusters and of the process', async () => {
  const text = await (await (await appOf())('/metrics')).text()
  expect(text).toMatch(/^restate_preflight_gate_passed\{.*cluster="mail".*\} 0$/mu)
  expect(text).toContain('process_resident_memory_bytes')
})

it('has timelines, if the history is available', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'serve-'))
  await using history = await openHistory(join(folder, 'history.db'))
  await history.record({ report: await reportOf('shop') })
  const get = await appOf({ records: recordsOf(history) })
  const timeline = (await (await get('/api/clusters/shop/timeline?last=1h')).json()) as object
  expect(timeline).toMatchObject({
    states: ['cluster', 'N1', 'N2', 'N3'].map(() => ({ state: 'serving' })),
    failures: [],
  })
  expect((await get('/api/clusters/mail/timeline')).status).toBe(503)
  expect((await get('/api/clusters/shop/timeline?last=week')).status).toBe(400)
  rmSync(folder, { recursive: true })
})

it('opens a recorded run, but only under its own cluster', async () => {
  const { history } = workplace()
  const report = await reportOf('mail', failing())
  await history.record({ report })
  const get = await appOf({ records: recordsOf(history) })
  expect(await (await get(`/clusters/mail/runs/${report.run.id}`)).text()).toMatch(
    /This is a past report.*n3 \(N3\) does not answer/su,
  )
  expect(await (await get('/clusters/mail/report')).text()).not.toContain('past report')
  expect(await (await get(`/api/clusters/mail/runs/${report.run.id}`)).json()).toMatchObject({
    run: report.run,
  })
  expect(await (await get('/api/clusters/mail/timeline')).json()).toMatchObject({
    failures: [{ since: report.run.endedAt }],
  })
  expect((await get(`/clusters/shop/runs/${report.run.id}`)).status).toBe(404)
})

it('lists alerts in pages', async () => {
  const { history } = workplace()
  const alerts = Array.from({ length: 101 }, (_, index) => ({
    id: String(index),
    body: { id: String(index) },
    receivers: [],
  }))
  await history.watch.change('shop', () => ({ state: {}, alerts }))
  const get = await appOf({ records: recordsOf(history) })
  const first = (await (await get('/api/alerts?cluster=shop')).json()) as {
    alerts: readonly object[]
    next: number
  }
  expect([first.alerts.length, first.alerts[0]]).toEqual([100, { id: '100' }])
  expect(await (await get(`/api/alerts?before=${first.next}`)).json()).toEqual({
    alerts: [{ id: '0' }],
    next: null,
  })
})

it('shows the problems of the server on each page', async () => {
  const get = await appOf({ notices: async () => ['Alerts cannot be sent to <pager>'] })
  for (const path of ['/', '/alerts', '/incidents', '/clusters/shop'])
    expect(await (await get(path)).text()).toContain('Alerts cannot be sent to &lt;pager&gt;')
})

it('shows the results if the history can no longer be read', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'serve-'))
  const history = await openHistory(join(folder, 'history.db'))
  await history[Symbol.asyncDispose]()
  const get = await appOf({ records: recordsOf(history) })
  const statuses = await Promise.all(
    ['/', '/clusters/shop', '/api/clusters/shop/timeline'].map(async (path) => (await get(path)).status),
  )
  expect(statuses).toEqual([200, 200, 503])
  rmSync(folder, { recursive: true })
})

it.each(['eu/prod', '50%', 'a%2Fb', 'x?y#z'])('finds the cluster %s', async (name) => {
  const live = liveClusters([name])
  live.update(name, { report: await reportOf(name) })
  const get = await appOf({ live })
  const path = encodeURIComponent(name)
  expect(await (await get(`/health/${path}`)).json()).toMatchObject({ name })
  expect(await (await get('/')).text()).toContain(`href="/clusters/${path}"`)
  expect((await get(`/clusters/${path}`)).status).toBe(200)
})

it('ends an event stream that the client does not read', async () => {
  const live = liveClusters(['shop'])
  const response = await (await appOf({ live }))('/api/events')
  for (let count = 0; count < 2_000; count++) live.update('shop', {})
  expect((await response.text()).split('event: cluster').length).toBeLessThan(2_000)
})

it('with a token, only answers requests with it', async () => {
  const get = await appOf({ token: 'secret' })
  const basic = (password: string) => `Basic ${btoa(`any:${password}`)}`
  const statuses = await Promise.all(
    [undefined, 'Bearer secret', 'Bearer other', basic('secret'), basic('other')].map(
      async (authorization) =>
        (await get('/api/clusters', authorization === undefined ? {} : { authorization })).status,
    ),
  )
  expect(statuses).toEqual([401, 200, 401, 200, 401])
  expect((await get('/api/clusters')).headers.get('www-authenticate')).toContain('Basic')
  expect((await get('/livez')).status).toBe(200)
})

it('without a token, only answers requests to a loopback name', async () => {
  const get = await appOf()
  const statuses = await Promise.all(
    ['localhost:9122', '127.0.0.1', '[::1]:1', 'example.com'].map(
      async (host) => (await get(`http://${host}/api/clusters`)).status,
    ),
  )
  expect(statuses).toEqual([200, 200, 200, 403])
})
