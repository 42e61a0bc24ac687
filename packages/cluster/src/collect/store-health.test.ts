import { createServer, type IncomingHttpHeaders } from 'node:http'
import { listen } from '@restate-preflight/local-cluster/harness'
import { expect, it } from 'vitest'
import { createMeter } from '../transport/meter.ts'
import type { SnapshotMembers } from './members.ts'
import type { Collection } from './collection.ts'
import { askHealth, healthUrls, readStoreHealth } from './store-health.ts'

it('finds the URLs of etcd, without credentials and without the loopback addresses of other machines', () => {
  const settings = [
    '["etcd-1:2379","https://root:secret@etcd-2:2379/x"]',
    '["etcd-1:2379","localhost:2379","unix:///etcd"]',
  ]
  expect(healthUrls(settings, ['http://n1:5122/']).map((url) => url?.href)).toEqual([
    'http://etcd-1:2379/health',
    'https://etcd-2:2379/health',
    undefined,
    undefined,
  ])
})

it.each([
  [200, '{"health":"true"}', 'healthy'],
  [503, '{"health":"false","reason":"ALARM NOSPACE"}', 'unhealthy'],
  [503, 'no healthy upstream', 'unknown'],
  [200, 'ok', 'unknown'],
])('takes the answer %i %s as %s', async (status, body, health) => {
  const headers: IncomingHttpHeaders[] = []
  await using server = createServer((request, response) => {
    headers.push(request.headers)
    response.writeHead(status).end(body)
  })
  const host = await listen(server)
  const call = { signal: new AbortController().signal, meter: createMeter() }
  expect(await askHealth(new URL(`http://root:secret@${host}/health`), { call })).toBe(health)
  expect(headers).toEqual([{ host, connection: 'close' }])
})

it.each([
  [['http://127.0.0.1:5122/', 'http://localhost:5123/'], 'http://localhost:2379/health'],
  [['http://127.0.0.1:5122/', 'http://n2:5122/'], undefined],
])('uses a loopback address of etcd only if all of %j are on this machine', (nodes, url) => {
  expect(healthUrls(['["localhost:2379"]'], nodes).map((one) => one?.href)).toEqual([url])
})

it.each([
  [[true, false], { healthy: 1, unhealthy: 0, unknown: 1 }],
  [[false, true], { healthy: 1, unhealthy: 0, unknown: 1 }],
  [[false, false], { healthy: 0, unhealthy: 1, unknown: 1 }],
])('counts a member of etcd that answers %j as unhealthy only if it stays so', async (answers, counts) => {
  const left = [...answers]
  await using server = createServer((_, response) => response.end(`{"health":"${left.shift()}"}`))
  const rows = [
    ['N1', 'metadata-client.type', 'etcd'],
    ['N1', 'metadata-client.addresses', `["${await listen(server)}","unix:///etcd"]`],
  ]
  const admin = {
    given: true,
    replies: { ident: { ok: true, value: { roles: ['admin'] } } },
    session: { query: async () => ({ ok: true, value: { rows, warnings: [] } }) },
  }
  const { signal } = new AbortController()
  const collection = {
    contacts: new Map([['N1', admin]]),
    call: { signal, meter: createMeter() },
    context: { signal, plan: { furtherSettings: [], wants: () => true }, sleep: async () => {} },
  } as unknown as Collection
  const members = [{ registered: { address: 'http://127.0.0.1:5122/', roles: ['admin'] } }]
  const membership = { own: [admin], members, stored: { reply: { ok: true } } } as unknown as SnapshotMembers
  expect(await readStoreHealth(collection, membership, true)).toEqual(counts)
})
