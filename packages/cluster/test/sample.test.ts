import { setTimeout as delay } from 'node:timers/promises'
import { developerAt, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { type Context, service, TerminalError } from '@restatedev/restate-sdk'
import { expect, it, vi } from 'vitest'
import { type AdminClient, openAdminClient } from '../src/admin/admin-client.ts'
import { serviceReads } from '../src/admin/read-services.ts'
import { amountOfCalls } from '../src/admin/sample.ts'

const handlers = { run: async () => undefined, fail: () => Promise.reject(new Error('down')) }

it(
  'reads a sample of the ended calls and all open calls from a large cluster',
  { timeout: 120_000 },
  async () => {
    await using local = await startCluster({ driver: 'processes', nodes: 1 })
    await local.provision({ partitions: 2 })
    await local.waitUntilServing({ settled: false })
    await using endpoint = await serveServices(
      ['Cart', 'Shop', 'Mail'].map((name) => service({ name, handlers })),
    )
    const { adminUrl: url } = local.node('n1')
    const developer = developerAt(local.node('n1'))
    const sizes = async () => {
      const rows: unknown[] = []
      for (const by of ['calls', 'queues'] as const)
        await amountOfCalls(async (sql) => {
          rows.push(...(await developer.sql(sql)))
          return []
        }, by)
      return rows
    }
    expect(await sizes()).toEqual([{ count: 0 }, { count: 0 }])
    await developer.register(endpoint)
    const purged = await developer.send('Cart/run')
    await vi.waitFor(() => developer.admin('PATCH', `/invocations/${purged}/purge`), { timeout: 30_000 })
    // Among several queues of a service, a sample chooses by their random keys. It always takes the only queue.
    for (const name of ['Cart', 'Shop']) await developer.call(`${name}/run`)
    for (let count = 0; count < 12; count++) await developer.send('Mail/fail')
    await developer.send('Mail/run', { delay: '1h' })

    using real = await openAdminClient({ url, tls: {} })
    let missesNextList = false
    // The size is made up. Restate really misses calls that change their stage, but too rarely for a test.
    const large: AdminClient = {
      ...real,
      query: (sql, signal) => {
        if (!missesNextList || !sql.includes(': ids'))
          return real.query(sql.includes(': size') ? 'SELECT 1000000 AS count' : sql, signal)
        missesNextList = false
        return real.query(sql.replace("'inbox', ", ''), signal)
      },
    }
    const release = { since: new Date().toISOString(), services: ['Cart'] }
    const read = (options: Parameters<typeof serviceReads>[2]) =>
      serviceReads(large, { address: url, version: '1.8.1' }, options, AbortSignal.timeout(60_000))
    const reads = await vi.waitFor(
      async () => {
        const own = read({ release })
        expect(await own.failingCalls()).toMatchObject([{ service: 'Mail', count: 12, reason: 'down' }])
        return own
      },
      { timeout: 60_000, interval: 500 },
    )
    expect(await reads.outcomes()).toMatchObject({
      sample: { calls: 2, retained: 2 },
    })
    expect((await reads.invocations()).open).toContainEqual(
      expect.objectContaining({ status: 'scheduled', count: 1 }),
    )
    expect(await sizes()).toEqual([{ count: 15 }, { count: 15 }])
    missesNextList = true
    expect((await read({ release }).invocations()).open).toContainEqual(
      expect.objectContaining({ status: 'scheduled' }),
    )
    for (const calls of [undefined, 'all'] as const) {
      const ofCart = read({ services: ['Cart'], calls })
      const { groups = [], sample } = await ofCart.outcomes()
      expect(groups.filter(({ state }) => state === 'succeeded')).toMatchObject([{ service: 'Cart' }])
      expect(sample).toEqual(calls === 'all' ? undefined : { calls: 1, retained: 1 })
      expect(await ofCart.failingCalls()).toMatchObject([{ service: 'Mail', count: 12 }])
    }
    expect(await read({ calls: 'all' }).outcomes()).not.toHaveProperty('sample')
    await expect(read({ calls: 'if-few' }).outcomes()).rejects.toMatchObject({ code: 'RP4023' })
  },
)

it(
  'estimates the totals from a sample, and reads more of a handler that is in doubt',
  { timeout: 240_000 },
  async () => {
    await using local = await startCluster({ driver: 'processes', nodes: 1 })
    await local.provision({ partitions: 2 })
    await local.waitUntilServing({ settled: false })
    const pay = vi.fn(async () => undefined)
    const fill = async (context: Context) => {
      for (let index = 0; index < 1_000; index++)
        context.genericSend({
          service: 'Cart',
          method: index % 50 ? 'run' : 'pay',
          parameter: new Uint8Array(),
        })
    }
    await using endpoint = await serveServices([
      service({ name: 'Cart', handlers: { ...handlers, pay, fill } }),
    ])
    const { adminUrl: url } = local.node('n1')
    const developer = developerAt(local.node('n1'))
    await developer.register(endpoint)
    await developer.call('Cart/fill')
    const ended = "SELECT count(*) AS count FROM sys_invocation WHERE status = 'completed'"
    await vi.waitFor(async () => expect(await developer.sql(ended)).toEqual([{ count: 1_001 }]), {
      timeout: 120_000,
      interval: 500,
    })

    using real = await openAdminClient({ url, tls: {} })
    // A sample of 100 queues stands in for a server with far more calls.
    const large: AdminClient = {
      ...real,
      query: (sql, signal) =>
        real.query(
          sql.includes(': size')
            ? 'SELECT 1000000 AS count'
            : sql.replace(/turn LIMIT \d+/, 'turn LIMIT 100'),
          signal,
        ),
    }
    const read = () =>
      serviceReads(large, { address: url, version: '1.8.1' }, {}, AbortSignal.timeout(60_000)).outcomes()
    const healthy = await read()
    expect(healthy.sample?.calls).toBeLessThan(300)
    expect(healthy.handlers.reduce((sum, { recent }) => sum + recent.succeeded, 0) / 1_001).toBeCloseTo(1, 1)

    // The newest calls are a part of their own in a sample.
    await delay(4_000)
    pay.mockRejectedValue(new TerminalError('no card'))
    for (let count = 0; count < 8; count++)
      await expect(developer.call('Cart/pay')).rejects.toThrow('no card')
    const broken = await read()
    expect(broken).not.toHaveProperty('sample')
    expect(broken.handlers.find(({ handler }) => handler === 'pay')?.recent).toMatchObject({
      succeeded: 20,
      failed: 8,
    })
  },
)
