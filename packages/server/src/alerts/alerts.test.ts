import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Webhook } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { type History, historyAt } from '@restate-preflight/history'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { expect, it, vi } from 'vitest'
import { startReceiver, webhookAt } from '../../test/receiver.ts'
import { failing, reportOf } from '../../test/reports.ts'
import { eventually, explain, watchedClusterOf, settings, started, workplace } from '../../test/serving.ts'
import type { SchedulerHost } from '../fleet/scheduler-host.ts'
import { localScheduler } from '../schedule.ts'
import type { Setup } from '../setup.ts'

vi.setConfig({ testTimeout: 60_000 })

/** Clusters whose state a test can change. */
const setupOf = (
  history: History,
  clusters: Record<string, ClusterBuilder>,
  alerts: readonly Webhook[],
): Setup => ({
  explain,
  clusters: Object.keys(clusters).map((name) =>
    watchedClusterOf(name, history, () => reportOf(name, clusters[name])),
  ),
  settings: { ...settings, alerts },
})

it('sends each change once, also across a restart, and only to the receivers that want it', async () => {
  const { history } = workplace()
  await using all = await startReceiver()
  await using ofMail = await startReceiver()
  const clusters = { shop: failing(), mail: clusterBuilder() }
  const setup = setupOf(history, clusters, [
    webhookAt(all.url),
    webhookAt(ofMail.url, { clusters: ['mail'] }),
  ])
  {
    await using server = await started(history, setup)
    await eventually(() => expect(all.changes()).toEqual(['shop opened']))
    expect(all.alerts()[0]?.link).toBe(`${server.url}/incidents/${all.alerts()[0]?.incident}`)
  }
  await using server = await started(history, setup)
  await eventually(() => expect(server.lines.join()).toContain('shop: failing'))
  Object.assign(clusters, { shop: clusterBuilder(), mail: failing() })
  await eventually(() =>
    expect(all.changes().toSorted()).toEqual(['mail opened', 'shop opened', 'shop resolved']),
  )
  await eventually(() => expect(ofMail.changes()).toEqual(['mail opened']))
})

it('shows a webhook that fails in the metrics, on the dashboard and in the log', async () => {
  const { history } = workplace()
  await using receiver = await startReceiver()
  receiver.answers.push([429, { 'retry-after': '120' }])
  await using server = await started(
    history,
    setupOf(history, { shop: failing() }, [webhookAt(receiver.url)]),
  )
  const { host } = new URL(receiver.url)
  await eventually(async () =>
    expect(await server.text('/api/notices')).toContain(`Alerts cannot be sent to ${host}: status 429`),
  )
  expect(await server.text('/metrics')).toContain(
    `restate_preflight_alert_failures_total{receiver="${host}"} 1`,
  )
  expect(server.lines).toContain(`an alert could not be sent to ${host}: status 429`)
})

it('sends alerts while the history cannot be written, and continues the incident afterwards', async () => {
  const file = join(workplace().folder, 'blocked.db')
  mkdirSync(file)
  await using history = historyAt(file)
  await using receiver = await startReceiver()
  const clusters = { shop: failing() }
  await using server = await started(history, setupOf(history, clusters, [webhookAt(receiver.url)]))
  await eventually(() => expect(receiver.changes()).toEqual(['shop opened']))
  expect(await server.text('/api/notices')).toContain('Runs are not recorded: RP1221')
  expect(await server.text('/metrics')).toMatch(/^restate_preflight_history_failures_total [1-9]/mu)
  rmSync(file, { recursive: true })
  await eventually(() => expect(server.lines).toContain('runs are recorded again'))
  clusters.shop = clusterBuilder()
  await eventually(() => expect(receiver.changes()).toEqual(['shop opened', 'shop resolved']))
  expect((await history.watch.alerts({ limit: 5 })).map(({ id }) => id).toReversed()).toEqual(
    receiver.alerts().map(({ id }) => id),
  )
})

it('reports a cluster whose checks do not end, and sends no heartbeat until they do', async () => {
  const { history } = workplace()
  await using receiver = await startReceiver()
  await using heart = await startReceiver()
  let works = false
  const cluster = watchedClusterOf(
    'shop',
    history,
    () => (works ? reportOf('shop') : Promise.reject(new Error('out of order'))),
    1_500,
  )
  await using _server = await started(history, {
    explain,
    clusters: [cluster],
    settings: { ...settings, alerts: [webhookAt(receiver.url)], heartbeat: `${heart.url}/ping` },
  })
  await eventually(() =>
    expect(receiver.alerts()).toMatchObject([{ status: 'firing', verdict: 'inconclusive' }]),
  )
  expect(heart.requests).toEqual([])
  works = true
  await eventually(() => expect(receiver.changes().slice(0, 2)).toEqual(['shop opened', 'shop resolved']))
  await eventually(() =>
    expect(heart.requests.slice(0, 2)).toMatchObject([{ method: 'GET' }, { url: '/ping' }]),
  )
})

it('applies a changed configuration, and keeps the earlier one if the new one is invalid', async () => {
  const { history, configFile } = workplace()
  await using receiver = await startReceiver()
  const named = (name: string) => setupOf(history, { [name]: failing() }, [webhookAt(receiver.url)])
  const load = async () => {
    const name = readFileSync(configFile, 'utf8')
    if (name === 'invalid') throw new PreflightError('RP1004', 'config.yaml:1: unknown setting')
    return { ...named(name), needRestart: [] }
  }
  await using server = await started(history, named('shop'), { source: { file: configFile, load } })
  await eventually(() => expect(receiver.changes()).toEqual(['shop opened']))
  writeFileSync(configFile, 'invalid')
  await eventually(async () =>
    expect(await server.text('/api/notices')).toContain('config.yaml:1: unknown setting'),
  )
  expect(JSON.parse(await server.text('/api/clusters'))).toMatchObject([{ name: 'shop' }])
  writeFileSync(configFile, 'store')
  await eventually(() =>
    expect(receiver.changes()).toEqual(['shop opened', 'shop unwatched', 'store opened']),
  )
  expect(JSON.parse(await server.text('/api/clusters'))).toMatchObject([{ name: 'store' }])
  expect(await server.text('/api/notices')).toBe('[]')
})

it('sends one alert when a shared database fails and one when it is back, and is not ready in between', async () => {
  const { history } = workplace()
  await using receiver = await startReceiver()
  let host: SchedulerHost | undefined
  await using server = await started(history, setupOf(history, {}, [webhookAt(receiver.url)]), {
    sharedScheduler: (given) => localScheduler((host = given)),
  })
  host?.onDatabase('connection refused')
  host?.onDatabase('the database is starting')
  expect((await fetch(`${server.url}/readyz`)).status).toBe(503)
  host?.onDatabase(null)
  expect((await fetch(`${server.url}/readyz`)).status).toBe(200)
  await eventually(() =>
    expect(receiver.changes()).toEqual(['restate-preflight opened', 'restate-preflight resolved']),
  )
})

it('continues the incidents in the file of an earlier release, and leaves the file as it is', async () => {
  const { history, folder } = workplace()
  const earlierAlertsFile = join(folder, 'history.db.alerts.json')
  const released = new URL(
    '../../../../e2e/fixtures/releases/version-1/history.db.alerts.json',
    import.meta.url,
  )
  copyFileSync(released, earlierAlertsFile)
  // The file has the hash of this URL. Nothing listens there, so the alerts stay in the outbox.
  const setup = setupOf(
    history,
    { shop: clusterBuilder({ partitions: 2 }).down('N3'), gone: clusterBuilder() },
    [webhookAt('http://127.0.0.1:1/hook')],
  )
  await using _server = await started(history, setup, { earlierAlertsFile })
  await eventually(async () => expect((await history.watch.states()).size).toBe(2))
  expect((await history.watch.states()).get('shop')).toMatchObject({
    incidents: [{ last: { status: 'firing' } }],
  })
  expect(await history.watch.alerts({ limit: 5 })).toMatchObject([
    { cluster: 'gone', body: { status: 'resolved' } },
  ])
  expect(readFileSync(earlierAlertsFile)).toEqual(readFileSync(released))
})
