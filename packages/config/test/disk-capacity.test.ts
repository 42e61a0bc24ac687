import type { Config } from '@restate-preflight/core'
import { expect, it } from 'vitest'
import { resolveSettings } from '../src/index.ts'

it('prefers the disk capacity of a cluster', () => {
  const file: Config = {
    diskCapacity: '500GB',
    clusters: {
      shop: { addresses: ['http://a:5122'], diskCapacity: '1TB' },
      test: { addresses: ['http://b:5122'] },
    },
  }
  const config = { config: file, file: null, directory: '/etc/acme', origin: 'none', source: null } as const
  const capacityOf = (cluster: string) =>
    resolveSettings({ flags: { cluster }, env: {}, config }).diskCapacityBytes
  expect([capacityOf('shop'), capacityOf('test')]).toEqual([1e12, 500e9])
})
