// @module-tag one-node
import { spawn } from 'node:child_process'
import { cp, mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import {
  type Developer,
  developerAt,
  type LocalCluster,
  serveServices,
  type ServiceEndpoint,
  startCluster,
} from '@restate-preflight/local-cluster'
import { service } from '@restatedev/restate-sdk'
import { execa } from 'execa'
import { afterAll, beforeAll, describe, expect, inject, it, onTestFinished, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { installNode, nodeVersions, runIn } from './installation.ts'
import { apartFromPace, binary, fixture } from '../../src/preflight.ts'
import { isRepeat } from '../../src/versions-of-run.ts'

const resources = new AsyncDisposableStack()
const nothing = async () => undefined
let folder: string
let cluster: LocalCluster
let developer: Developer
let withoutAdd: ServiceEndpoint

beforeAll(async () => {
  folder = resources.use(await mkdtempDisposable(join(tmpdir(), 'preflight-nodes-'))).path
  cluster = resources.use(await startCluster({ nodes: 1 }))
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing()
  developer = developerAt(cluster.node('n1'))
  const cart = async (handlers: Record<string, typeof nothing>) =>
    resources.use(await serveServices([service({ name: 'Cart', handlers })], cluster))
  await developer.register(await cart({ add: nothing, view: nothing }))
  withoutAdd = await cart({ view: nothing })
  await developer.call('Cart/add')
})
afterAll(() => resources.disposeAsync())

// `latest` can fail without a change of ours.
describe.each(nodeVersions.filter((version) => isRepeat === (version === 'latest')))(
  'the package file, with Node.js %s',
  (version) => {
    const place = (name: string) => join(folder, version, name)
    const command = () => place('bin/restate-preflight')
    const server = () => ['-s', cluster.addresses.join()]
    let env: Record<string, string | undefined> & { PATH: string }
    const run = (...args: readonly string[]) =>
      execa(command(), args, { cwd: folder, env, reject: false, timeout: 120_000 })

    beforeAll(async () => {
      const { PATH } = await installNode(folder, version)
      env = { PATH, FORCE_COLOR: undefined, NO_COLOR: '1' }
      const flags = ['--global', '--offline', '--engine-strict', '--prefix', place('.')]
      await runIn({ cwd: folder, env: { PATH } }, 'npm', 'install', ...flags, inject('tarball'))
      await cp(fixture('standalone'), place('project'), { recursive: true })
    })

    it('loads all of its files', async () => {
      const load = `for (const file of fs.readdirSync('.')) if (/[.]c?js$/.test(file)) await import('./' + file)`
      const cwd = place('lib/node_modules/restate-preflight/dist')
      const args = ['--input-type=module', '-e', `import fs from 'node:fs'; ${load}`]
      expect(await execa('node', args, { cwd, env })).toMatchObject({ stderr: '' })
    })

    it('judges a cluster and a deployment', async () => {
      expect(await run('wait', '--for', 'serving', ...server())).toMatchObject({ exitCode: 0 })
      expect(await run('check', ...apartFromPace, ...server())).toMatchObject({ exitCode: 0, stderr: '' })
      expect(await run('gate', ...apartFromPace, ...server(), '--', 'true')).toMatchObject({ exitCode: 0 })
      expect(await run('status', ...server())).toMatchObject({ exitCode: 0, stderr: '' })
      expect(await run('can-i', 'register', withoutAdd.uri, ...server())).toMatchObject({
        exitCode: 5,
        stdout: expect.stringContaining('Cart/add'),
      })
      expect(await run('verify', '--min-calls', '1', ...server())).toMatchObject({ exitCode: 0 })
    })

    const features = [
      ['a history', () => ['--record', '--history', place('history.db')], 0],
      ['a check in TypeScript', () => ['--config', place('project/restate-preflight.config.yaml')], 1],
    ] as const

    it.each(features)('has %s', async (_, flags, exitCode) => {
      expect(await run('check', ...apartFromPace, ...server(), ...flags())).toMatchObject({
        exitCode,
        stderr: '',
      })
    })

    it('serves the dashboard', async () => {
      const args = ['serve', ...server(), '--history', place('serve.db'), '--listen', '127.0.0.1:0']
      const serving = spawn(command(), args, { cwd: folder, env: { ...process.env, ...env } })
      onTestFinished(() => void serving.kill())
      let said = ''
      for (const stream of [serving.stdout, serving.stderr]) stream.on('data', (piece) => (said += piece))
      await vi.waitFor(async () => {
        const url = /http:\/\/127\.0\.0\.1:\d+/.exec(said)?.[0] ?? ''
        expect(await (await fetch(url)).text(), said).toContain('works')
      }, eventually)
    })
  },
)

if (!isRepeat)
  it('refuses an older Node.js, and names a command that works', async () => {
    const { PATH } = await installNode(folder, '24.18.1')
    const options = {
      cwd: folder,
      env: { PATH: `${dirname(binary())}:${PATH}` },
      reject: false,
      timeout: 300_000,
    }
    const command = ['restate-preflight', 'status', '-s', cluster.addresses.join()]
    const refused = await execa(options)`${command}`
    expect(refused).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('RP1041') })
    const prefix = /npx .*/.exec(refused.stderr)?.[0].split(' ') ?? []
    expect(await execa(options)`${prefix} ${command}`).toMatchObject({ exitCode: 0 })
  })
