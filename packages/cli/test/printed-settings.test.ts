import { type LoadedConfig, resolveSettings } from '@restate-preflight/config'
import { configMistakes } from '@restate-preflight/config/schema'
import type { Config } from '@restate-preflight/core'
import { describe, expect, it } from 'vitest'
import { inColumns, type PrintedSetting, printedSettings } from '../src/settings/printed-settings.ts'

const config: Config = {
  clusters: { shop: { addresses: ['n1:5122'], tls: { ca: 'ca.pem' }, diskCapacity: '500Gi' } },
  profiles: { default: { skip: ['health/*'], policy: { maxAge: '1h30m' } } },
  checks: { 'health/node-alive': 'off' },
  settle: 0,
  serve: { interval: '5 min', alerts: [{ url: 'https://hooks.example/services/T1/hidden' }] },
}

const loaded: LoadedConfig = { config, file: '/a.yaml', directory: '/', origin: 'flag', source: null }
const rows: readonly PrintedSetting[] = printedSettings(
  resolveSettings({ flags: { timeout: '1m30s' }, env: {}, config: loaded }),
  loaded,
)

it('config print shows each setting with its origin, and no path of a webhook', () => {
  expect(rows).toEqual(
    expect.arrayContaining([
      ['timeout', '"90s"', 'flag'],
      ['profiles.default.skip', '["health/*"]', 'profile default'],
      ['serve.interval', '"5 min"', 'file /a.yaml'],
      ['serve.listen', '"127.0.0.1:9122"', 'default'],
      ['serve.alerts', '[{"url":"https://hooks.example/***"}]', 'file /a.yaml'],
    ]),
  )
})

it('config print masks the options of checks and collectors as text from a cluster', () => {
  const options = {
    notify: 'https://hooks.example/T0/inv3nt3dT0k3nF0rT3sts0nly',
    login: ['sk_live_invented0000'],
    apiKeys: ['invented'],
    dbPass: 'invented',
    zone: 'a',
  }
  const own = {
    ...loaded,
    config: { checks: { 'acme/a': { options } }, collectors: { 'acme.b': { options } } },
  }
  const text = inColumns(printedSettings(resolveSettings({ flags: {}, env: {}, config: own }), own))
  expect(text.match(/"zone":"a"/g)).toHaveLength(2)
  expect(text).not.toMatch(/inv3nt3d|invented/)
})

it('config print shows only keys and values that a configuration accepts', () => {
  const written: Record<string, unknown> = {}
  for (const [name, value] of rows.filter(([, shown]) => shown !== 'not set')) {
    const path = name.split('.')
    const parent = path
      .slice(0, -1)
      .reduce((part, key) => (part[key] ??= {}) as Record<string, unknown>, written)
    parent[path.at(-1) ?? ''] = JSON.parse(value)
  }
  expect(written).toMatchObject({ clusters: { shop: { tls: { ca: '/ca.pem', anyHost: false } } }, settle: 0 })
  expect(configMistakes(written)).toEqual([])
})

describe('the table of settings', () => {
  it('keeps its columns narrow if one value is long', () => {
    const plugins = JSON.stringify(['@acme/preflight-storage', '@acme/preflight-network'])
    expect(
      inColumns([
        ['failOn', '"high"', 'default'],
        ['plugins', plugins, 'file a.yaml'],
        ['timeoutMs', '120000', 'default'],
      ]),
    ).toBe(
      [
        'failOn     "high"  default',
        `plugins    ${plugins}  file a.yaml`,
        'timeoutMs  120000  default',
        '',
      ].join('\n'),
    )
  })
})
