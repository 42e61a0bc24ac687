import { expect, it } from 'vitest'
import type { AdminClient } from './admin-client.ts'
import { serviceReads } from './read-services.ts'

const now = '2026-01-01T12:00:00.000Z'

/** A retried call, with the columns of both the counts and the open calls. */
const row = {
  service: 'Cart',
  handler: 'add',
  status: 'backing-off',
  state: 'retrying',
  count: 1,
  example: 'inv_1',
  code: 'RT0010',
  escaped_message: 'unexpected closed request stream while trying to write a message',
  first_since: Date.parse(now) - 100_000,
  first_ms: 100_000,
  newest: [],
  partition_keys: [],
  now,
}

it.each([
  ['1.6.2', 'unreachable'],
  ['1.8.1', 'broken'],
])('takes a closed request stream on %s as a deployment that is %s', async (version, kind) => {
  const address = 'http://n1:9070'
  const client = { url: address, get: async () => ({ deployments: [] }), query: async () => [row] }
  const reads = serviceReads(
    client as unknown as AdminClient,
    { address, version },
    { calls: 'all' },
    new AbortController().signal,
  )
  expect(await reads.failingCalls()).toMatchObject([{ service: 'Cart', kind }])
})
