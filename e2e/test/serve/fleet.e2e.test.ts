// @module-tag one-node
import { writeFile } from 'node:fs/promises'
import { findFreePorts, type Postgres, startPostgres, whyNoPostgres } from '@restate-preflight/local-cluster'
import { startReceiver } from '@restate-preflight/local-cluster/harness'
import { simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { fixture, type Outcome, preflight } from '../../src/preflight.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

interface Worker {
  get(path: string): Promise<Response>
  stop(): Promise<Outcome>
}

const patience = { timeout: 90_000, interval: 500 }

/** The steps build on each other. `npm run proof -- fleet` also kills a worker, with many more clusters. */
describe.skipIf(whyNoPostgres())('two workers with one database', () => {
  stopAfterFailure()
  const stack = new AsyncDisposableStack()
  const config = fixture('fleet.json')
  let postgres: Postgres
  let receiver: Awaited<ReturnType<typeof startReceiver>>
  let shop: SimulatedCluster
  let plain: Worker
  let labelled: Worker

  const startWorker = async (...flags: readonly string[]): Promise<Worker> => {
    const [port] = await findFreePorts(1)
    const stopping = new AbortController()
    const args = ['serve', '--config', config, '--listen', `127.0.0.1:${port}`, ...flags]
    const ended = preflight(args, { signal: stopping.signal, timeoutMs: 600_000 })
    const stop = () => {
      stopping.abort()
      return ended
    }
    stack.adopt(stop, async () => void (await stop()))
    return { get: (path) => fetch(`http://127.0.0.1:${port}${path}`), stop }
  }
  const statuses = (path: string, ...workers: readonly Worker[]) =>
    Promise.all(workers.map(async (worker) => (await worker.get(path)).status))

  beforeAll(async () => {
    postgres = stack.use(await startPostgres())
    receiver = stack.use(await startReceiver())
    shop = stack.use(await simulate({ seed: 1 }))
    const mail = stack.use(await simulate({ seed: 2 }))
    const settings = {
      clusters: { shop: { addresses: shop.addresses }, mail: { addresses: mail.addresses, label: 'eu' } },
      history: { url: await postgres.createDatabase() },
      settle: 0,
      confirm: 'off',
      checks: { 'health/metadata-reads-are-quick': 'off' },
      serve: { interval: '4s', alerts: [{ url: receiver.alertsUrl }] },
    }
    await writeFile(config, JSON.stringify(settings))
  })
  afterAll(() => stack.disposeAsync())

  it('check a cluster with a label only if they have it, and all show its results', async () => {
    plain = await startWorker()
    await expect.poll(() => statuses('/health/shop', plain), patience).toEqual([200])
    expect(await statuses('/readyz', plain)).toEqual([200])
    expect(await statuses('/api/clusters/mail', plain)).toEqual([503])
    labelled = await startWorker('--label', 'eu')
    await expect.poll(() => statuses('/health/mail', plain, labelled), patience).toEqual([200, 200])
  })

  it('send one alert about an incident', async () => {
    for (const node of ['n2', 'n3']) await shop.kill(node)
    await expect.poll(() => receiver.incidentsOf('shop'), patience).toBe(1)
    await expect.poll(() => statuses('/health/shop', plain, labelled), patience).toEqual([503, 503])
  })

  it('report that the database is down, and recover without reporting the incident again', async () => {
    await postgres.crash()
    await expect.poll(receiver.outages, patience).toBe(2)
    expect(await statuses('/readyz', plain, labelled)).toEqual([503, 503])
    expect(await (await plain.get('/metrics')).text()).toContain('restate_preflight_serve_up{part="queue"} 0')
    expect(await (await plain.get('/')).text()).not.toContain(postgres.password)
    await postgres.start()
    await expect.poll(() => statuses('/readyz', plain, labelled), patience).toEqual([200, 200])
    expect([receiver.outages(), receiver.incidentsOf('shop')]).toEqual([2, 1])
  })

  it('take over from one that is stopped', async () => {
    const { exitCode, stderr } = await plain.stop()
    expect(exitCode).toBe(0)
    expect(stderr).not.toContain(postgres.password)
    for (const node of ['n2', 'n3']) await shop.start(node)
    await shop.advance(60_000)
    await expect.poll(() => statuses('/health/shop', labelled), patience).toEqual([200])
  })
})
