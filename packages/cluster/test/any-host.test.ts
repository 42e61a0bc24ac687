import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { openIngressClient } from '../src/probes/ingress-client.ts'
import { tlsOptions } from '../src/tls.ts'

const pem = (name: string): Buffer => readFileSync(new URL(`tls/${name}`, import.meta.url))

it.each([
  [true, { kind: 'response', status: 200 }],
  [false, { kind: 'closed', cause: 'ERR_TLS_CERT_ALTNAME_INVALID' }],
])('applies anyHost: %s to an ingress whose certificate is for another host', async (anyHost, expected) => {
  const server = createServer({ cert: pem('elsewhere.pem'), key: pem('elsewhere.key') }, (_, response) =>
    response.end(),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  const { port } = server.address() as AddressInfo
  const address = { url: `https://127.0.0.1:${port}`, scheme: 'https', host: '127.0.0.1', port } as const
  const limits = { connectMs: 60_000, answerMs: 60_000, signal: new AbortController().signal }
  using client = openIngressClient({ address, tls: { ca: pem('ca.pem'), anyHost } }, limits)
  expect(await client.get('/')).toMatchObject(expected)
})

it('keeps the check of the host for a certificate that another trusted CA has signed, such as a public one', () => {
  const { checkServerIdentity } = tlsOptions({ ca: pem('client.pem'), anyHost: true })
  const certificate = new X509Certificate(pem('elsewhere.pem')).toLegacyObject()
  expect(checkServerIdentity?.('127.0.0.1', certificate)).toMatchObject({
    code: 'ERR_TLS_CERT_ALTNAME_INVALID',
  })
  expect(tlsOptions({ anyHost: true })).not.toHaveProperty('checkServerIdentity')
})
