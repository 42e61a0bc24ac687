import { createServer, type IncomingHttpHeaders } from 'node:http'
import { listen } from '@restate-preflight/local-cluster/harness'
import { expect, it } from 'vitest'
import { createMeter } from '../transport/meter.ts'
import { askHealth, healthUrls } from './store-health.ts'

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
