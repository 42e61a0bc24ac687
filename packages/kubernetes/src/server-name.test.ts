import { once } from 'node:events'
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { openKubernetes } from './api.ts'

const tlsFile = (name: string) => join(import.meta.dirname, `../../cluster/test/tls/${name}`)

/** Asks a server on 127.0.0.2, whose certificate is for localhost and 127.0.0.1. */
const askAs = async (serverName: string) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'preflight-server-name-'))
  const tls = { cert: await readFile(tlsFile('server.pem')), key: await readFile(tlsFile('server.key')) }
  await using server = createServer(tls, (_, response) => response.end('"answered"'))
  await once(server.listen(0, '127.0.0.2'), 'listening')
  const cluster = {
    server: `https://127.0.0.2:${(server.address() as AddressInfo).port}`,
    'certificate-authority': tlsFile('ca.pem'),
    'tls-server-name': serverName,
  }
  const config = {
    clusters: [{ name: 'own', cluster }],
    users: [{ name: 'own', user: { token: 'secret' } }],
    contexts: [{ name: 'own', context: { cluster: 'own', user: 'own' } }],
    'current-context': 'own',
  }
  const KUBECONFIG = join(folder.path, 'config')
  await writeFile(KUBECONFIG, JSON.stringify(config))
  return await openKubernetes({ env: { KUBECONFIG } }).request({ verb: 'list', resource: 'pods' })
}

it.for([
  ['localhost', 'elsewhere'],
  ['127.0.0.1', '10.0.0.1'],
] as const)('accepts the certificate as %s, and not as %s', async ([right, wrong], { skip }) => {
  skip(process.platform !== 'linux', 'only Linux has a second address on loopback')
  expect(await askAs(right)).toBe('answered')
  await expect(askAs(wrong)).rejects.toThrow(/does not match certificate/)
})
