import { developerAt, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { type Context, service } from '@restatedev/restate-sdk'
import { expect, it, vi } from 'vitest'
import { openAdminClient } from '../src/admin/admin-client.ts'
import { readDelayedSends } from '../src/admin/stored-calls.ts'

it('finds who makes delayed sends on 1.7, also after these have run', { timeout: 120_000 }, async () => {
  await using local = await startCluster({ driver: 'processes', nodes: 1, version: '1.7.12' })
  await local.provision({ partitions: 1 })
  await local.waitUntilServing({ settled: false })
  const remind = vi.fn(async () => undefined)
  const send = (delay?: number) => async (context: Context) => {
    context.genericSend({
      service: 'Mail',
      method: 'remind',
      parameter: new Uint8Array(),
      ...(delay && { delay }),
    })
    await context.sleep(1)
  }
  await using endpoint = await serveServices([
    service({ name: 'Mail', handlers: { remind } }),
    service({ name: 'Cart', handlers: { now: send(), later: send(200) } }),
  ])
  const developer = developerAt(local.node('n1'))
  await developer.register(endpoint)
  using client = await openAdminClient({
    url: local.node('n1').adminUrl,
    tls: {},
    connectTimeoutMs: 30_000,
    timeoutMs: 30_000,
  })
  const read = () => readDelayedSends(client, AbortSignal.timeout(60_000))

  await developer.call('Cart/now')
  await developer.send('Mail/remind')
  await vi.waitFor(() => expect(remind).toHaveBeenCalledTimes(2), 60_000)
  expect(await read()).toEqual([])

  await developer.call('Cart/later')
  const unfinished = "SELECT id FROM sys_invocation_status WHERE status <> 'completed'"
  await vi.waitFor(() => expect(remind).toHaveBeenCalledTimes(3), 60_000)
  await vi.waitFor(async () => expect(await developer.sql(unfinished)).toEqual([]), 60_000)
  await developer.send('Mail/remind', { delay: '1d' })
  await vi.waitFor(async () => expect(await developer.sql(unfinished)).toHaveLength(1), 60_000)
  expect(await read()).toMatchObject(
    [null, 'Cart'].map((sender) => ({ sender, service: 'Mail', handler: 'remind', count: 1 })),
  )
})
