import { developerAt, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { service } from '@restatedev/restate-sdk'
import { expect, it, vi } from 'vitest'
import { openQuery } from '../src/admin/outcome-queries.ts'

it('counts a call as failing while its next attempt has only just begun', { timeout: 120_000 }, async () => {
  await using local = await startCluster({ driver: 'processes', nodes: 1 })
  await local.provision({ partitions: 1 })
  await local.waitUntilServing({ settled: false })
  const send = vi.fn(() => new Promise<void>(() => undefined)).mockRejectedValueOnce(new Error('down'))
  // After a pause of this length, the scheduler starts the call, and its count of attempts begins again.
  const options = { retryPolicy: { initialInterval: 2_500 } }
  await using endpoint = await serveServices([service({ name: 'Mail', handlers: { send }, options })])
  const developer = developerAt(local.node('n1'))
  await developer.register(endpoint)
  await developer.send('Mail/send')
  await vi.waitFor(() => expect(send).toHaveBeenCalledTimes(2), { timeout: 60_000 })

  const [call] = await developer.sql<{ last_start_at: string }>('SELECT * FROM sys_invocation')
  expect(call).toMatchObject({ status: 'running', retry_count: 1 })
  const failingAfter = (ms: number) => {
    const now = new Date(Date.parse(call!.last_start_at) + ms).toISOString()
    return developer.sql(
      openQuery({ sample: undefined, splits: [], hasScheduler: true, listsIds: true }).replaceAll(
        'now()',
        `TIMESTAMP '${now}'`,
      ),
    )
  }
  expect(await failingAfter(100)).toMatchObject([
    { handler: 'send', state: 'retrying', count: 1, code: 'RT0007' },
  ])
  expect(await failingAfter(1_500)).toMatchObject([{ state: 'running' }])
})
