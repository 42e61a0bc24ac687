import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PreflightError } from '@restate-preflight/core'
import type { ServeConfig } from '@restate-preflight/core/host'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { parseListen, serveSettings } from '../src/index.ts'
import { configMistakes } from '../src/validation/config-schema.ts'

let directory: string
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'serve-'))
  writeFileSync(join(directory, 'token'), 'secret\n')
  writeFileSync(join(directory, 'utf-16'), '\uFEFFsecret\r\n', 'utf16le')
  writeFileSync(join(directory, 'large'), 'x'.repeat(20_000))
  writeFileSync(join(directory, 'empty'), '\n')
})
afterAll(() => {
  rmSync(directory, { recursive: true })
})

const settings = (serve: ServeConfig, flags = {}, env = {}) =>
  serveSettings({ config: { serve }, file: null, directory, origin: 'none', source: null }, flags, env)

const codeOf = (action: () => unknown): string | undefined => {
  try {
    action()
  } catch (error) {
    return PreflightError.is(error) ? error.code : String(error)
  }
  return undefined
}

describe('the settings of serve', () => {
  it('have documented defaults', () => {
    expect(settings({})).toEqual({
      listen: { host: '127.0.0.1', port: 9122 },
      grpc: null,
      token: null,
      tls: {},
      alerts: [],
      url: null,
      heartbeat: null,
      labels: [],
    })
  })

  it('read a token that PowerShell wrote', () => {
    expect(settings({ tokenFile: 'utf-16' }).token).toBe('secret')
  })

  it('refuse a token that does not fit into a header', () => {
    expect(() => settings({ tokenFile: 'large' })).toThrow('the file exceeds the limit of 16 KiB')
  })

  it('prefer flags and variables to the configuration', () => {
    const all = settings(
      { interval: '5m', listen: '127.0.0.1:1', tokenFile: 'token' },
      { interval: '10s', listen: '[::1]:2' },
      { RESTATE_PREFLIGHT_TOKEN: 'other' },
    )
    expect([all.interval, all.listen, all.token]).toEqual(['10s', { host: '::1', port: 2 }, 'other'])
  })

  it.each<[string, ServeConfig, string | undefined]>([
    ['loopback without protection', { listen: 'localhost:1' }, undefined],
    ['all addresses without protection', { listen: '0.0.0.0:1' }, 'RP1024'],
    ['gRPC on another address without protection', { grpc: '10.0.0.1:1' }, 'RP1024'],
    ['HTTPS without client certificates', { listen: '[::]:1', tls: { cert: 'c', key: 'k' } }, 'RP1024'],
    [
      'HTTPS with client certificates',
      { listen: '[::]:1', tls: { ca: 'a', cert: 'c', key: 'k' } },
      undefined,
    ],
    ['a token', { listen: '0.0.0.0:1', tokenFile: 'token' }, undefined],
    ['an empty token', { tokenFile: 'empty' }, 'RP1201'],
    ['a missing token', { tokenFile: 'missing' }, 'RP1201'],
  ])('with %s', (_, serve, code) => {
    expect(codeOf(() => settings(serve))).toBe(code)
  })

  it('reject an invalid flag', () => {
    expect(codeOf(() => settings({}, { listen: '9122' }))).toBe('RP1007')
  })
})

it.each([
  ['127.0.0.1:80', { host: '127.0.0.1', port: 80 }],
  ['localhost:0', { host: 'localhost', port: 0 }],
  ['Node1.example:80', { host: 'node1.example', port: 80 }],
  ['localhost', null],
  [':9122', null],
  ['localhost:70000', null],
  ['http://localhost:1', null],
  ['user@localhost:1', null],
])('the address %s is parsed', (text, expected) => {
  expect(parseListen(text)).toEqual(expected)
})

it('a configuration of serve is validated', () => {
  const serve = {
    interval: 10,
    listen: 'x',
    tls: { cert: 'a' },
    alerts: [{ url: 'ftp://x', format: 'xml' }, {}],
  }
  expect(configMistakes({ serve }).map(({ path }) => path.join('.'))).toEqual([
    'serve.interval',
    'serve.listen',
    'serve.tls',
    'serve.alerts.0.url',
    'serve.alerts.0.format',
    'serve.alerts.1',
  ])
})

it('names in schedules and webhooks are validated, and a header value is never shown', () => {
  const mistakes = configMistakes({
    clusters: { shop: { addresses: ['a'], schedules: { audti: '1h' } } },
    serve: {
      schedules: { default: 'often' },
      alerts: [{ url: 'http://a', clusters: ['shpo'], headers: { 'X Key': 'a', Authorization: 'secret\n' } }],
    },
  })
  expect(mistakes.map(({ path }) => path.join('.'))).toEqual([
    'clusters.shop.schedules.audti',
    'serve.alerts.0.clusters.0',
    'serve.alerts.0.headers.X Key',
    'serve.schedules.default',
    'serve.alerts.0.headers.Authorization',
  ])
  expect(JSON.stringify(mistakes)).not.toContain('secret')
})

it.each([
  { serve: { heartbeat: 'http://user:12/secret@host' } },
  { serve: { alerts: [{ url: 'http://user:12#secret@host' }] } },
  { clusters: { shop: { addresses: ['n1'], ingress: { url: 'http://user:12/secret@host' } } } },
])('refuses the URL in %j without showing its password', (config) => {
  const mistakes = configMistakes(config)
  expect(mistakes).toHaveLength(1)
  expect(JSON.stringify(mistakes)).not.toContain('secret')
})

describe('a shared history', () => {
  it('has workers with labels', () => {
    expect(settings({}, { label: ['eu, us', 'lab'] }).labels).toEqual(['eu', 'us', 'lab'])
    expect(codeOf(() => settings({}, { label: ["eu'"] }))).toBe('RP1007')
    expect(
      configMistakes({ clusters: { shop: { addresses: ['http://n1:5122'], label: 'e u' } } }),
    ).toHaveLength(1)
  })

  it.each([
    [{ url: 'mysql://user:secret@db/preflight' }, 'this is not a URL such as postgres://'],
    [{ file: 'postgres://user:secret@db/preflight' }, 'set it as history.url'],
    [{ file: 'user:secret@db:5432/preflight' }, 'set it as history.url'],
    [{ file: 'history.db', url: 'postgres://user:secret@db/preflight' }, 'set either file or url'],
  ])('refuses %j without showing the password', (history, reason) => {
    const mistakes = JSON.stringify(configMistakes({ history }))
    expect(mistakes).toContain(reason)
    expect(mistakes).not.toContain('secret')
  })
})
