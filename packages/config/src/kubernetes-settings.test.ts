import { describe, expect, it } from 'vitest'
import { resolveSettings } from './resolve-settings.ts'
import type { SettingsInput } from './settings.ts'

const clusters = { shop: { namespace: 'shop', kubeContext: 'production' } }

const settingsOf = (input: Partial<SettingsInput>, config = {}) =>
  resolveSettings({
    flags: {},
    env: {},
    config: { config, file: null, directory: '/', origin: 'none', source: null },
    ...input,
  })

describe('the settings for Kubernetes', () => {
  it('come from the cluster, whose context a flag can replace', () => {
    const expected = { usesKubernetes: true, cluster: 'shop', namespace: 'shop', addresses: [] }
    expect(settingsOf({}, { clusters })).toMatchObject({ ...expected, kubeContext: 'production' })
    expect(settingsOf({ flags: { 'kube-context': 'test' } }, { clusters })).toMatchObject({
      ...expected,
      kubeContext: 'test',
    })
  })

  it('use nothing of another cluster with --namespace', () => {
    const env = { RESTATE_PREFLIGHT_ADDRESS: 'other:5122', RESTATE_ADMIN_URL: 'http://other:9070' }
    expect(settingsOf({ flags: { namespace: 'billing' }, env }, { clusters })).toMatchObject({
      cluster: null,
      namespace: 'billing',
      kubeContext: null,
      addresses: [],
      adminUrl: null,
    })
  })

  it('ignore the variables with --address', () => {
    const env = { RESTATE_PREFLIGHT_NAMESPACE: 'shop', RESTATE_PREFLIGHT_KUBE_CONTEXT: 'production' }
    expect(settingsOf({ env })).toMatchObject({ namespace: 'shop', kubeContext: 'production' })
    expect(settingsOf({ env, flags: { address: ['n1'] } }).usesKubernetes).toBe(false)
  })

  it('replace only localhost in the kubectl plugin', () => {
    expect(settingsOf({ isKubectlPlugin: true })).toMatchObject({ usesKubernetes: true, addresses: [] })
    expect(settingsOf({ isKubectlPlugin: true, flags: { address: ['n1'] } }).usesKubernetes).toBe(false)
  })

  it('refuse an invalid namespace', () => {
    expect(() => settingsOf({ flags: { namespace: '../nodes' } })).toThrow('is not a Kubernetes namespace')
  })
})
