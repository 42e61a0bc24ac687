import { PreflightError, type Config } from '@restate-preflight/core'
import type { ProfileConfig } from '@restate-preflight/core/host'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { resolveSettings, type LoadedConfig, type SettingFlags, type SettingsInput } from '../src/index.ts'

const loaded = (config: Config): LoadedConfig => ({
  config,
  file: '/etc/acme/restate-preflight.config.yaml',
  directory: '/etc/acme',
  origin: 'search',
  source: null,
})

const resolved = (input: Partial<SettingsInput> & { readonly file?: Config }) =>
  resolveSettings({ flags: {}, env: {}, config: loaded(input.file ?? {}), ...input })

const failure = (action: () => unknown): Pick<PreflightError, 'code' | 'message'> => {
  try {
    action()
  } catch (error) {
    if (PreflightError.is(error)) return { code: error.code, message: error.message }
    throw error
  }
  throw new Error('it was accepted')
}

describe('resolveSettings', () => {
  it('returns the documented defaults', () => {
    const { origins, ...settings } = resolved({})
    expect(settings).toEqual({
      cluster: null,
      environment: null,
      gate: null,
      isAudit: false,
      hasBuiltinSelection: false,
      withholdsToken: false,
      schedules: { default: '1m' },
      listedBy: { select: 'profile', skip: 'profile' },
      proxy: null,
      profile: 'default',
      addresses: ['http://localhost:5122'],
      usesKubernetes: false,
      namespace: null,
      kubeContext: null,
      addressMap: {},
      outageLimits: [],
      singleAddress: false,
      tls: {},
      tlsAnyHost: false,
      ingress: {},
      connectTimeoutMs: 3_000,
      rpcTimeoutMs: 13_000,
      timeoutMs: 120_000,
      concurrency: 64,
      select: [],
      skip: [],
      services: [],
      advisory: [],
      counted: [],
      adminUrl: null,
      adminTokenFile: null,
      adminTls: {},
      costly: false,
      failOn: 'high',
      failOnUnknown: 'required',
      confirm: 'findings',
      settleMs: 30_000,
      waivers: null,
      history: null,
      diskCapacityBytes: null,
      etcdMaxRequestBytes: null,
      policy: {},
      output: [],
      plugins: ['provisioning', 'health', 'consistency', 'services'].map(
        (name) => `@restate-preflight/plugin-${name}`,
      ),
      pluginDirectory: '/etc/acme',
      clusterNames: [],
      clusterError: null,
      callErrors: 'text',
      checks: {},
      collectors: {},
    })
    expect(new Set(Object.values(origins))).toEqual(new Set(['default']))
  })

  it('records the origin of each setting', () => {
    const { origins } = resolved({
      flags: { 'rpc-timeout': '5s', 'tls-key': 'key.pem' },
      env: { RESTATE_PREFLIGHT_ADDRESS: 'http://n1:5122', RESTATECTL_TLS_CA: 'ca.pem' },
      profile: 'audit',
      file: { timeout: '1m', confirm: 'off', plugins: ['./mine.ts'] },
    })
    expect(origins).toMatchObject({
      addresses: 'env RESTATE_PREFLIGHT_ADDRESS',
      rpcTimeoutMs: 'flag',
      tls: 'env RESTATECTL_TLS_CA, flag',
      profile: 'flag',
      failOn: 'profile audit',
      failOnUnknown: 'profile audit',
      timeoutMs: 'file /etc/acme/restate-preflight.config.yaml',
      confirm: 'file /etc/acme/restate-preflight.config.yaml',
      plugins: 'file /etc/acme/restate-preflight.config.yaml',
      connectTimeoutMs: 'default',
    })
  })

  it('splits lists at commas, but not inside the braces of a glob', () => {
    const flags = { address: ['http://n1:5122, n2', 'n3'], select: ['health/{a,b}', 'tag:gate'] }
    const { addresses, select, skip } = resolved({ flags, env: { RESTATE_PREFLIGHT_SKIP: 'a/b,,c/*' } })
    expect(addresses).toEqual(['http://n1:5122', 'n2', 'n3'])
    expect({ select, skip }).toEqual({ select: ['health/{a,b}', 'tag:gate'], skip: ['a/b', 'c/*'] })
  })

  it('treats an empty variable as not set', () => {
    expect(resolved({ env: { RESTATE_PREFLIGHT_FAIL_ON: '', RESTATE_PREFLIGHT_ADDRESS: '' } })).toEqual(
      resolved({}),
    )
  })

  it('adds plugins to the built-in ones, or replaces them', () => {
    const added = resolved({ file: { plugins: ['./mine.ts'] } }).plugins
    const alone = resolved({ file: { plugins: ['./mine.ts'], builtinPlugins: false } }).plugins
    expect([added.length, added.at(-1), alone]).toEqual([5, './mine.ts', ['./mine.ts']])
  })

  it('resolves the TLS files of collectors relative to the configuration', () => {
    const collectors = {
      'acme.pods': { options: { replicas: 3 }, tls: { ca: 'ca.pem', key: '/run/key.pem' } },
      'acme.bucket': {},
    }
    expect(resolved({ file: { collectors } }).collectors).toEqual({
      'acme.pods': { options: { replicas: 3 }, tls: { ca: '/etc/acme/ca.pem', key: '/run/key.pem' } },
      'acme.bucket': {},
    })
  })

  it('reads the settings of checks', () => {
    const checks = {
      'health/a': 'off',
      'health/b': 'low',
      'health/c': { required: false, options: { limit: 3 } },
    } as const
    expect(resolved({ file: { checks } }).checks).toEqual({
      'health/a': { enabled: false, options: {} },
      'health/b': { enabled: true, severity: 'low', options: {} },
      'health/c': { enabled: true, required: false, options: { limit: 3 } },
    })
  })
})

describe('profiles', () => {
  it.each(['pre-deploy', 'maintenance'])('%s uses the limits in the file', (profile) => {
    const { failOn, failOnUnknown } = resolved({ profile, file: { failOn: 'medium', failOnUnknown: 'any' } })
    expect({ failOn, failOnUnknown }).toEqual({ failOn: 'medium', failOnUnknown: 'any' })
  })

  it('select the built-in plugins for pre-deploy', () => {
    const { select, failOn, failOnUnknown } = resolved({ profile: 'pre-deploy' })
    expect({ select, failOn, failOnUnknown }).toEqual({
      select: ['provisioning', 'health', 'consistency', 'services'],
      failOn: 'high',
      failOnUnknown: 'required',
    })
  })

  it('inherit along the chain, with the nearest first', () => {
    const profiles = {
      audit: { extends: 'audit', timeout: '5m' },
      night: { extends: 'audit', failOn: 'low', skip: ['health/a'] },
    } as const
    const { failOn, failOnUnknown, timeoutMs, skip } = resolved({ profile: 'night', file: { profiles } })
    expect({ failOn, failOnUnknown, timeoutMs, skip }).toEqual({
      failOn: 'low',
      failOnUnknown: 'any',
      timeoutMs: 300_000,
      skip: ['health/a'],
    })
  })

  it('inherit settings that a TypeScript configuration leaves undefined', () => {
    const night = { extends: 'audit', failOn: undefined } as unknown as ProfileConfig
    expect(resolved({ profile: 'night', file: { profiles: { night } } }).failOn).toBe('medium')
  })

  it('inherit a policy by key, with ages in milliseconds', () => {
    const profiles = {
      gate: { policy: { maxFindings: { low: 3 }, minCoverage: 0.9, maxAge: '1h' } },
      stricter: { extends: 'gate', policy: { minCoverage: 1 } },
    } as const
    const { policy } = resolved({ profile: 'stricter', file: { profiles } })
    expect(policy).toEqual({ maxFindings: { low: 3 }, minCoverage: 1, maxAgeMs: 3_600_000 })
  })

  it('decide whether costly checks run: of the built-in profiles, only audit wants them', () => {
    const profiles = { night: { extends: 'audit' }, cheap: { extends: 'audit', costly: false } } as const
    const costlyIn = (profile: string) => resolved({ profile, file: { profiles } }).costly
    expect(['default', 'pre-deploy', 'audit', 'night', 'cheap'].map(costlyIn)).toEqual([
      false,
      false,
      true,
      true,
      false,
    ])
  })

  it('keep the address map of a cluster for an address from the flag', () => {
    const addressMap = { 'http://10.0.0.1:5122': 'http://localhost:15122' }
    const forwarded: Config = { clusters: { far: { addresses: ['http://localhost:15122'], addressMap } } }
    const settings = resolved({ file: forwarded, flags: { cluster: 'far', address: ['http://10.0.0.1'] } })
    expect(settings).toMatchObject({ addressMap, origins: { addressMap: 'cluster far' } })
    expect(resolved({ file: forwarded, flags: { address: ['http://10.0.0.1'] } }).addressMap).toEqual({})
  })

  it('are refused with the nearest name if they are unknown', () => {
    expect(failure(() => resolved({ profile: 'adit' }))).toEqual({
      code: 'RP1003',
      message: 'unknown profile "adit" (did you mean "audit"?)',
    })
    expect(failure(() => resolved({ profile: 'toString' })).code).toBe('RP1003')
  })
})

describe('clusters', () => {
  const file: Config = {
    defaultCluster: 'dev',
    clusters: {
      dev: { addresses: ['http://d1:5122'] },
      prod: {
        addresses: ['https://p1:5122', 'https://p2:5122'],
        singleAddress: true,
        tls: { ca: './ca.pem' },
      },
    },
  }
  const target = (input: Partial<SettingsInput>) => {
    const { cluster, addresses, tls } = resolved({ file, ...input })
    return { cluster, addresses, tls }
  }
  const prodTls = { ca: '/etc/acme/ca.pem' }

  it.each<readonly [string, Partial<SettingsInput>, ReturnType<typeof target>]>([
    ['the default cluster', {}, { cluster: 'dev', addresses: ['http://d1:5122'], tls: {} }],
    [
      'the cluster from the flag',
      { flags: { cluster: 'prod' } },
      { cluster: 'prod', addresses: ['https://p1:5122', 'https://p2:5122'], tls: prodTls },
    ],
    [
      'the cluster from the flag before an address from the environment',
      { flags: { cluster: 'prod' }, env: { RESTATE_PREFLIGHT_ADDRESS: 'x' } },
      { cluster: 'prod', addresses: ['https://p1:5122', 'https://p2:5122'], tls: prodTls },
    ],
    [
      'an address from the flag, with the TLS files of the selected cluster',
      { flags: { cluster: 'prod', address: ['https://p3:5122'] } },
      { cluster: 'prod', addresses: ['https://p3:5122'], tls: prodTls },
    ],
    [
      'an address from the flag, and nothing from the default cluster',
      { flags: { address: ['https://x:5122'] } },
      { cluster: null, addresses: ['https://x:5122'], tls: {} },
    ],
    [
      'an address from the flag, and nothing from the cluster in the environment',
      { flags: { address: ['https://x:5122'] }, env: { RESTATE_PREFLIGHT_CLUSTER: 'prod' } },
      { cluster: null, addresses: ['https://x:5122'], tls: {} },
    ],
    [
      'an address from the environment, and nothing from the default cluster',
      { env: { RESTATE_PREFLIGHT_ADDRESS: 'a,b' } },
      { cluster: null, addresses: ['a', 'b'], tls: {} },
    ],
    [
      'the cluster from the environment',
      { env: { RESTATE_PREFLIGHT_CLUSTER: 'prod', RESTATECTL_TLS_CA: 'own.pem' } },
      { cluster: 'prod', addresses: ['https://p1:5122', 'https://p2:5122'], tls: { ca: 'own.pem' } },
    ],
  ])('result in %s', (_, input, expected) => {
    expect(target(input)).toEqual(expected)
  })

  it('need a default if there are several, but not if there is only one', () => {
    const { dev, prod } = file.clusters ?? {}
    if (dev === undefined || prod === undefined) throw new Error('there are both')
    expect(resolved({ file: { clusters: { dev, prod } } })).toMatchObject({ cluster: null, addresses: [] })
    expect(resolved({ file: { clusters: { dev } } })).toMatchObject({
      cluster: 'dev',
      addresses: dev.addresses,
    })
  })

  it('are refused with the nearest name if they are unknown', () => {
    expect(failure(() => target({ flags: { cluster: 'prd' } }))).toEqual({
      code: 'RP1006',
      message: 'unknown cluster "prd" (did you mean "prod"?); use one of dev, prod',
    })
  })
})

describe('invalid values', () => {
  it('of flags are all reported at once, with the allowed values', () => {
    const flags = { 'fail-on': 'hgih', 'rpc-timeout': 'soon', concurrency: '0' }
    const env = { RESTATE_PREFLIGHT_CONFIRM: 'never' }
    expect(failure(() => resolved({ flags, env }))).toEqual({
      code: 'RP1007',
      message: [
        '--rpc-timeout: "soon" is not a duration with a unit, such as 500ms, 30s or 2m (at most 14d)',
        '--concurrency: "0" is not a whole number from 1 to 1000',
        '--fail-on: "hgih" is not low, medium, high, critical or never (did you mean "high"?)',
        'RESTATE_PREFLIGHT_CONFIRM: "never" is not off, findings or all',
      ].join('\n'),
    })
  })

  it('of times need a unit, except 0', () => {
    expect(resolved({ flags: { settle: '0' } }).settleMs).toBe(0)
    expect(failure(() => resolved({ flags: { timeout: '30', settle: '30' } }))).toEqual({
      code: 'RP1007',
      message: [
        '--timeout: "30" is not a duration with a unit, such as 500ms, 30s or 2m (at most 14d)',
        '--settle: "30" is not a duration with a unit, such as 500ms, 30s or 2m (at most 14d), or 0',
      ].join('\n'),
    })
  })

  it('of the environment are reported as configuration errors', () => {
    expect(failure(() => resolved({ env: { RESTATE_PREFLIGHT_SINGLE_ADDRESS: 'perhaps' } }))).toEqual({
      code: 'RP1004',
      message: 'RESTATE_PREFLIGHT_SINGLE_ADDRESS: "perhaps" is not true or false',
    })
  })
})

describe('precedence', () => {
  const words = fc.constantFrom('low', 'medium', 'high', 'critical', 'never')
  const maybe = <T>(arbitrary: fc.Arbitrary<T>) => fc.option(arbitrary, { nil: undefined })

  it('is flag, environment, profile, file, default, for each setting separately', async () => {
    const layers = fc.record({
      flag: maybe(words),
      env: maybe(words),
      profile: maybe(words),
      file: maybe(words),
      flagMs: maybe(fc.integer({ min: 1, max: 10_000 })),
      envMs: maybe(fc.integer({ min: 1, max: 10_000 })),
      profileMs: maybe(fc.integer({ min: 1, max: 10_000 })),
      fileMs: maybe(fc.integer({ min: 1, max: 10_000 })),
    })
    await fc.assert(
      fc.property(layers, ({ flag, env, profile, file, flagMs, envMs, profileMs, fileMs }) => {
        const flags: SettingFlags = {
          'fail-on': flag,
          timeout: flagMs === undefined ? undefined : `${flagMs}ms`,
        }
        const night = {
          ...(profile === undefined ? {} : { failOn: profile }),
          ...(profileMs === undefined ? {} : { timeout: `${profileMs}ms` }),
        } as const
        const config = {
          profiles: { night },
          ...(file === undefined ? {} : { failOn: file }),
          ...(fileMs === undefined ? {} : { timeout: `${fileMs}ms` }),
        } as Config
        const settings = resolved({
          flags,
          env: {
            RESTATE_PREFLIGHT_FAIL_ON: env,
            RESTATE_PREFLIGHT_TIMEOUT: envMs === undefined ? undefined : `${envMs}ms`,
            RESTATE_PREFLIGHT_PROFILE: 'night',
          },
          file: config,
        })
        expect(settings.failOn).toBe(flag ?? env ?? profile ?? file ?? 'high')
        expect(settings.timeoutMs).toBe(flagMs ?? envMs ?? profileMs ?? fileMs ?? 120_000)
        const origins = [
          'flag',
          'env RESTATE_PREFLIGHT_FAIL_ON',
          'profile night',
          'file /etc/acme/restate-preflight.config.yaml',
          'default',
        ]
        const first = [flag, env, profile, file, 'high'].findIndex((value) => value !== undefined)
        expect(settings.origins.failOn).toBe(origins[first])
      }),
    )
  })
})
