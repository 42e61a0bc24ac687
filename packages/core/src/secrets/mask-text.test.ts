import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { isMasked, maskAddress, maskText, maskTexts } from './mask-text.ts'

const token = 'inv3nt3dT0k3nF0rT3sts0nly'
const withoutTags = (text: string): string => text.replaceAll(/(?<=\*{3})[\da-f]{8}/g, '#')

describe('maskText', () => {
  it.each([
    ['401 for Bearer hunter2 at api.example', '401 for Bearer *** at api.example'],
    ['sent Basic YW5uOmh1bnRlcjI= twice', 'sent Basic *** twice'],
    ['Authorization: Token hunter2', 'Authorization: ***'],
    ['login password=hunter2 refused by db:5432', 'login password=*** refused by db:5432'],
    ['Server=db;Password=hunter two;Port=1', 'Server=db;Password=***;Port=1'],
    ['password: hunter two, user: ann', 'password: ***, user: ann'],
    ['password:12345', 'password:***'],
    ['invalid token: hunter2 (status 401)', 'invalid token: *** (status 401)'],
    ['SECRET_KEY_BASE=hunter2 is short', 'SECRET_KEY_BASE=*** is short'],
    [`{"apiKey": "hunter \\" 2", 'secret': 'x'}`, `{"apiKey": "***", 'secret': '***'}`],
    [String.raw`{\"token\":\"hunter2\"}`, String.raw`{\"token\":\"***\"}`],
    ['no such key sk_live_invented0000', 'no such key ***'],
    ['sk_live_invented0000', '***'],
    ['GET https://maps.example/a?key=hunter2&z=1: 403', 'GET https://maps.example/a?key=***&z=***: 403'],
    ['(https://a/?hunter2), https://b#hunter2 failed', '(https://a/?***), https://b#*** failed'],
    ['https://a/?to=ann@b', 'https://a/?to=***'],
    ['no answer from postgres://ann:hu@nt/er2@db/shop.', 'no answer from postgres://***@db/shop.'],
    ['redis://ann:hun?ter2@db is down', 'redis://***@db is down'],
    ['jdbc:sqlserver://db:1433;password=hunter2 refused', 'jdbc:sqlserver://db:1433;password=*** refused'],
    [
      `POST https://hooks.example/services/T0/B0/${token} failed with status 502`,
      'POST https://hooks.example/services/T0/B0/***# failed with status 502',
    ],
    [`Max retries exceeded with url: /hook/${token}.`, 'Max retries exceeded with url: /hook/***#.'],
    [`api.example/bot123456:${token}/send`, 'api.example/***#/send'],
    [`https://a/${'X'.repeat(24)}`, 'https://a/***#'],
    ['https://a/ping/00000000-aaaa-4bbb-8ccc-000000000000', 'https://a/ping/***#'],
    [`https://a/${'0a'.repeat(16)}/`, 'https://a/***#/'],
    [`https://hooks.example/a/${'0a'.repeat(20)}`, 'https://hooks.example/a/***#'],
    [`POST /api/webhooks/7/${'0a'.repeat(20)}/run failed`, 'POST /api/webhooks/7/***#/run failed'],
    [`a.example/api_key/${'0a'.repeat(20)}`, 'a.example/api_key/***#'],
    ['https://a/sk_live_invented/x', 'https://a/***#/x'],
  ])('hides the secret in %j', (text, expected) => {
    expect(withoutTags(maskText(text))).toBe(expected)
    expect(maskText(maskText(text))).toBe(maskText(text))
  })

  it.each([
    'Basic authentication failed',
    'Bearer token expired',
    'digest mismatch: digest sha256:0a0a0a',
    'GET http://shop:8080/orders/1234 failed with status 404',
    'arn:aws:lambda:eu-west-1:123456789012:function:token-refresher:3',
    'may not read arn:aws:secretsmanager:eu-west-1:123456789012:secret:shop/db-AbCdEf',
    'arn:aws:iam::123456789012:role/shop-CartRole-1A2B3C4D5E6F7G8H',
    'http://token-service:9080/ and http://secret:9080/',
    'getaddrinfo ENOTFOUND token-service:9080',
    'TokenExpiredError: jwt expired',
    'could not get the token: connection refused by auth:443',
    'verify (/app/src/token.ts:12:3)',
    'http://cart/v1.12.3-rc.1/ http://cart/2026-01-05T12-00-00Z/ http://cart/20260105T120000Z/',
    `http://cart/3fa9c2d/ http://cart/cart-service-3fa9c2d41b07/ http://cart/${'3fa9c2d41b'.repeat(4)}/`,
    `http://token-service:9080/${'3fa9c2d41b'.repeat(4)}/keys/`,
    'http://cart/invoke/ShoppingCartService/addItemToBasketV2',
    'GET /deployments/dp_14LsPzGz9HBxXIeBoH5wYUh',
    'https://tunnel.eu.restate.cloud:9080/201k0a1b2c3d4e5f6g7h8j9k0m/shop/http/k8s-7d9f8b6c5d.e2e.svc/9080/',
    'https://registry.example/@shop/cart and http://[::1]:9080/',
    'see https://docs.restate.dev/references/errors#RT0010',
    'is 3 > 2? ask ann@example.com',
    'ASIA-PACIFIC-1',
  ])('keeps %j', (text) => {
    expect(maskText(text)).toBe(text)
  })

  it.each(['base64url', 'hex'] as const)('hides 24 random bytes in %s in a path', async (encoding) => {
    const random = fc.noBias(fc.uint8Array({ minLength: 24, maxLength: 24 }))
    await fc.assert(
      fc.property(random, (bytes) => isMasked(maskText(`http://a/${Buffer.from(bytes).toString(encoding)}`))),
      { numRuns: 2_000 },
    )
  })

  it.each([
    'a://',
    'a://:',
    'a://a:@',
    '/',
    ' /.',
    'a.',
    '/Aaa',
    'token: a ',
    'token=',
    'pwd:"',
    '?a=',
    '?a=.',
    'eyJ',
  ])('ends for a long text of %j', (part) => {
    expect(maskText(part.repeat(90_000 / part.length))).not.toBe('')
  })
})

describe('maskAddress', () => {
  it('drops credentials and the query, and keeps addresses distinct', () => {
    const masked = maskAddress(`https://ann:hunter2@cart:9080/${token}/v2?key=hunter2`)
    expect(withoutTags(masked)).toBe('https://cart:9080/***#/v2')
    expect(maskAddress(`https://cart:9080/${token}/v2`)).toBe(masked)
    expect(maskAddress(masked)).toBe(masked)
    expect(maskAddress(`https://cart:9080/${token}2/v2`)).not.toBe(masked)
  })
})

it('masks the texts at any depth', () => {
  expect(maskTexts({ a: [{ b: 'pwd=x', c: 1 }], d: null })).toEqual({ a: [{ b: 'pwd=***', c: 1 }], d: null })
})
