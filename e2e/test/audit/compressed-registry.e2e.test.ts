// @module-tag depth
/** Restate 1.8 can store `schema_registry` as bilrost with Zstandard (codec 8). The tests follow one cluster, in their order. */
import { mkdtempDisposable, readFile, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { zstdCompressSync, zstdDecompressSync } from 'node:zlib'
import { developerAt, type LocalCluster, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { service } from '@restatedev/restate-sdk'
import { execa } from 'execa'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { apartFromPace, binary, check, findingOf, preflight, stepsText } from '../../src/preflight.ts'
import { patientGossip } from '../gate/healthy-setups.ts'

const key = 'schema_registry'
const token = 'hunter2'
const compressing = { RESTATE_EXPERIMENTAL_ENABLE_SCHEMA_BILROST_ENCODING: 'true' }
const resources = new AsyncDisposableStack()
let cluster: LocalCluster
let folder: string

const run = async (line: string) => {
  const args = [...line.split(' '), '-s', cluster.addresses.join()]
  if (/^(check|gate)/.test(line)) args.push(...apartFromPace)
  if (line === 'gate') args.push('--', 'true')
  const { exitCode, stdout, stderr } = await preflight(args, { cwd: folder })
  const text = `${stdout} ${stderr}`.replaceAll(/\s+/g, ' ')
  // The second form is that of a hex dump.
  expect(text).not.toMatch(new RegExp(`${token}|28 b5 2f fd`))
  return { exitCode, text }
}

const expectExit = async (expected: number, line: string): Promise<string> => {
  const { exitCode, text } = await run(line)
  expect(exitCode, `${line}: ${text}`).toBe(expected)
  return text
}

const readStored = async () => (await cluster.getMetadata(key)) ?? expect.unreachable()

const release = async (name: string, node: string): Promise<void> => {
  const endpoint = resources.use(await serveServices([service({ name, handlers: { run: async () => 1 } })]))
  await expectExit(0, `can-i register ${endpoint.uri}`)
  await developerAt(cluster.node(node)).register(endpoint, { additional_headers: { 'x-key': token } })
  for (const one of cluster.nodes) await vi.waitFor(() => developerAt(one).call(`${name}/run`), eventually)
}

const audit = 'check audit --record --history history.db'

beforeAll(async () => {
  folder = resources.use(await mkdtempDisposable(join(tmpdir(), 'preflight-registry-'))).path
  cluster = resources.use(await startCluster({ driver: 'processes', env: patientGossip }))
  await cluster.provision({ partitions: 2, partitionReplication: 3 })
  await cluster.waitUntilServing()
  await release('First', 'n1')
  await expectExit(0, audit)
  await expectExit(0, 'check --save-snapshot before.json')
})
afterAll(() => resources.disposeAsync())

it.for(['n1', 'n2', 'n3'])('passes after %s has got the switch', async (name) => {
  await cluster.node(name).stopGracefully()
  await cluster.node(name).start({ env: compressing })
  await cluster.waitUntilServing()
  await release(`After_${name}`, name)
  expect((await readStored()).bytes[0]).toBe(8)

  await expectExit(0, audit)
  await expectExit(0, 'gate')
  await expectExit(0, 'check')
  await expectExit(0, 'can-i restart n3 --wait 2m')
  await expectExit(0, `metadata diff n3 --key ${key}`)
})

it('shows the codec, the size and the version', async () => {
  const { version, bytes } = await readStored()
  const summary = `version ${version} · ${bytes.length} bytes · codec 8 (zstdBilrost)`
  expect(await expectExit(0, `metadata get ${key}`)).toContain(summary)
  expect(await expectExit(0, 'metadata list')).toContain(`${version} ${bytes.length} zstdBilrost valid`)
  const changes = await expectExit(1, 'metadata diff before.json')
  expect(changes).toContain(summary)
  expect(changes).toContain('codec 2 (flexbuffers)')
})

it('keeps the token out of a capture', async () => {
  await expectExit(0, 'capture -o capture.json --redact off')
  const saved = await readFile(join(folder, 'capture.json'), 'utf8')
  expect(saved).toMatch(/"codec": ?8/)
  expect(saved).not.toContain(token)
})

it('gives a truncated value an F, and does not dump it', async ({ onTestFinished }) => {
  const good = await readStored()
  onTestFinished(() => cluster.putMetadata(key, good))
  await cluster.putMetadata(key, { ...good, bytes: good.bytes.subarray(0, -1) })

  expect(await expectExit(1, 'check')).toMatch(/frame is cut off.*grade F/)
  await expectExit(1, `metadata get ${key} -o restatectl --no-redact`)
  await expectExit(5, 'can-i restart n1')
})

it('finds other deployments under the version that the nodes have', async ({ onTestFinished }) => {
  const older = await readStored()
  await release('Lost', 'n1')
  const good = await readStored()
  onTestFinished(() => cluster.putMetadata(key, good))
  // The version is the first field, and takes one byte.
  const content = zstdDecompressSync(older.bytes.subarray(1)).fill(good.version, 1, 2)
  await cluster.putMetadata(key, { ...good, bytes: Buffer.concat([Buffer.of(8), zstdCompressSync(content)]) })

  expect(await expectExit(5, 'can-i restart n1')).toContain('different contents under the same version')
  expect(await expectExit(1, `metadata diff n1 --key ${key}`)).toContain('deployments')
})

it('saves a lost registry as a file from which Restate can start', async () => {
  const { version } = await readStored()
  await cluster.deleteMetadata(key)
  const { actions } = findingOf(await check(cluster.addresses.join()), 'consistency/cache-not-ahead')
  expect(stepsText(actions)).not.toContain('metadata put')
  expect(await expectExit(2, `metadata get ${key} --at cached -o restatectl --no-redact`)).toContain(
    '-o raw=FILE',
  )

  const save = actions.find(({ command }) => command?.includes('raw='))?.command ?? expect.unreachable()
  await execa('sh', ['-c', save], {
    cwd: folder,
    env: { PATH: `${dirname(binary())}:${process.env['PATH']}` },
  })
  const file = join(folder, `${key}-${version}.bin`)
  expect((await stat(file)).mode & 0o777).toBe(0o600)

  await cluster.putMetadata(key, { version, bytes: await readFile(file) })
  await Promise.all(cluster.nodes.map((node) => node.kill()))
  await Promise.all(cluster.nodes.map((node) => node.start()))
  expect(await vi.waitFor(() => developerAt(cluster.node('n1')).call('After_n3/run'), eventually)).toBe(1)
})
