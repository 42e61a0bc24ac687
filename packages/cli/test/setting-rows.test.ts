import { type LoadedConfig, resolveSettings } from '@restate-preflight/config'
import { configMistakes } from '@restate-preflight/config/schema'
import type { Config } from '@restate-preflight/core'
import { expect, it } from 'vitest'
import { settingRows } from '../src/settings/setting-rows.ts'
import type { SettingRow } from '../src/settings/settings-table.ts'

const config: Config = {
  clusters: { shop: { addresses: ['n1:5122'], tls: { ca: 'ca.pem' }, diskCapacity: '500Gi' } },
  profiles: { default: { skip: ['health/*'], policy: { maxAge: '1h30m' } } },
  checks: { 'health/node-alive': 'off' },
  settle: 0,
  serve: { interval: '5 min', alerts: [{ url: 'https://hooks.example/services/T1/hidden' }] },
}

const loaded: LoadedConfig = { config, file: '/a.yaml', directory: '/', origin: 'flag', source: null }
const rows: readonly SettingRow[] = settingRows(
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
