import { createServer as createHttpServer } from 'node:http'
import { createSecureServer, createServer as createHttp2Server } from 'node:http2'
import { createServer } from 'node:net'
import { fileURLToPath } from 'node:url'
import { createServer as createTlsServer, type TlsOptions } from 'node:tls'
import { readFile } from 'node:fs/promises'
import { facts, type ErrorRecord } from '@restate-preflight/core'
import { factOf } from '@restate-preflight/core/host'
import { describe, expect, it } from 'vitest'
import { readTlsFiles, type TlsMaterial } from '../src/index.ts'
import { clusterAt } from './support/collecting.ts'
import { closedPort, silentServer } from './support/fake-node.ts'
import { serving } from './support/serving.ts'

const pem = (name: string): string => fileURLToPath(new URL(`tls/${name}`, import.meta.url))
const trusted = await readTlsFiles({ ca: pem('ca.pem') })
const withClient = await readTlsFiles({ ca: pem('ca.pem'), cert: pem('client.pem'), key: pem('client.key') })

/** The error when collecting from one address. */
const errorAt = async (url: string, tls: TlsMaterial = {}): Promise<ErrorRecord | null> => {
  await using cluster = clusterAt([url], { tls, connectTimeoutMs: 1_000, rpcTimeoutMs: 1_000 })
  const snapshot = await cluster.collect({ needs: new Set() })
  const contact = factOf(snapshot, facts.addressContact, url)
  return contact.status === 'collected' ? null : contact.error
}

const certificate = async (name: string): Promise<TlsOptions> => ({
  cert: await readFile(pem(`${name}.pem`)),
  key: await readFile(pem(`${name}.key`)),
})

const secure = async (
  name: string,
  more: TlsOptions = {},
): Promise<AsyncDisposable & { readonly port: number }> => {
  const server = createSecureServer({ ...(await certificate(name)), ...more }, answerAsWebServer)
  return serving(server)
}

const answerAsWebServer: NonNullable<Parameters<typeof createHttp2Server>[1]> = (_request, response) => {
  response.writeHead(200, { 'content-type': 'text/html' })
  response.end('<html></html>')
}

describe('a connection', () => {
  it('sends no PINGs while it waits for an answer, because proxies close it after too many', async () => {
    const seen = { pings: 0, requests: 0 }
    const server = createHttp2Server((request, response) => {
      seen.requests += 1
      setTimeout(() => answerAsWebServer(request, response), 200)
    })
    server.on('session', (session) => session.on('ping', () => (seen.pings += 1)))
    await using proxy = await serving(server)
    await using cluster = clusterAt([`http://127.0.0.1:${proxy.port}`])
    await cluster.collect({ needs: new Set() })
    expect(seen.requests).toBeGreaterThan(0)
    expect(seen.pings).toBe(0)
  })
})

describe('a connection error is reported for', () => {
  it('a closed port', async () => {
    const url = `http://127.0.0.1:${await closedPort()}`
    expect(await errorAt(url)).toEqual({
      code: 'RP2101',
      target: url,
      message: `${url}: connection refused (ECONNREFUSED)`,
      layers: [url, 'TCP: connection refused (ECONNREFUSED)'],
      failedLayer: 'TCP: connection refused (ECONNREFUSED)',
    })
  })

  it('an unknown host name', async () => {
    const url = `http://no-such-host.invalid:5122`
    // Without a name service, the resolver cannot even report that.
    expect(await errorAt(url)).toMatchObject({ code: expect.stringMatching(/^RP200[12]$/), target: url })
  })

  it.each(['http', 'https'])('a server that accepts connections and never answers (%s)', async (scheme) => {
    await using silent = await silentServer()
    const url = silent.address.replace('http', scheme)
    expect(await errorAt(url)).toMatchObject({
      code: 'RP3001',
      layers: [
        url,
        `TCP: connected to ${new URL(silent.address).host}`,
        expect.stringMatching(/^(HTTP\/2|TLS): it accepted the connection but did not answer within \d+ ms$/),
      ],
    })
  })

  it('a server that closes every connection', async () => {
    await using server = await serving(createServer((socket) => socket.destroy()))
    expect(await errorAt(`http://127.0.0.1:${server.port}`)).toMatchObject({ code: 'RP2104' })
  })

  it('a server that closes the connection on the first request', async () => {
    const http2 = createHttp2Server()
    http2.on('stream', (stream) => stream.session?.destroy())
    await using server = await serving(http2)
    expect(await errorAt(`http://127.0.0.1:${server.port}`)).toMatchObject({ code: 'RP2104' })
  })

  it('an HTTP/1 web server', async () => {
    await using server = await serving(createHttpServer((_request, response) => response.end('hello')))
    expect(await errorAt(`http://127.0.0.1:${server.port}`)).toMatchObject({ code: 'RP2301' })
  })

  it('a service that does not use HTTP', async () => {
    await using server = await serving(createServer((socket) => socket.write('220 mail.example ESMTP\r\n')))
    expect(await errorAt(`http://127.0.0.1:${server.port}`)).toMatchObject({ code: 'RP2301' })
  })

  it('an HTTP/2 web server', async () => {
    await using server = await serving(createHttp2Server(answerAsWebServer))
    expect(await errorAt(`http://127.0.0.1:${server.port}`)).toMatchObject({ code: 'RP2303' })
  })

  it('a web server that returns 404', async () => {
    const missing = createHttp2Server((_request, response) => {
      response.writeHead(404)
      response.end('not found')
    })
    await using server = await serving(missing)
    expect(await errorAt(`http://127.0.0.1:${server.port}`)).toMatchObject({
      code: 'RP2303',
      message: expect.stringContaining('answers with HTTP 404'),
    })
  })
})

describe('a TLS error is reported for', () => {
  it('a TLS port with an http address', async () => {
    await using server = await secure('server')
    expect(await errorAt(`http://127.0.0.1:${server.port}`)).toMatchObject({ code: 'RP2206' })
  })

  it('a TLS port that closes plaintext connections', async () => {
    const tls = createTlsServer(await certificate('server'))
    const strict = createServer((socket) => {
      socket.once('data', (first: Buffer) => {
        if (first[0] !== 0x16) {
          socket.destroy()
          return
        }
        socket.pause()
        socket.unshift(first)
        tls.emit('connection', socket)
      })
    })
    await using server = await serving(strict)
    expect(await errorAt(`http://127.0.0.1:${server.port}`)).toMatchObject({ code: 'RP2206' })
  })

  it('a plaintext port with an https address', async () => {
    await using server = await serving(createHttp2Server(answerAsWebServer))
    expect(await errorAt(`https://127.0.0.1:${server.port}`, trusted)).toMatchObject({ code: 'RP2201' })
  })

  it('an HTTP/1 server with an https address', async () => {
    await using server = await serving(createHttpServer((_request, response) => response.end('hello')))
    expect(await errorAt(`https://127.0.0.1:${server.port}`, trusted)).toMatchObject({ code: 'RP2201' })
  })

  it.each([
    ['from an untrusted authority', 'server', {}, 'RP2202', /: it was issued by ".+"$/],
    ['for another host', 'elsewhere', trusted, 'RP2203', /: it is for "DNS:elsewhere\.example"$/],
    ['that has expired', 'expired', trusted, 'RP2204', /: it is valid from .+ UTC to .+ UTC$/],
  ] as const)('a certificate %s', async (_title, name, tls, code, detail) => {
    await using server = await secure(name)
    expect(await errorAt(`https://127.0.0.1:${server.port}`, tls)).toMatchObject({
      code,
      message: expect.stringMatching(detail),
    })
  })

  it('a server that requires a client certificate', async () => {
    const mutual = { requestCert: true, rejectUnauthorized: true, ca: await readFile(pem('ca.pem')) }
    await using server = await secure('server', mutual)
    const url = `https://localhost:${server.port}`
    expect(await errorAt(url, trusted)).toMatchObject({ code: 'RP2205' })
    // With one, the connection gets further: to a server that is not a Restate node.
    expect(await errorAt(url, withClient)).toMatchObject({ code: 'RP2303' })
  })
})

describe('TLS files', () => {
  it('are read again for new connections, and the last ones are used while they are replaced', async () => {
    const mutual = { requestCert: true, rejectUnauthorized: true, ca: await readFile(pem('ca.pem')) }
    await using server = await secure('server', mutual)
    const url = `https://localhost:${server.port}`
    let files: TlsMaterial | Error = trusted
    const tls = async (): Promise<TlsMaterial> => {
      if (files instanceof Error) throw files
      return files
    }
    await using cluster = clusterAt([url], { tls })
    const codeNow = async () => {
      const contact = factOf(await cluster.collect({ needs: new Set() }), facts.addressContact, url)
      return contact.status === 'collected' ? null : contact.error.code
    }
    expect(await codeNow()).toBe('RP2205')
    files = withClient
    expect(await codeNow()).toBe('RP2303')
    files = new Error('half written')
    expect(await codeNow()).toBe('RP2303')
  })
})

describe('readTlsFiles', () => {
  it.each([
    ['a missing file', { ca: 'tls/nowhere.pem' }, 'file not found'],
    ['a file that is not PEM', { ca: fileURLToPath(import.meta.url) }, 'contains no PEM certificate'],
    ['a key instead of a certificate', { ca: pem('server.key') }, 'contains no PEM certificate'],
    [
      'the key of another certificate',
      { cert: pem('client.pem'), key: pem('server.key') },
      'key values mismatch',
    ],
    ['a certificate without its key', { cert: pem('client.pem') }, '--tls-cert was given without --tls-key'],
  ])('refuses %s', async (_title, paths, text) => {
    await expect(readTlsFiles(paths)).rejects.toMatchObject({
      code: 'RP1008',
      message: expect.stringContaining(text),
    })
  })
})
