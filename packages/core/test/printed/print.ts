/** Prints errors, headers and settings as Node.js does by default. See README.md. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { createDecipheriv, createPrivateKey } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { ClientRequest } from 'node:http'
import { PassThrough } from 'node:stream'
import { format, inspect } from 'node:util'

const secret = 'Zq8xV2mKp4R7Lw'

const show = (kind: 'secret' | 'harmless', text: string): void => console.log(`--- ${kind}\n${text}`)

const catchError = (action: () => unknown): string => {
  try {
    action()
  } catch (error) {
    return String(error)
  }
  throw new Error('The action did not fail.')
}

const settings = { host: 'db.example', user: 'app', password: secret, pool: { max: 5 } }
const headers = { accept: 'text/html', authorization: `Bearer ${secret}`, 'x-api-key': secret }
const request = new ClientRequest({ host: 'api.example', headers, createConnection: () => new PassThrough() })
request.setHeader('Cookie', ['theme=dark', `sid=${secret}`])
request.flushHeaders()

for (const text of [
  inspect(settings),
  inspect({ smtp: { auth: { user: 'app', pass: secret } }, ...headers }, { compact: false }),
  inspect({ password: `it's "${secret}"` }),
  inspect({ privateKey: `${'first line '.repeat(8)}\n${secret}\n` }),
  inspect({ 'set-cookie': [`sid=${secret}; Path=/; HttpOnly`, `csrf=${secret}`] }),
  inspect({ apiKey: new String(secret) }),
  inspect({ apiKeys: new Set([secret]), token: Promise.resolve(secret) }),
  inspect(new Map(Object.entries(settings))),
  inspect(Object.entries(headers)),
  inspect(Object.entries(headers).flat()),
  inspect(new Headers(headers)),
  inspect(request.getHeaders()),
  inspect(new URLSearchParams({ grant_type: 'client_credentials', client_secret: secret })),
  inspect(new URL(`postgres://app:${secret}@db.example/shop`)),
  inspect({ env: [{ name: 'DB_PASSWORD', value: secret }] }),
  JSON.stringify(settings),
  JSON.stringify(settings, null, 2),
  JSON.stringify({ status: 502, body: JSON.stringify({ request: JSON.stringify(settings) }) }),
  JSON.stringify({ head: String(Reflect.get(request, '_header')) }),
  JSON.stringify([...new Headers(headers)]),
  JSON.stringify({ env: [{ name: 'DB_PASSWORD', value: secret }] }),
  String(Reflect.get(request, '_header')).replaceAll('\r', '').trim(),
  String(new URLSearchParams({ user: 'app', password: secret })),
  format('cannot connect with %s', settings),
  catchError(() => execFileSync('false', ['--user', 'app', '--password', secret, 'shop'])),
  catchError(() => execFileSync('false', [`--api-key=${secret}`])),
  catchError(() => new Request(`https://app:${secret}@api.example/`)),
  catchError(() => new Headers({ authorization: `Bearer ${secret}\0` })).replace('\0', ''),
  catchError(() => assert.deepEqual({ token: secret }, { token: null })),
])
  show('secret', text)

for (const text of [
  catchError(() => JSON.parse('<html>')),
  catchError(() => JSON.parse('{"token" 1}')),
  catchError(() => readFileSync('/run/secrets/db-password')),
  catchError(() => createPrivateKey('none')),
  catchError(() => createDecipheriv('aes-256-gcm', 'short', 'iv')),
  catchError(() => (JSON.parse('null') as { token: string }).token),
  catchError(() => new Headers({ 'api key': 'none' })),
  inspect({ max_tokens: 200_000, usage: { input_tokens: 12, outputTokens: 7 }, tokenType: 'Bearer' }),
  inspect({ token: undefined, password: null, hasSecret: true, apiKey: '' }),
  JSON.stringify({ error: 'invalid_token', error_description: 'The access token expired' }),
  JSON.stringify({ key: 'cart-17', idempotencyKey: 'order-4711', secretName: 'shop-db' }),
])
  show('harmless', text)

request.on('error', () => {}).destroy()
