import { type Settings, settingTable } from '@restate-preflight/config'
import { describe, expect, it } from 'vitest'
import { namesNodes } from '../src/commands/can-i/answer-about-configuration.ts'

describe('the arguments of can-i configure', () => {
  const settingsWith = (addresses: string, more: Partial<Settings> = {}) =>
    ({
      addresses: settingTable.addresses.default,
      usesKubernetes: false,
      origins: { addresses },
      ...more,
    }) as Settings

  it('name no cluster by default', () => {
    expect(namesNodes({}, settingsWith('default'))).toBe(false)
    expect(namesNodes({}, settingsWith('default', { addresses: [], adminUrl: 'http://a' }))).toBe(false)
    expect(namesNodes({}, settingsWith('cluster shop'))).toBe(true)
    expect(namesNodes({ from: 'saved.json' }, settingsWith('default'))).toBe(true)
    expect(() => namesNodes({ 'admin-url': 'http://a' }, settingsWith('default'))).toThrow('needs the nodes')
  })
})
