import { inspect } from 'node:util'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { maskData } from './mask-data.ts'
import { maskText, maskValue } from './mask-text.ts'
import { isSecretName } from './names.ts'
import { withoutCredentials } from './without-credentials.ts'

const phrases = [
  ...[
    'password',
    'passwd',
    'pwd',
    'pass',
    'db pass',
    'passphrase',
    'passcode',
    'pin',
    'password hash',
    'password 2',
  ],
  ...[
    'secret',
    'client secret',
    'secret key base',
    'token',
    'refresh token',
    'jwt',
    'bearer',
    'otp',
    'signature',
    'sig',
  ],
  ...['credential', 'credentials', 'creds', 'secrets', 'api keys', 'session id', 'dsn', 'connection string'],
  ...[
    'api key',
    'x api key',
    'access key',
    'private key',
    'master key',
    'signing key',
    'encryption key',
    'account key',
  ],
  ...[
    'shared key',
    'client key',
    'identity key',
    'session key',
    'ssl key pem',
    'license key',
    'sasl jaas config',
  ],
  ...['authorization', 'proxy authorization', 'cookie', 'set cookie', 'auth', 'auth header', 'sasl username'],
]

const capitalize = (word: string) => word.charAt(0).toUpperCase() + word.slice(1)

const names = [
  ...phrases.flatMap((phrase) => {
    const words = phrase.split(' ')
    return [
      ...['_', '-', '.'].map((joint) => words.join(joint)),
      words.join('_').toUpperCase(),
      words.map(capitalize).join('-'),
      words.map((word, index) => (index === 0 ? word : capitalize(word))).join(''),
    ]
  }),
  ...['PGPASSWORD', 'apikey', 'JSESSIONID', 'APIKey', '_authToken'],
]

type Wrapping = (name: string, secret: string) => string

/** These can hold any text. */
const quoted: readonly Wrapping[] = [
  (name, secret) => JSON.stringify({ [name]: secret }),
  (name, secret) => JSON.stringify({ [name]: ['first', secret] }, null, 2),
  (name, secret) => JSON.stringify({ [name]: { user: 'app', value: secret } }),
  (name, secret) => JSON.stringify([[name, secret]]),
  (name, secret) => JSON.stringify({ name, value: secret }),
  (name, secret) => inspect({ [name]: secret }),
  (name, secret) => inspect({ [name]: [secret] }),
  (name, secret) => inspect(new Map([[name, secret]])),
  (name, secret) => `{'${name}': b${inspect(secret)}}`,
  (name, secret) => `Config { ${name}: Some(${JSON.stringify(secret)}) }`,
  (name, secret) => `http.Header{"${name}":[]string{${JSON.stringify(secret)}}}`,
  (name, secret) => `${name} = ${JSON.stringify(secret)}`,
  (name, secret) => `backup --${name} ${JSON.stringify(secret)}`,
]

const bare: readonly Wrapping[] = [
  (name, secret) => `${name}=${secret}`,
  (name, secret) => `${name}: ${secret}`,
  (name, secret) => `Host: a\r\n${name}: ${secret}\r\n`,
  (name, secret) => `{User:app ${name}:${secret} Port:1}`,
  (name, secret) => `map[${name}:[${secret}]]`,
  (name, secret) => `Settings[user=app, ${name}=Optional[${secret}]]`,
  (name, secret) => `Server=db;${name}=${secret};Port=1`,
  (name, secret) => `<${name}>${secret}</${name}>`,
  (name, secret) => `backup --${name} ${secret} shop`,
  (name, secret) => `backup --${name}=${secret}`,
]

/** How a text gets into another error. */
const escapings: readonly ((text: string) => string)[] = [
  (text) => JSON.stringify({ body: text }),
  (text) => JSON.stringify(text).replaceAll('/', '\\/'),
  (text) => JSON.stringify(text).replaceAll(/[<>&]/g, (sign) => `\\u00${sign.charCodeAt(0).toString(16)}`),
  (text) => `b'${text.replaceAll(/[\\']/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r')}'`,
]

/** Both ends of each secret are searched, because a mask can hide the one and print the other. */
const [head, tail] = ['Zq8xV2m', 'Kp4R7Lw']
const leak = new RegExp(`${head}|${tail}|tangerine`)

it('hides a secret under each name, in each wrapping, at each depth of escaping', () => {
  const leaked = []
  for (const name of names)
    for (const wrap of [...quoted, ...bare])
      for (const secret of [head + tail, 'tangerine42']) {
        let text = `refused ${wrap(name, secret)}`
        for (let depth = 0; depth <= 3; depth++, text = JSON.stringify(text))
          if (leak.test(maskText(text))) leaked.push(text)
      }
  expect(leaked.slice(0, 10)).toEqual([])
})

const filling = (signs: string) => fc.string({ unit: fc.constantFrom(...signs), maxLength: 4 })

const printed = fc
  .tuple(
    fc.constantFrom(...names),
    fc.oneof(
      fc.tuple(fc.constantFrom(...quoted), filling('a1 \n"\'\\()[]{}<>,;:=&@/#?!*ä')),
      fc.tuple(fc.constantFrom(...bare), filling('a1+/._-~!$%^*@#')),
    ),
    fc.array(fc.constantFrom(...escapings), { maxLength: 4 }),
  )
  .map(([name, [wrap, middle], escapes]) =>
    escapes.reduce((text, escape) => escape(text), `refused ${wrap(name, head + middle + tail)}`),
  )

it('hides all of a secret with punctuation, in any mixture of escapings, and keeps the error', async () => {
  await fc.assert(
    fc.property(printed, (text) => {
      const masked = maskText(text)
      expect(masked).not.toMatch(leak)
      expect(masked).toContain('refused')
    }),
    { numRuns: 5_000 },
  )
})

it('changes nothing when it masks again', async () => {
  const piece = fc.constantFrom(
    ...[
      'password',
      'token',
      'Cookie',
      'auth',
      'tokenA',
      'Bearer ',
      'is',
      'a',
      head + tail,
      '***',
      'http://',
      '--',
      ': ',
    ],
    ...' \n"\'\\()[]{}<>,;:=&@/#?',
  )
  await fc.assert(
    fc.property(fc.oneof(printed, fc.string({ unit: piece, maxLength: 30, size: 'max' })), (text) => {
      const masked = maskText(text)
      expect(maskText(masked)).toBe(masked)
    }),
    { numRuns: 5_000 },
  )
})

it('has the same names for texts, data, metadata and addresses', () => {
  const secret = head + tail
  for (const name of names) {
    expect(isSecretName(name), name).toBe(true)
    expect(maskData({ [name]: secret })).toEqual({ [name]: '***' })
    expect(maskValue(name, secret), name).toBe('***')
    expect(withoutCredentials(`postgres://db/shop?${name}=${secret}`)).toBe(`postgres://db/shop?${name}=***`)
  }
})

it.each([
  ...[
    'key',
    'idempotencyKey',
    'partition_key',
    'max_tokens',
    'secrets-backend',
    'secretScanning',
    'tokenType',
  ],
  ...['password_file', 'bypass', 'author', 'spin', 'design', 'passenger', 'tokenizer', 'session.timeout.ms'],
])('takes %s for no name of a secret', (name) => {
  expect(isSecretName(name)).toBe(false)
  expect(maskText(`${name}=vault`)).toBe(`${name}=vault`)
})
