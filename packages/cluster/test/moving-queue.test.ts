import { setTimeout as delay } from 'node:timers/promises'
import { developerAt, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { type Context, object, service } from '@restatedev/restate-sdk'
import { expect, it } from 'vitest'
import type { OpenRow } from '../src/admin/call-groups.ts'
import { openQuery } from '../src/admin/outcome-queries.ts'

it('names the key of a queue while the key passes from call to call', { timeout: 120_000 }, async () => {
  await using local = await startCluster({ driver: 'processes', nodes: 1 })
  await local.provision({ partitions: 1 })
  await local.waitUntilServing({ settled: false })
  const take = () => delay(10)
  const fill = async (context: Context) => {
    for (let call = 0; call < 3_000; call++)
      context.objectSendClient<{ take: typeof take }>({ name: 'Stock' }, 'all').take()
  }
  await using endpoint = await serveServices([
    object({ name: 'Stock', handlers: { take } }),
    service({ name: 'Load', handlers: { fill } }),
  ])
  const developer = developerAt(local.node('n1'))
  await developer.register(endpoint)
  await developer.call('Load/fill')
  await delay(2_000)

  const query = openQuery({ sample: undefined, splits: [], hasScheduler: true, listsIds: true })
  const seen = new Set<string>()
  for (let read = 0; read < 30; read++)
    for (const { count, state, lock } of await developer.sql<OpenRow>(query))
      if (count > 10) seen.add(`${state} ${lock}`)
  expect([...seen]).toEqual(['behind-call all'])
})
