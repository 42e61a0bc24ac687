import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import { openAdminClient } from '../src/admin/admin-client.ts'
import { parseAdminUrl, parseToken } from '../src/admin/admin-url.ts'
import { rowsOf } from '../src/admin/read-services.ts'
import { deploymentsIn, subscriptionsIn } from '../src/admin/registry.ts'

const token = 'key_s3cr3t.x'
const { signal } = new AbortController()

const serve = async (answer: (response: ServerResponse, request: IncomingMessage) => unknown) => {
  const requests: IncomingMessage[] = []
  const server = createServer((request, response) => {
    requests.push(request)
    answer(response, request)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const close = () => server.close().closeAllConnections()
  onTestFinished(close)
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests, close }
}

describe('the client of the Admin API', () => {
  it('sends the token, and keeps the path of a proxy', async () => {
    const { url, requests } = await serve((response) => response.end('{"rows":[{"n":1}]}'))
    using client = await openAdminClient({ url: `${url}/restate`, token })
    expect(await client.query('SELECT 1', signal)).toEqual([{ n: 1 }])
    expect(requests).toMatchObject([
      { method: 'POST', url: '/restate/query', headers: { authorization: `Bearer ${token}` } },
    ])
  })

  it('uses no result that has warnings', async () => {
    const warnings: object[] = []
    const { url } = await serve((response) => response.end(JSON.stringify({ rows: [], warnings })))
    using client = await openAdminClient({ url })
    expect(await client.query('SELECT 1', signal)).toEqual([])
    warnings.push({ origin: 'partition 3', message: 'no leader' })
    await expect(client.query('SELECT 1', signal)).rejects.toMatchObject({ code: 'RP4021' })
  })

  it.each([301, 302, 307, 308])('does not follow a redirect with status %i', async (status) => {
    const other = await serve((response) => response.end('{}'))
    const { url } = await serve((response) =>
      response.writeHead(status, { location: `${other.url}/login?token=${token}` }).end(),
    )
    using client = await openAdminClient({ url, token })
    await expect(client.get('/version', signal)).rejects.toMatchObject({
      code: 'RP2422',
      message: `GET ${url}/version: redirects to ${other.url}`,
    })
    expect(other.requests).toEqual([])
  })

  it.each([
    [401, 'RP4020', 'HTTP 401, the credentials were not accepted'],
    [404, 'RP2422', 'HTTP 404: got Bearer ***'],
    [500, 'RP4021', 'HTTP 500: got Bearer ***'],
  ])('hides the token in a response with status %i', async (status, code, reason) => {
    const { url } = await serve((response, { headers }) =>
      response.writeHead(status).end(JSON.stringify({ message: `got ${headers.authorization}\nmore` })),
    )
    using client = await openAdminClient({ url, token })
    await expect(client.get('/x', signal)).rejects.toMatchObject({ code, message: `GET ${url}/x: ${reason}` })
  })

  it.each(['Resources exhausted: Failed to allocate', 'Not enough memory to continue external sort.'])(
    'advises more memory, and does not repeat the query, after "%s"',
    async (text) => {
      const { url, requests } = await serve((response) =>
        response.writeHead(500).end(JSON.stringify({ message: `Datafusion error: ${text}` })),
      )
      using client = await openAdminClient({ url })
      await expect(rowsOf(client, 'SELECT 1', signal)).rejects.toMatchObject({
        actions: [{ text: expect.stringContaining('admin.query-engine.memory-size') }],
      })
      expect(requests).toHaveLength(1)
    },
  )

  it('has a deadline for the whole response', async () => {
    const { url } = await serve((response) => response.write('{"rows":['))
    using client = await openAdminClient({ url, timeoutMs: 300 })
    await expect(client.query('SELECT 1', signal)).rejects.toMatchObject({ code: 'RP2423' })
  })

  it('does not take a result that breaks off for a closed port or for no rows', async () => {
    const { url } = await serve((response) => response.write('{"rows":[', () => response.socket?.end()))
    using client = await openAdminClient({ url })
    await expect(client.query('SELECT 1', signal)).rejects.toMatchObject({ code: 'RP4021' })
  })

  it('names a closed port, and a port without TLS', async () => {
    const { url, close } = await serve((response) => response.end('{}'))
    using secure = await openAdminClient({ url: url.replace('http', 'https') })
    await expect(secure.get('/version', signal)).rejects.toMatchObject({ code: 'RP2421' })
    close()
    using client = await openAdminClient({ url })
    await expect(client.get('/version', signal)).rejects.toMatchObject({ code: 'RP2420' })
  })

  it('uses four connections for many requests', async () => {
    const { url, requests } = await serve((response) => response.end('{}'))
    using client = await openAdminClient({ url })
    await Promise.all(Array.from({ length: 50 }, () => client.get('/version', signal)))
    expect(new Set(requests.map(({ socket }) => socket)).size).toBe(4)
  })
})

describe('an admin URL', () => {
  it.each([
    ['restate', 'http://restate:9070'],
    [' restate:80 ', 'http://restate'],
    ['[::1]', 'http://[::1]:9070'],
    ['HTTPS://Env.example.com:9070/', 'https://env.example.com:9070'],
    ['https://example.com/restate/', 'https://example.com/restate'],
  ])('%s is %s', (text, url) => {
    expect(parseAdminUrl(text)).toEqual({ url })
  })

  it.each([
    ['http://host:9070/ui/', 'http://host:9070'],
    ['host/ui/invocations?status=paused', 'http://host:9070'],
    ['https://proxy/ui/restate', 'https://proxy/ui/restate'],
  ])('can be the address of the web UI on the port of Restate: %s', (text, url) => {
    expect(parseAdminUrl(text)).toEqual({ url })
  })

  it('can have credentials, which are not part of the result', () => {
    expect(parseAdminUrl('https://me:p%40ss@host')).toEqual({
      url: 'https://host',
      basicAuth: btoa('me:p@ss'),
    })
  })

  it.each(['', 'a b', 'ftp://me:s3cr3t@host', 'http://host?token=s3cr3t'])(
    '"%s" is refused without its secrets',
    (text) => {
      expect(() => parseAdminUrl(text)).toThrow(/^Invalid admin URL "(?!.*s3cr3t)/)
    },
  )
})

describe('a token', () => {
  it.each([`${token}\r\n`, `\ufeffBearer ${token}`])('is read from %j', (text) => {
    expect(parseToken(text, 'token.txt')).toBe(token)
  })

  it('is refused without being shown', () => {
    expect(() => parseToken(`${token}\nmore`, 'token.txt')).toThrow(
      /^The token in token.txt contains white space or characters that are not ASCII.$/,
    )
  })
})

it('keeps no secrets of deployments and subscriptions', () => {
  const common = {
    created_at: '2026-01-01T00:00:00.151000000Z',
    services: [],
    additional_headers: { a: token },
  }
  const arn = 'arn:aws:lambda:eu-central-1:1:function:cart:3'
  const deployments = deploymentsIn({
    deployments: [
      { ...common, id: 'dp_1', uri: `https://me:${token}@cart/v1?key=${token}` },
      { ...common, id: 'dp_2', arn },
    ],
  })
  const subscriptions = subscriptionsIn({
    subscriptions: [
      { id: 'sub_1', source: 'kafka://a/b', sink: 'service://Cart/add', options: { password: token } },
    ],
  })
  expect(deployments).toMatchObject([
    { kind: 'http', address: 'https://cart/v1' },
    { kind: 'lambda', address: arn },
  ])
  expect(JSON.stringify([deployments, subscriptions])).not.toContain(token)
})

it('keeps which subscriptions share a consumer group, but not its name', () => {
  const subscriptions = ['billing', 'other', 'billing'].map((group, index) => ({
    id: `sub_${index}`,
    source: 'kafka://a/b',
    sink: 'service://Cart/add',
    options: { 'group.id': group },
  }))
  expect(subscriptionsIn({ subscriptions }).map(({ group }) => group)).toEqual(['sub_0', 'sub_1', 'sub_0'])
})
