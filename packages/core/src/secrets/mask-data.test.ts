import type { Json } from '../model/index.ts'
import { describe, expect, it } from 'vitest'
import { maskData } from './mask-data.ts'

/** Part of every secret in these tests, so that one search finds any that was not hidden. */
const s = 'hunter2'

describe('a secret is hidden', () => {
  it.each<readonly [string, Json]>([
    [
      'in headers of a deployment, by name',
      { deployments_v2: [{ id: 'dp_1', additional_headers: { 'x-api': s, authorization: `Bearer ${s}` } }] },
    ],
    ['in headers as pairs', { headers: [['x-api', s]] }],
    ['in a pair outside of headers', { list: [['authorization', s]] }],
    ['in a map of secrets', { apiKeysByTenant: { acme: s }, credentialsMap: { prod: { text: s } } }],
    ['in a named value', [{ name: 'Api-Token', value: s }]],
    [
      'in options of a subscription',
      { subscriptions: [{ topic: 't', options: { 'sasl.password': s, 'ssl.key.pem': s, 'group.id': 'g' } }] },
    ],
    ['in a text, as a bearer token', { note: `send Bearer ${s} along` }],
    ['as a JSON Web Token', { note: `eyJhbGciOi.eyJ${s}.sig` }],
    ['in user, password and query of a URL', { uri: `https://me:${s}@host:9080/a?token=${s}#x` }],
    ['as a key in PEM', { note: `-----BEGIN PRIVATE KEY-----\n${s}` }],
  ])('%s', (_, value) => {
    expect(JSON.stringify(maskData(value))).not.toContain(s)
  })

  it('and other texts are kept', () => {
    const value: Json = {
      version: 3,
      deployments_v2: [{ id: 'dp_1', uri: 'http://host:9080/', services: ['greeter'], ports: [1, 2] }],
      at: null,
    }
    expect(maskData(value)).toEqual(value)
  })
})

describe('what rules compare', () => {
  it('stays under a name that only mentions a secret', () => {
    const value = {
      secretScanning: 'enabled',
      'secrets-backend': 'vault',
      'token-service': { status: 'up' },
      maxTokens: '200k',
      tokensByModel: { small: 1200 },
      passByValue: 'always',
      auth: 'oauth2',
      secretName: 'shop-db',
    }
    expect(maskData(value)).toBe(value)
  })

  it('stays below the name of a secret if it is a state, a count or a time', () => {
    const others = { status: 'expired', isRotated: false, days: 3, since: '2026-12-24' }
    expect(maskData({ token: { ...others, text: s, value: 1234 } })).toEqual({
      token: { ...others, text: '***', value: '***' },
    })
  })

  it('stays in a plain field, whose text is still searched', () => {
    const value = { secret: 'mounted', auth: { mode: 'oidc', user: 'ann' }, token: `Bearer ${s}` }
    expect(maskData(value)).toEqual({ secret: '***', auth: { mode: '***', user: '***' }, token: '***' })
    expect(maskData(value, { plain: ['secret', 'mode', 'token'] })).toEqual({
      secret: 'mounted',
      auth: { mode: 'oidc', user: '***' },
      token: 'Bearer ***',
    })
  })

  it('is hidden in a field that is declared as both secret and plain', () => {
    expect(maskData({ Mode: ['a'] }, { secrets: ['mode'], plain: ['Mode'] })).toEqual({ Mode: '***' })
  })
})

it('hides a secret in a field named __proto__', () => {
  const masked = maskData(JSON.parse(`{"__proto__":{"token":"${s}"}}`) as Json)
  expect(JSON.stringify(masked)).toBe('{"__proto__":{"token":"***"}}')
})
