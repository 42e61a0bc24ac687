import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { isMasked, maskAddress, maskText, maskTexts } from './mask-text.ts'

const token = 'inv3nt3dT0k3nF0rT3sts0nly'
const withoutTags = (text: string): string => text.replaceAll(/(?<=\*{3})[\da-f]{8}/g, '#')

describe('maskText', () => {
  it.each([
    ['401 for Bearer hunter2 at api.example', '401 for Bearer *** at api.example'],
    ['sent Basic YW5uOmh1bnRlcjI= twice', 'sent Basic *** twice'],
    ['sent Basic YWJjOmRlZmdo, BEARER hunter2', 'sent Basic ***, BEARER ***'],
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
    ['https://a/token=hunter2/v2', 'https://a/***#/v2'],
    [`https://hooks.example/${token}.json`, 'https://hooks.example/***#'],
    [`with url: /T0/${token} (Caused by …)`, 'with url: /T0/***# (Caused by …)'],
    [String.raw`"https:\/\/a\/${token}\/x"`, String.raw`"https:\/\/a\/***#\/x"`],
    ['502 for {"headers":{"X-Api-Key":["hunter2"]}}', '502 for {"headers":{"X-Api-Key":***}}'],
    ['refused {"credentials":{"user":"app","value":"hunter2"}}', 'refused {"credentials":***}'],
    ["no login { 'set-cookie': [ 'sid=hunter2; Path=/' ] }", "no login { 'set-cookie': *** }"],
    ['refused, Cookie: theme=dark; sid=hunter2', 'refused, Cookie: ***'],
    ["bad settings {'password': b'hunter2'}", "bad settings {'password': b'***'}"],
    ['refused {"password"=>"hunter2"}', 'refused {"password"=>"***"}'],
    ['Config { password: Some("hunter2") }', 'Config { password: *** }'],
    ['fault in <Password>hunter2</Password>', 'fault in <Password>***</Password>'],
    ['no mail for {"user":"app","pass":"hunter2"}', 'no mail for {"user":"app","pass":"***"}'],
    ['DB_PASS=hunter2 is wrong', 'DB_PASS=*** is wrong'],
    ['rejected jwt=hunter2', 'rejected jwt=***'],
    ['masterKey: hunter2', 'masterKey: ***'],
    [
      String.raw`{"url":"postgres:\/\/app:hunter2@db.example\/shop"}`,
      String.raw`{"url":"postgres:\/\/***@db.example\/shop"}`,
    ],
    ['cannot open app:hunter2@tcp(db.example:3306)/shop', 'cannot open ***@tcp(db.example:3306)/shop'],
    ['Command failed: backup --password hunter2 shop', 'Command failed: backup --password *** shop'],
    ['curl -s -u ann:hunter2 https://a/', 'curl -s -u *** https://a/'],
    ["['http://a/','http://ann:hunter2@b/']", "['http://a/','http://***@b/']"],
    ['invalid password: hunter', 'invalid password: ***'],
    ['invalid password: hunter was rejected', 'invalid password: *** was rejected'],
    ['password=h&n,t;e)r"2 refused', 'password=*** refused'],
    ['invalid token: password="hunter 2"', 'invalid token: ***'],
    ['http://a/?b=1,password: hunter2', 'http://a/?b=***: ***'],
    ['Incorrect API key provided: hunter2', 'Incorrect API key provided: ***'],
    ['secret_id=3f2b8c1e-7d4a-4e9b-a6c2-91d0e5f7b834 SecretId=shop/db', 'secret_id=*** SecretId=shop/db'],
    ['sent Cookie{name=sid, value=hunter2} twice', 'sent Cookie*** twice'],
    ['X-Auth-Token: Key hunter', 'X-Auth-Token: ***'],
    ['Authorization: Digest realm="a", response="hunter2"\nHost: a', 'Authorization: ***\nHost: a'],
    [`API_KEY_MAPS=${token} STRIPE_KEY=tangerine42`, 'API_KEY_MAPS=*** STRIPE_KEY=***'],
    ['DB_PASSWORD_STAGING=P@ssw0rd refused', 'DB_PASSWORD_STAGING=*** refused'],
    ['{"passwordAdmin":"s3cr3t!pa55#xq"}', '{"passwordAdmin":"***"}'],
    ['{"SecretString":"wJalrXUtn/K7MDENG/bPxRfiCY"}', '{"SecretString":"***"}'],
    [`invalid token ${token} for ann`, 'invalid token *** for ann'],
    ["ALTER ROLE app PASSWORD 'hunter''2' failed", "ALTER ROLE app PASSWORD '***' failed"],
    ['privateKey: |\n  hunter\n  2\nport: 1', 'privateKey: ***\nport: 1'],
    ['body=%7B%22password%22%3A%22hunter2%22%7D', 'body=%7B%22password%22%3A%22***%22%7D'],
    ['{&quot;token&quot;:&quot;hunter2&quot;}', '{&quot;token&quot;:&quot;***&quot;}'],
    ['cut short {"token":["a","hun', 'cut short {"token":***'],
    [String.raw`{"password":"hunter\\","token":"2"}`, '{"password":"***":"***"}'],
    // What 0.2.0 has stored.
    ['Cookie: ***; sid=hunter2', 'Cookie: ***'],
    ['token: ***"hunter2")', 'token: ***")'],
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
    'cannot fetch token: 401 Unauthorized',
    'invalid password: too short',
    'failed to load credentials: NoCredentialProviders: no valid providers in chain',
    'max_tokens: 200000 > 64000',
    'secrets-backend=vault',
    'secretScanning: enabled',
    'secrets-backend=Vault/EU-west-1 secretOwner=Ann@example.com tokenFlow=OAuth2.1 tokenLimit=Max:90%',
    '{"tokenUsage":{"promptTokens":1200,"model":"gpt-4o"}}',
    'NoSuchKey: s3://invoices/2027/01/3f2b8c1e-7d4a-4e9b-a6c2-91d0e5f7b834/invoice.pdf',
    'GET https://files.example/exports/CustomerStatement2027Q1.csv returned 403',
    'password authentication failed for user "orders_rw"',
    'No such customer: cus_Nf3rFeU9fNV2Hb',
    'no route for /orders/3f2b8c1e-7d4a-4e9b-a6c2-91d0e5f7b834/items',
    'cannot fetch token: [Errno 111] Connection refused',
    'cannot fetch token: {"error":"invalid_grant"}',
    'cannot refresh token: invalid_grant',
    'cannot fetch token: https://login.example/oauth returned 503',
    'cannot read secret: AccessDeniedException: User is not authorized',
    'authorization: permission denied',
    '{"password":"required","tokens":4096}',
    'secret "shop-db-7d9f8b6c5d" not found',
    'option --password is required',
    "Unexpected token: '}' at 12:30:45@node-1",
    'secret: arn:aws:secretsmanager:eu-west-1:1:secret:db not found',
    'usage: login <user> <password> --token-file FILE',
    'no mailbox mailto:ann42@example.com for user:ann@example.com',
    'cannot pull ghcr.example/shop/auth:v1.2 or cart:2@sha256:0a0a0a',
    'dial tcp auth:443: bypass=true, pass: 12, fail: 0',
    'auth=oauth2 idempotencyKey=3f2b8c1e-7d4a-4e9b-a6c2-91d0e5f7b834',
  ])('keeps %j', (text) => {
    expect(maskText(text)).toBe(text)
  })

  it('hides a password that meets the usual policy under a name that only mentions it', async () => {
    const pick = (characters: string) =>
      fc.array(fc.constantFrom(...characters), { minLength: 2, maxLength: 4 })
    const password = fc
      .tuple(pick('abcdefghijkmnopq'), pick('ABCDEFGHJKLMNPQ'), pick('0123456789'), pick('!#$%&*@^'))
      .map((parts) => parts.flat())
      .chain((all) => fc.shuffledSubarray(all, { minLength: all.length }))
      .map((all) => all.join(''))
    await fc.assert(
      fc.property(password, (secret) => {
        expect(maskText(`{"DB_PASSWORD_STAGING":"${secret}"}`)).toBe('{"DB_PASSWORD_STAGING":"***"}')
      }),
    )
  })

  it.each(['base64url', 'hex'] as const)('hides 24 random bytes in %s in a path', async (encoding) => {
    const random = fc.noBias(fc.uint8Array({ minLength: 24, maxLength: 24 }))
    await fc.assert(
      fc.property(random, (bytes) => isMasked(maskText(`http://a/${Buffer.from(bytes).toString(encoding)}`))),
      { numRuns: 2_000 },
    )
  })

  // With more than linear time, these would take hours.
  it.each([
    ...[
      'a://',
      'a://:',
      'a://a:@',
      ':@',
      '/',
      ' /.',
      'a.',
      '/Aaa',
      '?',
      '?a=',
      '?a=.',
      'eyJ',
      '\\',
      '"',
      ')',
      ' ',
      'a:',
    ],
    ...[
      'token: a ',
      'token=',
      'token',
      'pwd:"',
      'tokenA=[',
      '=s3://Cookie',
      '/token=a',
      '<token>',
      '--token ',
      'cookie: a=',
      'bearer ',
      '-----BEGIN A-----',
    ],
  ])('ends for a long text of %j', (part) => {
    for (const start of ['', 'x://', 'password=', 'token: ["'])
      expect(maskText(`${start}${part.repeat(200_000 / part.length)}=`)).not.toBe('')
  })

  it('keeps a long text whole, apart from its secrets', () => {
    const text = 'Adds an item to the cart. '.repeat(10_000)
    expect(maskText(`${text} token=hunter2`)).toBe(`${text} token=***`)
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

  it('takes no segment for a file, because each part of the address is called', () => {
    expect(withoutTags(maskAddress(`https://cart/${token}.php`))).toBe('https://cart/***#')
  })
})

it('masks the texts at any depth', () => {
  expect(maskTexts({ a: [{ b: 'pwd=x', c: 1 }], d: null })).toEqual({ a: [{ b: 'pwd=***', c: 1 }], d: null })
})
