/**
 * Sends each query to a server with the default query memory while its calls grow. A query can fail at one size and pass at smaller and
 * larger ones, so it tries several. `npm run bench -- queries` goes up to 420,000 calls.
 */
import { globSync, readFileSync } from 'node:fs'
import { developerAt, serveEndpoint, startCluster } from '@restate-preflight/local-cluster'
import { clusterBuilder } from '@restate-preflight/testkit'
import { type Context, createEndpointHandler, object, service } from '@restatedev/restate-sdk'
import { expect, it, vi } from 'vitest'
import { type AdminClient, openAdminClient } from '../src/admin/admin-client.ts'
import { callsIdleSince, callsWithoutSteps, describedCalls } from '../src/admin/call-lookups.ts'
import { originsOf } from '../src/admin/error-origins.ts'
import { childrenQuery } from '../src/admin/child-calls.ts'
import { futureQuery } from '../src/admin/future-calls.ts'
import { viewQuery } from '../src/admin/registry-views.ts'
import { listingQuery } from '../src/admin/listing-query.ts'
import { loopsQuery } from '../src/admin/loops.ts'
import { adminQueries } from '../src/admin/queries.ts'
import type { Query } from '../src/admin/query-budget.ts'
import { serviceReads } from '../src/admin/read-services.ts'
import { amountOfCalls, chooseSample } from '../src/admin/sample.ts'
import { readDelayedSends, readStoredCalls } from '../src/admin/stored-calls.ts'
import { replayQueries } from '../src/replay/queries.ts'

/** Calls that go to the keys of some objects in turn. `open` further calls are retried, queued or asleep. */
interface Step {
  readonly calls: number
  readonly keys: number
  readonly services: number
  readonly open: number
}

const times = (count: number, step: Step): readonly Step[] => Array.from({ length: count }, () => step)

const steps: readonly Step[] = [
  ...times(2, { calls: 5_000, keys: 20_000, services: 1, open: 30 }),
  { calls: 1_000, keys: 2, services: 200, open: 30 },
  ...(process.env['MODE'] === 'full'
    ? [
        { calls: 9_000, keys: 20_000, services: 1, open: 300 },
        ...times(2, { calls: 50_000, keys: 20_000, services: 1, open: 900 }),
        { calls: 40_000, keys: 1_000_000, services: 3, open: 3_000 },
        { calls: 40_000, keys: 1_000_000, services: 200, open: 6_000 },
        ...times(2, { calls: 110_000, keys: 1_000_000, services: 3, open: 900 }),
      ]
    : []),
]

const batch = 1_000

const load = service({
  name: 'Load',
  handlers: {
    fill: async (context: Context, targets: readonly string[]) => {
      for (const [name = '', method = '', key] of targets.map((target) => target.split('/')))
        context.genericSend({ service: name, method, ...(key && { key }), parameter: new Uint8Array() })
    },
  },
})

const waiting = object({
  name: 'Open',
  handlers: {
    fail: () => Promise.reject(new Error('down')),
    sleep: async (context: Context, ms = 3_600_000) => context.sleep(ms),
  },
})

/** Two messages of the service protocol: an empty output, and the end. The SDK would need more CPU time than the server. */
const emptyOutput = Buffer.from('0401000000000002' + '7200' + '0003000000000000', 'hex')

const namesIn = (text: string): readonly string[] => text.match(/(?<=-- restate-preflight: )[\w-]+/g) ?? []

it('answers every query at every size', { timeout: steps.length * 300_000 }, async () => {
  const env = { RESTATE_ROCKSDB_TOTAL_MEMORY_SIZE: '2GB' }
  await using local = await startCluster({ driver: 'processes', nodes: 1, env })
  await local.provision({ partitions: 24 })
  await local.waitUntilServing({ settled: false })
  const objects = Array.from({ length: 200 }, (_, index) =>
    object({ name: `Cart${index}`, handlers: { add: async () => undefined } }),
  )
  const sdk = createEndpointHandler({ services: [load, waiting, ...objects], logger: () => undefined })
  let [sent, answered] = [0, 0]
  await using endpoint = await serveEndpoint((request, response) => {
    if (!request.url.startsWith('/invoke/Cart')) return sdk(request, response)
    answered += 1
    request.resume()
    response.writeHead(200, { 'content-type': request.headers['content-type'] }).end(emptyOutput)
  })
  const developer = developerAt(local.node('n1'))
  await developer.register(endpoint)
  for (let count = 0; count < 30; count++) await developer.call('Open/quick/sleep', 1)
  const fill = (length: number, targetOf: (index: number) => string) =>
    developer.call(
      'Load/fill',
      Array.from({ length }, (_, index) => targetOf(sent + index)),
    )

  using real = await openAdminClient({ url: local.node('n1').adminUrl, tls: {}, timeoutMs: 120_000 })
  const [names, failures]: [string[], string[]] = [[], []]
  // A failure is recorded here, so that no retry hides it.
  const client: AdminClient = {
    ...real,
    query: <Row>(sql: string, signal: AbortSignal) => {
      names.push(...namesIn(sql))
      return real.query<Row>(sql, signal).catch((error: unknown) => {
        failures.push(`${namesIn(sql).join()} with ${sent} calls: ${String(error)}`)
        return []
      })
    },
  }
  for (const { calls, keys, services, open } of steps) {
    await fill(open, (index) => (index % 30 < 2 ? `Open/fail/f${index}` : `Open/sleep/${index % 100}`))
    for (const end = sent + calls; sent < end; sent += batch) {
      await fill(batch, (index) => `Cart${index % services}/add/${Math.floor(index / services) % keys}`)
      await vi.waitUntil(() => answered >= sent, { timeout: 120_000 })
    }
    await sendAll(client, services)
  }
  console.log(`${names.length - failures.length} of ${names.length} queries passed, with up to ${sent} calls`)
  expect(failures).toEqual([])
  const sources = globSync(`${import.meta.dirname}/../src/**/*.ts`)
  expect(new Set(names)).toEqual(new Set(sources.flatMap((file) => namesIn(readFileSync(file, 'utf8')))))
})

const sendAll = async (client: AdminClient, services: number): Promise<void> => {
  const { signal } = new AbortController()
  const query: Query = (sql) => client.query(sql, signal)
  for (const isDeeper of [false, true]) await chooseSample(query, { services, focus: ['Cart0'], isDeeper })
  const sample = await chooseSample(query, { services, focus: [], isDeeper: false })
  for (const by of ['calls', 'queues'] as const) await amountOfCalls(query, by)
  // With this answer, a sample is read at any size.
  const large: AdminClient = {
    ...client,
    query: (sql) => query(sql.includes(': size') ? 'SELECT 1000000 AS count' : sql),
  }
  const release = { since: new Date(0).toISOString(), services: ['Cart0'] }
  for (const options of [{ release }, { calls: 'all' }] as const)
    await serviceReads(large, { address: client.url, version: '1.8.1' }, options, signal).outcomes()
  await readStoredCalls(client, clusterBuilder().build(), signal)
  await readDelayedSends(client, signal)
  const ids = (
    await query<{ id: string }>(replayQueries.calls({ deployment: undefined, services: undefined }, true))
  )
    .slice(0, 200)
    .map(({ id }) => id)
  await originsOf(ids, query)
  const open = await query<{ id: string }>(listingQuery({ places: [{ service: 'Open' }] }, true))
  const largestBatch = open.slice(0, 500).map(({ id }) => id)
  for (const lookUp of [callsWithoutSteps, describedCalls]) await lookUp(largestBatch, query)
  await callsIdleSince(Date.now(), largestBatch, query)
  for (const sql of [
    ...[sample, undefined].flatMap((own) => [
      adminQueries.stalled(true, own),
      adminQueries.blocked(own),
      adminQueries.waits(5_000, own),
      loopsQuery(own),
      childrenQuery(own),
      futureQuery(own),
    ]),
    ...[false, true].map((failing) => listingQuery({ places: [{ service: 'Open' }], failing }, true)),
    viewQuery,
    adminQueries.attempts,
    adminQueries.partitions,
    adminQueries.ready,
    adminQueries.callees(ids),
    replayQueries.sequences(ids),
    replayQueries.journals(ids),
    replayQueries.origins(ids),
  ])
    await query(sql)
}
