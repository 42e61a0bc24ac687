import { type Settings, settingTable } from '@restate-preflight/config'
import { describe, expect, it } from 'vitest'
import { namesNodes } from '../src/commands/can-i/answer-about-configuration.ts'
import { subjectOf } from '../src/commands/can-i/subject.ts'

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

  it.each<[string, object, string]>([
    ['configur a', {}, 'Did you mean "configure"?'],
    ['configure a', { wait: '1m' }, '--wait is only for nodes and deployments'],
    ['configure a', { to: '1.8.1' }, '--to is only for nodes'],
    ['upgrade n1', { server: 'a' }, '--server is only for can-i configure'],
  ])('"%s" with %j are refused', (line, flags, message) => {
    expect(() => subjectOf(line.split(' '), flags, true)).toThrow(message)
  })
})
