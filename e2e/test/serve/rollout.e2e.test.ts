// @module-tag depth
import { writeFile } from 'node:fs/promises'
import { setTimeout } from 'node:timers/promises'
import { findFreePorts, startPostgres, whyNoPostgres } from '@restate-preflight/local-cluster'
import { type Relay, startReceiver, startRelay, wrongClock } from '@restate-preflight/local-cluster/harness'
import { simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { alertmanager, startAlertmanager } from './alertmanager.ts'
import { fixture, preflight } from '../../src/preflight.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

const patience = { timeout: 90_000, interval: 500 }
/** The limit of the history for a query. */
const queryTimeoutMs = 15_000
const skip = whyNoPostgres() ?? alertmanager.skip
const judging = { settle: 0, confirm: 'off', checks: { 'health/metadata-reads-are-quick': 'off' } }
const stack = new AsyncDisposableStack()
const log: string[] = []
beforeEach(({ onTestFailed }) => onTestFailed(() => console.error(log.join(''))))
afterAll(() => stack.disposeAsync())

const startServe = async (name: string, config: object, clockAheadMs = 0) => {
  const [port] = await findFreePorts(1)
  await writeFile(fixture(name), JSON.stringify({ ...judging, ...config }))
  const stopping = new AbortController()
  const args = ['serve', '--config', fixture(name), '--listen', `127.0.0.1:${port}`]
  const ended = preflight(args, {
    signal: stopping.signal,
    env: wrongClock(clockAheadMs),
    timeoutMs: 600_000,
    onStderr: (piece) => log.push(`${name} ${piece}`),
  })
  const stop = () => {
    stopping.abort()
    return ended
  }
  stack.defer(async () => void (await stop()))
  const get = (path: string) => fetch(`http://127.0.0.1:${port}${path}`)
  return { port, stop, get, text: async (path: string) => (await get(path)).text() }
}

/** The steps build on each other. */
describe.skipIf(skip)(`a rolling update${skip === undefined ? '' : ` (skipped: ${skip})`}`, () => {
  stopAfterFailure()
  let shop: SimulatedCluster
  let well: SimulatedCluster
  let database: Relay
  let ofOld: Awaited<ReturnType<typeof startReceiver>>
  let ofNew: typeof ofOld
  let manager: Awaited<ReturnType<typeof startAlertmanager>>
  let old: Awaited<ReturnType<typeof startServe>>
  let updated: typeof old

  beforeAll(async () => {
    database = stack.use(await startRelay(await stack.use(await startPostgres()).createDatabase()))
    ofOld = stack.use(await startReceiver())
    ofNew = stack.use(await startReceiver())
    manager = stack.use(await startAlertmanager(stack.use(await startReceiver()).alertsUrl))
    shop = stack.use(await simulate({ seed: 1 }))
    well = stack.use(await simulate({ seed: 2 }))
    await shop.kill('n3')
    const clusters = { shop: { addresses: shop.addresses } }
    old = await startServe('old.json', {
      clusters: { ...clusters, removed: { addresses: well.addresses } },
      history: { url: database.url },
      serve: { interval: '2s', alerts: [{ url: ofOld.alertsUrl }] },
    })
    const serve = { interval: '2s', alerts: [{ url: manager.url, format: 'alertmanager' }] }
    await startServe('single.json', { clusters, history: { file: fixture('single.db') }, serve }, 600_000)
  })

  it('starts with an open incident', async () => {
    await expect.poll(() => ofOld.changesOf('shop'), patience).toEqual(['opened'])
    await expect.poll(manager.active, patience).toMatchObject([{ labels: { cluster: 'shop' } }])
  })

  it('shows a worker with another configuration and a wrong clock, whose health is right', async () => {
    const config = {
      clusters: { shop: { addresses: shop.addresses }, added: { addresses: well.addresses } },
      profiles: { quick: { extends: 'default' } },
      history: { url: database.url },
      serve: { schedules: { default: 'off', quick: '2s' }, alerts: [{ url: ofNew.alertsUrl }] },
    }
    updated = await startServe('updated.json', config, 600_000)
    await expect.poll(async () => (await updated.get('/health/added')).status, patience).toBe(200)
    expect(JSON.parse(await old.text('/api/workers'))).toMatchObject([
      { name: expect.stringContaining(`:${updated.port}`), newest: true, clockAheadSeconds: 600 },
      { name: expect.stringContaining(`:${old.port}`), newest: false, clockAheadSeconds: 0 },
    ])
    expect(JSON.parse(await old.text('/api/notices'))).toEqual([
      expect.stringContaining(`:${old.port} differs from the newer one`),
      expect.stringContaining(`:${updated.port} is 10 min ahead of the database`),
    ])
  })

  it('goes on checking the clusters that only one worker has, with the time of the database', async () => {
    const since = Date.now()
    for (const [worker, name] of [
      [old, 'removed'],
      [updated, 'added'],
      [updated, 'shop'],
    ] as const) {
      const checkedAt = async () =>
        Date.parse((JSON.parse(await worker.text(`/health/${name}`)) as { checkedAt: string }).checkedAt)
      await expect.poll(checkedAt, patience).toBeGreaterThan(since)
      expect(await checkedAt()).toBeLessThanOrEqual(Date.now())
    }
    expect([ofOld.changesOf('shop'), ofNew.changesOf('shop')]).toEqual([['opened'], []])
  })

  it('sends the end of the incident to the receivers of both', async () => {
    await shop.start('n3')
    await shop.advance(60_000)
    await expect.poll(() => ofOld.changesOf('shop').at(-1), patience).toBe('resolved')
    await expect.poll(() => ofNew.changesOf('shop'), patience).toEqual(ofOld.changesOf('shop').slice(1))
    expect(ofOld.incidentsOf('shop')).toBe(1)
  })

  it('resolves an incident in Alertmanager, although the clock of a single process is ahead of it', async () => {
    await expect.poll(manager.active, patience).toEqual([])
  })

  it('shows the dashboard, and stops, before a query to a database that hangs has failed', async () => {
    database.hang()
    void old.stop()
    const page = await updated.text('/')
    expect(page).toContain('The database does not answer, so the history is not shown.')
    expect(page).toContain('href="/clusters/added"')
    const queryFails = setTimeout(queryTimeoutMs, 'a query has failed', { ref: false })
    expect(await Promise.race([updated.stop(), queryFails])).toMatchObject({ exitCode: 0 })
  })
})
