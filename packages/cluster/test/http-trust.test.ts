import { readFileSync } from 'node:fs'
import { createSecureServer } from 'node:http2'
import { createServer } from 'node:https'
import type { TLSSocket, TlsOptions } from 'node:tls'
import { fileURLToPath } from 'node:url'
import { PreflightError } from '@restate-preflight/core'
import { describe, expect, it } from 'vitest'
import { openHttpClient } from '../src/collectors/index.ts'
import { readTlsFiles, type TlsMaterial } from '../src/index.ts'
import { serving } from './support/serving.ts'

const pem = (name: string): string => fileURLToPath(new URL(`tls/${name}`, import.meta.url))
const trusting = await readTlsFiles({ ca: pem('ca.pem') })
const known = await readTlsFiles({ ca: pem('ca.pem'), cert: pem('client.pem'), key: pem('client.key') })

const certificate = (name: string): TlsOptions => ({
  cert: readFileSync(pem(`${name}.pem`)),
  key: readFileSync(pem(`${name}.key`)),
})
const mutual = { requestCert: true, rejectUnauthorized: true, ca: readFileSync(pem('ca.pem')) }

/** Answers with the name in the client certificate. */
const secure = (name: string, more: TlsOptions = {}) =>
  serving(
    createServer({ ...certificate(name), ...more }, (request, response) => {
      const socket = request.socket as TLSSocket
      response.end(`asked by ${String(socket.getPeerCertificate().subject?.CN ?? 'unknown')}`)
    }),
  )

const secure2 = (name: string) =>
  serving(createSecureServer(certificate(name), (_request, response) => response.end('over 2')))

const clientWith = (tls: TlsMaterial) =>
  openHttpClient({
    fact: 'acme.endpoint',
    tls,
    signal: new AbortController().signal,
  }).client

const refusal = async (promise: Promise<unknown>): Promise<Pick<PreflightError, 'code' | 'layers'>> => {
  const error = await promise.then(
    (value) => new Error(`it resolved: ${JSON.stringify(value)}`),
    (reason: unknown) => reason,
  )
  if (!PreflightError.is(error)) throw error
  return error
}

describe('a collector that uses TLS', () => {
  it('trusts the authority from the configuration, with HTTP/1 and HTTP/2', async () => {
    await using server = await secure('server')
    await using newer = await secure2('server')
    const client = clientWith(trusting)
    expect(await client.get(`https://localhost:${server.port}/`)).toMatchObject({ text: 'asked by unknown' })
    expect(await client.get(`https://localhost:${newer.port}/`, { httpVersion: 2 })).toMatchObject({
      text: 'over 2',
    })
  })

  it('presents the certificate from the configuration', async () => {
    await using server = await secure('server', mutual)
    const reply = await clientWith(known).get(`https://localhost:${server.port}/`)
    expect(reply.text).toMatch(/^asked by (?!unknown)/)
  })

  it.each([
    ['from an untrusted authority', 'server', {}, /not trusted/],
    ['for another host', 'elsewhere', trusting, /is for another host/],
    ['that has expired', 'expired', trusting, /not valid at this time/],
  ] as const)('does not trust a certificate %s', async (_, name, tls, reason) => {
    await using server = await secure(name)
    await using newer = await secure2(name)
    const client = clientWith(tls)
    for (const [{ port }, httpVersion] of [
      [server, 1],
      [newer, 2],
    ] as const) {
      const error = await refusal(client.get(`https://localhost:${port}/`, { httpVersion }))
      expect(error.code).toBe('RP5009')
      expect(error.layers.at(-1)).toMatch(/^TLS: /)
      expect(error.layers.at(-1)).toMatch(reason)
    }
  })

  it('fails if the server requires a client certificate and there is none', async () => {
    await using server = await secure('server', mutual)
    const error = await refusal(clientWith(trusting).get(`https://localhost:${server.port}/`))
    expect(error.code).toBe('RP5009')
    expect(error.layers.at(-1)).toContain('it requires a trusted client certificate')
  })

  it('names its files by their configuration keys', async () => {
    await expect(readTlsFiles({ ca: 'nowhere.pem' }, 'collectors.acme.endpoint.tls.')).rejects.toMatchObject({
      code: 'RP1008',
      message: 'collectors.acme.endpoint.tls.ca nowhere.pem: file not found',
    })
  })
})
