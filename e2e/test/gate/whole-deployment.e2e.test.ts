// @module-tag advice
import { once } from 'node:events'
import { mkdir, writeFile } from 'node:fs/promises'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { dirname, join } from 'node:path'
import {
  type Developer,
  developerAt,
  type LocalNode,
  restateBinary,
  serveServices,
  startCluster,
} from '@restate-preflight/local-cluster'
import { service, TerminalError } from '@restatedev/restate-sdk'
import { execa } from 'execa'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { pipelinesFor } from '../../src/pipelines.ts'
import { fixture, preflight } from '../../src/preflight.ts'
import { tokenProxy } from '../../src/token-proxy.ts'

const token = 'key_t0k3n'
const nothing = async () => undefined
const resources = new AsyncDisposableStack()
let node: LocalNode
let developer: Developer
let proxyUrl: string
const { runWith, gitlabJob } = pipelinesFor(() => proxyUrl, token)

const listen = async (listener: RequestListener): Promise<string> => {
  const server = createServer(listener)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  resources.defer(() => server.close().closeAllConnections())
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

const serve = async (...services: Parameters<typeof serveServices>[0]) =>
  resources.use(await serveServices(services, node))

beforeAll(async () => {
  const cluster = resources.use(await startCluster({ nodes: 1 }))
  await cluster.provision({ partitions: 2 })
  await cluster.waitUntilServing({ settled: false })
  node = cluster.node('n1')
  developer = developerAt(node)
  proxyUrl = await listen(tokenProxy(node.adminUrl, token))
})
afterAll(() => resources.disposeAsync())

it('asks the cluster of the selected environment, and prints commands that keep its token there', async () => {
  const seen = new Set<string | undefined>()
  const other = tokenProxy(node.adminUrl, 'key_0ther')
  const otherUrl = await listen((request, response) => {
    seen.add(request.headers.authorization)
    other(request, response)
  })
  const folder = fixture('restate-cli')
  await mkdir(folder, { recursive: true })
  await writeFile(
    join(folder, 'config.toml'),
    `[prod]\nadmin_base_url = "${proxyUrl}"\nbearer_token = "${token}"\n`,
  )
  await writeFile(join(folder, 'environment'), 'prod')
  await writeFile(join(folder, 'other.token'), 'key_0ther\n')
  const env = { RESTATE_CLI_CONFIG_HOME: folder }
  const listed = async (...flags: readonly string[]) => {
    const { stdout } = await preflight(['can-i', 'remove', 'deployment', '--unused', ...flags], { env })
    const command = /RESTATE_[^]*? restate(?: -e prod)?[\s\\]+deployments /.exec(stdout)?.[0] ?? 'false'
    const PATH = `${dirname(restateBinary())}:${process.env['PATH']}`
    return {
      stdout,
      listing: (await execa('sh', ['-c', `${command} list`], { env: { ...env, PATH } })).stdout,
    }
  }
  await developer.register(await serve(service({ name: 'Spare', handlers: { nothing } })))
  await developer.register(await serve(service({ name: 'Spare', handlers: { nothing } })))

  const selected = await listed()
  expect(selected.stdout).toContain(`Cluster: ${proxyUrl} · Restate `)
  expect(selected.stdout).not.toContain(token)
  expect(selected.listing).toContain('Spare')
  expect(
    (await listed('--admin-url', otherUrl, '--admin-token-file', join(folder, 'other.token'))).listing,
  ).toContain('Spare')
  expect((await listed('--admin-url', node.adminUrl)).listing).toContain('Spare')
  expect(await preflight(['verify', '--admin-url', otherUrl], { env })).toMatchObject({ exitCode: 3 })
  expect(seen).toEqual(new Set(['Bearer key_0ther', undefined]))
})

it('the GitLab recipe and the action cover the whole way', async () => {
  const price = async (get: () => Promise<undefined>) =>
    (await serve(service({ name: 'Price', handlers: { get } }))).uri
  const calls = () => Promise.allSettled(Array.from({ length: 20 }, () => developer.call('Price/get')))
  const first = await developer.register({ uri: await price(nothing) })
  await vi.waitFor(() => developer.call('Price/get'), 60_000)
  await calls()

  const good = await price(nothing)
  expect([await gitlabJob('preflight', good), await gitlabJob('register', good)]).toEqual([0, 0])
  await calls().then(calls)
  expect(await gitlabJob('verify', good)).toBe(0)
  expect(await runWith({ verify: good })).toMatchObject({ outputs: { result: 'passed', previous: first } })
  const smoke = `curl -fsS -X POST '${node.ingressUrl}/Price/get'`
  expect(await runWith({ verify: good, 'smoke-test': smoke })).toMatchObject({ exitCode: 0 })
  expect(await runWith({ 'smoke-test': `false | cat\n${smoke}` })).toMatchObject({ exitCode: 1 })
  expect(await runWith({ remove: first, wait: '1m' })).toMatchObject({
    exitCode: 0,
    outputs: { answer: 'yes' },
  })
  expect(await gitlabJob('remove', good)).toBe(0)
  await expect(developer.admin('GET', `/deployments/${first}`)).rejects.toThrow('404')

  const bad = await price(() => Promise.reject(new TerminalError('no price')))
  await developer.register({ uri: bad })
  await calls()
  const failed = await runWith({ verify: bad, for: '1m', 'min-calls': '5' })
  expect(failed).toMatchObject({ exitCode: 1, outputs: { result: 'failed', 'exit-code': '1' } })
  expect(failed.logs['check']).toMatch(/^::error title=Price\/get::Revision 3: .*no price$/m)
  expect(failed.summary).toContain('To roll back, revision 2')
  const env = {
    PATH: `${dirname(restateBinary())}:${process.env['PATH']}`,
    RESTATE_ADMIN_URL: proxyUrl,
    RESTATE_AUTH_TOKEN: token,
  }
  await execa('sh', [failed.outputs['rollback'] ?? ''], { env })
  await expect(developer.call('Price/get')).resolves.toBeUndefined()
  expect(await runWith({ verify: bad, register: bad })).toMatchObject({ exitCode: 2 })

  await calls().then(calls)
  const worse = await price(() => Promise.reject(new TerminalError('wrong currency')))
  await developer.register({ uri: worse })
  await calls()
  expect(await gitlabJob('verify', worse)).toBe(1)
  await expect(developer.call('Price/get')).resolves.toBeUndefined()
})
