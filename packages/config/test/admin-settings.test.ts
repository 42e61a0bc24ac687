import type { Config } from '@restate-preflight/core'
import { describe, expect, it } from 'vitest'
import { resolveSettings, type SettingFlags } from '../src/index.ts'

interface Input {
  readonly flags?: SettingFlags
  readonly env?: Readonly<Record<string, string>>
  readonly file?: Config
}

const resolved = ({ flags = {}, env = {}, file = {} }: Input) =>
  resolveSettings({
    flags,
    env,
    config: { config: file, file: null, directory: '/etc/acme', origin: 'none', source: null },
  })

describe('the Admin API', () => {
  const shop = { addresses: ['n1'], adminUrl: 'http://shop', adminTokenFile: 'shop.token' }
  const file = { clusters: { shop } }
  const env = { RESTATE_ADMIN_URL: 'http://shell' }

  it.each([
    ['the variable of Restate alone', { env }, [], 'http://shell', null],
    ['that variable and an address', { env, flags: { address: ['n9'] } }, ['n9'], null, null],
    [
      'that variable and a cluster',
      { env, file: { clusters: { a: { addresses: ['n1'] } } } },
      ['n1'],
      null,
      null,
    ],
    ['a cluster', { env, file }, ['n1'], 'http://shop', '/etc/acme/shop.token'],
    [
      'a cluster without nodes',
      { file: { clusters: { a: { adminUrl: 'http://a' } } } },
      [],
      'http://a',
      null,
    ],
    ['the flag and a default cluster', { file, flags: { 'admin-url': 'http://b' } }, [], 'http://b', null],
    [
      'the flag and a named cluster',
      { file, flags: { 'admin-url': 'http://b', cluster: 'shop' } },
      ['n1'],
      'http://b',
      null,
    ],
    [
      'the option of the former collector',
      { env, file: { collectors: { 'services.deployments': { options: { adminUrl: 'http://c' } } } } },
      ['http://localhost:5122'],
      'http://c',
      null,
    ],
  ] as const)('is chosen with %s', (_, input, addresses, adminUrl, adminTokenFile) => {
    expect(resolved(input)).toMatchObject({ addresses, adminUrl, adminTokenFile })
  })
})
