import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { createServer as createHttp2Server } from 'node:http2'
import type { AddressInfo, Server } from 'node:net'
import { json } from 'node:stream/consumers'
import { PreflightError } from '@restate-preflight/core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { openHttpClient, type HttpClientOptions } from '../src/collectors/http-client.ts'
import { closedPort } from './support/fake-node.ts'

const servers: Server[] = []
const listen = async <S extends Server>(server: S): Promise<number> => {
  servers.push(server)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', () => resolve()))
  return (server.address() as AddressInfo).port
}

const seen: { readonly path: string; readonly method: string; readonly authorization: string | undefined }[] =
  []
const answer = (request: IncomingMessage, response: ServerResponse): void => {
  const [path = ''] = (request.url ?? '').split('?')
  seen.push({ path, method: request.method ?? '', authorization: request.headers.authorization })
  if (path === '/slow') return
  if (path === '/large') return void response.end('x'.repeat(2_000_000))
  if (path === '/json') return void response.end('{"deployments":[]}')
  if (path === '/query') return void answerQuery(request, response)
  if (path === '/cut')
    return void response.writeHead(200, { 'content-length': '100' }).write('half', () => response.destroy())
  if (path === '/loop') return void response.writeHead(302, { location: '/loop' }).end()
  if (path === '/away')
    return void response.writeHead(302, { location: `http://localhost:${otherPort}/there` }).end()
  response
    .writeHead(path === '/missing' ? 404 : 200, { 'x-path': path })
    .end(`you sent ${request.headers.authorization}`)
}

/** Returns the query itself as the only row, if it is asked for as Restate requires. */
const answerQuery = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
  const { query } = (await json(request)) as { readonly query: string }
  const { accept, 'content-type': type } = request.headers
  const isAccepted = request.method === 'POST' && [accept, type].every((kind) => kind === 'application/json')
  response.writeHead(isAccepted && query.startsWith('SELECT') ? 200 : 400)
  response.end(
    JSON.stringify({ rows: [{ query }], warnings: query.endsWith('lost') ? [{ message: 'no leader' }] : [] }),
  )
}

let port = 0
let otherPort = 0
let http2Port = 0
beforeAll(async () => {
  port = await listen(createServer(answer))
  otherPort = await listen(createServer(answer))
  http2Port = await listen(
    createHttp2Server((request, response) => {
      response.writeHead(200, { 'x-path': request.url }).end('over 2')
    }),
  )
})
afterAll(() => {
  for (const server of servers) server.close()
})

const open = (options: Partial<HttpClientOptions> = {}) =>
  openHttpClient({ fact: 'acme.endpoint', signal: new AbortController().signal, ...options })

/** The code and message of the error. */
const thrown = async (promise: Promise<unknown>): Promise<string> => {
  try {
    return `resolved: ${JSON.stringify(await promise)}`
  } catch (error) {
    return PreflightError.is(error)
      ? `${error.code} ${error.message}`
      : `not a PreflightError: ${String(error)}`
  }
}

describe('the HTTP client of collectors', () => {
  it('returns status, headers and text, for errors too', async () => {
    await using http = open()
    expect(await http.client.get(`http://127.0.0.1:${port}/here`)).toMatchObject({
      status: 200,
      headers: { 'x-path': '/here' },
      text: 'you sent undefined',
    })
    expect(await http.client.get(`http://127.0.0.1:${port}/missing`)).toMatchObject({ status: 404 })
    expect(await http.client.head(`http://127.0.0.1:${port}/here`)).toMatchObject({ status: 200, text: '' })
    expect([...new Set(seen.map(({ method }) => method))]).toEqual(['GET', 'HEAD'])
  })

  it('sends the credentials in a URL as basic authentication, and redacts them', async () => {
    await using http = open()
    const url = `http://ada:open%20sesame@127.0.0.1:${port}/here`
    expect(await http.client.answers(url)).toBe(true)
    const { text } = await http.client.get(url)
    expect(text).toBe(`you sent Basic ${btoa('ada:open sesame')}`)
    expect(http.redactText(`${text}, open sesame`)).toBe('you sent ***, ***')
  })

  it('redacts a token that is used as the user name', async () => {
    await using http = open()
    await http.client.get(`http://tok12345abc@127.0.0.1:${port}/here`)
    expect(http.redactText('hello tok12345abc')).toBe('hello ***')
  })

  it.each(['http://ada:hun/ter@host/x', 'http://ada:hun?ter@host/x', 'ada:hunter@host/x'])(
    'does not print the password of the invalid URL %s',
    async (url) => {
      await using http = open()
      expect(await thrown(http.client.get(url))).toBe('RP5008 Invalid URL: "***@host/x"')
    },
  )

  it('does not blame the server for a request that was canceled', async () => {
    await using http = open({ signal: AbortSignal.abort() })
    expect(await thrown(http.client.get(`http://127.0.0.1:${port}/here`))).toMatch(/: canceled because /)
  })

  it('returns JSON, and fails for anything else', async () => {
    await using http = open()
    const json = (path: string) => http.client.json(`http://127.0.0.1:${port}${path}`)
    expect(await json('/json')).toEqual({ deployments: [] })
    expect(await thrown(json('/here'))).toMatch(/^RP5008 GET .*\/here: the response is not JSON$/)
    expect(await thrown(json('/missing'))).toMatch(/^RP5008 GET .*\/missing: status 404$/)
  })

  it('returns the rows of a SQL query to Restate', async () => {
    await using http = open()
    const query = "SELECT name FROM sys_service WHERE name = 'Greeter'"
    const sql = (text: string) => http.client.sql(`http://127.0.0.1:${port}/`, text)
    expect(await sql(query)).toEqual([{ query }])
    expect(await thrown(sql('SELECT id FROM lost'))).toMatch(/^RP5008 .*has warnings/)
    expect(await thrown(sql('DROP TABLE state'))).toMatch(/^RP5008 POST .*\/query: status 400$/)
  })

  it('reports whether a server answers, with any status', async () => {
    const ending = new AbortController()
    await using http = open({ signal: ending.signal })
    const answers = (path: string) =>
      http.client.answers(`http://127.0.0.1:${port}${path}`, { timeoutMs: 300 })
    expect([await answers('/here'), await answers('/missing'), await answers('/slow')]).toEqual([
      true,
      true,
      false,
    ])
    expect(await http.client.answers(`http://127.0.0.1:${await closedPort()}/`)).toBe(false)
    expect(await thrown(http.client.answers('over there'))).toMatch(/^RP5008 /)
    // It is unknown whether it would have answered.
    const asking = thrown(http.client.answers(`http://127.0.0.1:${port}/slow`))
    setTimeout(() => ending.abort(), 50)
    expect(await asking).toMatch(/^RP5007 /)
  })

  it('uses HTTP/2 without TLS on request, as the Restate SDKs require', async () => {
    await using http = open()
    const reply = await http.client.get(`http://127.0.0.1:${http2Port}/two`, { httpVersion: 2 })
    expect(reply).toMatchObject({ status: 200, headers: { 'x-path': '/two' }, text: 'over 2' })
  })

  it.each([
    ['/loop', 5_000, /^RP5007 .*\/loop: TCP: .*redirect/],
    ['/large', 5_000, /^RP5008 .*\/large: the response is larger than 1048576 bytes$/],
    ['/cut', 5_000, /^RP5007 GET http:\/\/127\.0\.0\.1:\d+\/cut: /],
    ['/slow', 300, /^RP5007 GET .*\/slow: no response within 300 ms$/],
  ])('fails with a code for %s', async (path, timeoutMs, message) => {
    await using http = open()
    const url = `http://127.0.0.1:${port}${path}?key=hidden`
    expect(await thrown(http.client.get(url, { timeoutMs }))).toMatch(message)
  })

  it('refuses anything that is not an HTTP URL', async () => {
    await using http = open()
    expect(await thrown(http.client.get('file:///etc/passwd'))).toMatch(/^RP5008 Invalid URL/)
    expect(await thrown(http.client.get('over there'))).toMatch(/^RP5008 Invalid URL: "over there"$/)
    expect(await thrown(http.client.get('http://localhost:12/secret@host'))).toBe(
      'RP5008 Invalid URL: "***@host"',
    )
  })

  it('names the layer at which the connection failed, but never the query', async () => {
    await using http = open()
    const closed = await closedPort()
    const refused = await http.client
      .get(`http://127.0.0.1:${closed}/health?key=hidden`)
      .catch((error: unknown) => error)
    expect(refused).toMatchObject({
      code: 'RP5007',
      layers: [
        'collector acme.endpoint',
        `GET http://127.0.0.1:${closed}/health`,
        'TCP: connection refused (ECONNREFUSED)',
      ],
    })
    expect(await thrown(http.client.get('http://nowhere.invalid/'))).toMatch(/^RP5007 .*DNS: /)
  })

  it('is aborted with its collector', async () => {
    const ending = new AbortController()
    await using http = open({ signal: ending.signal })
    const reading = thrown(http.client.get(`http://127.0.0.1:${port}/slow`))
    setTimeout(() => ending.abort(), 50)
    expect(await reading).toMatch(/^RP5007/)
  })

  it('does not send credentials to another origin', async () => {
    await using http = open()
    await http.client.get(`http://127.0.0.1:${port}/away`, {
      headers: { authorization: 'Bearer hunter2-token' },
    })
    expect(
      seen.filter(({ path }) => path === '/away' || path === '/there').map((one) => one.authorization),
    ).toEqual(['Bearer hunter2-token', undefined])
  })

  it('redacts sent headers, declared fields and credentials', async () => {
    await using http = open()
    const { text } = await http.client.get(`http://127.0.0.1:${port}/`, {
      headers: { authorization: 'Bearer hunter2-token' },
    })
    expect(text).toContain('hunter2-token')
    const value = { text, account: 'ours', nested: [{ password: 'x', status: 200 }] }
    expect(http.redact(value, { secrets: ['account'] })).toEqual({
      text: 'you sent ***',
      account: '***',
      nested: [{ password: '***', status: 200 }],
    })
    expect(http.redactText('refused hunter2-token')).toBe('refused ***')
  })

  it('keeps numbers, booleans and times, because checks compare them', async () => {
    await using http = open()
    const value = {
      secretExists: false,
      tokens: [{ tokenExpiresInDays: 3, tokenExpiresAt: '2026-12-24T10:00:00Z' }],
    }
    expect(http.redact(value, {})).toEqual(value)
    const counts = { expiredTokens: 3, expiredApiKeys: 1, missingSecrets: 0, byRegion: [{ tokens: 2 }] }
    expect(http.redact(counts, {})).toEqual(counts)
    expect(http.redact({ password: 84_930_211, passcodes: [1234] }, {})).toEqual({
      password: '***',
      passcodes: ['***'],
    })
    expect(http.redact(value, { secrets: ['secretExists', 'tokens'] })).toEqual({
      secretExists: '***',
      tokens: '***',
    })
  })
})

describe("the run's own Admin API", () => {
  const withAdmin = () => {
    const url = `http://127.0.0.1:${port}`
    const admin = { url, endpoint: async () => ({ url, token: 'a-long-token' }) }
    seen.length = 0
    return openHttpClient({ fact: 'acme.rows', admin, signal: new AbortController().signal })
  }

  it('gets the token, and no other address does', async () => {
    await using opened = withAdmin()
    expect(await opened.client.sql('SELECT 1')).toEqual([{ query: 'SELECT 1' }])
    await opened.client.sql(`http://127.0.0.1:${port}/`, 'SELECT 1')
    await opened.client.json('/json')
    await opened.client.sql(`http://127.0.0.1:${otherPort}`, 'SELECT 1')
    const bearer = 'Bearer a-long-token'
    expect(seen.map(({ authorization }) => authorization)).toEqual([bearer, bearer, bearer, undefined])
    expect(opened.redactText('it is a-long-token')).toBe('it is ***')
  })

  it('cannot send the token elsewhere with a redirect', async () => {
    await using opened = withAdmin()
    await expect(opened.client.json('/away')).rejects.toThrow('redirects to')
    expect(seen.map(({ path }) => path)).toEqual(['/away'])
  })
})
