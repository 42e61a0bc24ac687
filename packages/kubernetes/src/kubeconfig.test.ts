import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { loadCredentials } from './kubeconfig.ts'

const folder = mkdtempSync(join(tmpdir(), 'preflight-kubeconfig-'))
afterAll(() => rmSync(folder, { recursive: true }))

const file = (name: string, text: string): string => {
  writeFileSync(join(folder, name), text)
  return join(folder, name)
}

const kubeconfig = (context: string, server: string): string =>
  file(
    context,
    JSON.stringify({
      clusters: [{ name: 'cluster', cluster: { server } }],
      contexts: [{ name: context, context: { cluster: 'cluster', user: 'user' } }],
      'current-context': context,
    }),
  )

const failure = (code: string, text: string) =>
  expect.objectContaining({ code, message: expect.stringContaining(text) })

describe('loadCredentials', () => {
  const first = kubeconfig('staging', 'https://first.invalid')
  const second = kubeconfig('production', 'https://second.invalid')
  const both = { KUBECONFIG: [first, join(folder, 'missing'), second].join(delimiter) }

  it('merges files as kubectl does', () => {
    expect(loadCredentials(undefined, both).context).toBe('staging')
    expect(loadCredentials('production', both).config.getCurrentCluster()?.server).toBe(
      'https://first.invalid',
    )
  })

  it('finds a login program next to the file', () => {
    const users = [{ name: 'user', user: { exec: { command: './get-token' } } }]
    const env = { KUBECONFIG: [first, file('users', JSON.stringify({ users }))].join(delimiter) }
    expect(loadCredentials(undefined, env).loginProgram).toEqual({
      command: join(folder, 'get-token'),
    })
  })

  it('has no default server', () => {
    expect(() => loadCredentials(undefined, { HOME: folder })).toThrow(failure('RP1060', '.kube'))
  })

  it('does not use the account of a pod instead of a missing file', () => {
    const env = { KUBECONFIG: join(folder, 'missing'), KUBERNETES_SERVICE_HOST: 'api.invalid' }
    expect(() => loadCredentials(undefined, env)).toThrow(failure('RP1060', 'missing'))
  })

  it('names the contexts if the wanted one is not among them', () => {
    expect(() => loadCredentials('prod', both)).toThrow(failure('RP1062', 'staging, production'))
  })

  it('does not quote a file with invalid YAML', () => {
    const load = () => loadCredentials(undefined, { KUBECONFIG: file('broken', 'token: [secret\nusers:') })
    expect(load).toThrow(failure('RP1061', 'broken'))
    expect(load).toThrow(expect.objectContaining({ message: expect.not.stringContaining('secret') }))
  })
})
