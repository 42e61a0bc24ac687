// @module-tag depth
import { randomBytes } from 'node:crypto'
import { connect, createServer } from 'node:net'
import { pipeline } from 'node:stream/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { developerAt, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { listen } from '@restate-preflight/local-cluster/harness'
import { createServiceHandler, serde, service } from '@restatedev/restate-sdk'
import { expect, it } from 'vitest'
import { serveLargeRelease } from '../../src/large-release.ts'
import { apartFromPace, fixture, preflight, type Report } from '../../src/preflight.ts'

it('foresees when Restate refuses to add to a large registry, and shows that it has grown', async () => {
  await using cluster = await startCluster({
    nodes: 1,
    env: { RESTATE_METADATA_CLIENT__MESSAGE_SIZE_LIMIT: '400KB' },
  })
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  const { address, adminUrl } = cluster.node('n1')
  const outcomes = []
  for (const name of ['A', 'B', 'C', 'D']) {
    await using endpoint = await serveServices(
      [
        // The mask hides all of this description, and Restate stores all of it.
        service({ name, description: `token=${name.repeat(100_000)}`, handlers: { run: async () => 1 } }),
      ],
      cluster,
    )
    const { exitCode } = await preflight(['can-i', 'register', endpoint.uri, '-s', address])
    const { status } = await fetch(`${adminUrl}/deployments`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ uri: endpoint.uri }),
    })
    outcomes.push([exitCode, status])
    if (name === 'A')
      await preflight(['capture', '-s', address, '--redact', 'off', '-o', fixture('registry.json')])
  }
  expect(outcomes).toEqual([
    [0, 201],
    [0, 201],
    [0, 201],
    [5, 500],
  ])
  const { stdout } = await preflight(['metadata', 'diff', fixture('registry.json'), '-s', address])
  expect(stdout).toMatch(/schema_registry[^]*version 1 → 3[^]*size \d+ bytes → \d+ bytes/)
})

it('transfers the registry once, even if that is slow', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  const node = cluster.node('n1')
  const description = randomBytes(200_000).toString('hex')
  await using endpoint = await serveServices(
    [service({ name: 'A', description, handlers: { run: async () => 1 } })],
    cluster,
  )
  await developerAt(node).register(endpoint)

  let received = 0
  async function* stallOnce(chunks: AsyncIterable<Buffer>) {
    for await (const chunk of chunks) {
      if (received < 50_000 && received + chunk.length >= 50_000) await delay(2_500)
      received += chunk.length
      yield chunk
    }
  }
  const { hostname, port } = new URL(node.address)
  await using relay = createServer((client) => {
    pipeline(client, connect(Number(port), hostname), stallOnce, client).catch(() => client.destroy())
  })
  const args = ['metadata', 'get', 'schema_registry', '-s', await listen(relay), '-o', 'json']
  const { exitCode, stdout } = await preflight(args)
  expect(exitCode).toBe(0)
  expect(stdout).toContain(description)
  const ofSlowRead = received
  await preflight(args)
  expect(ofSlowRead).toBeLessThan(1.2 * (received - ofSlowRead))
})

/** The heap that Node.js chooses in a container of this size. */
const heapIn = (mebibytes: number) => ({
  NODE_OPTIONS: `--max-old-space-size=${mebibytes / 2} --max-semi-space-size=1`,
})

it('checks 4 MB in the memory of the gate job, and 16 MB in that of the chart', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  const node = cluster.node('n1')
  // A busy machine may need long for the transfer.
  const run = (mebibytes: number, ...args: readonly string[]) =>
    preflight([...args, '-s', node.address, '--rpc-timeout', '30s'], { env: heapIn(mebibytes) })
  const readBytes = async (): Promise<number> => {
    const { stdout } = await run(4_096, 'metadata', 'list', '-o', 'json')
    const { keys } = JSON.parse(stdout) as { keys: { summary: { bytes: number } | null }[] }
    return Math.max(...keys.map(({ summary }) => summary?.bytes ?? 0))
  }
  for (const [releases, fields, bytes, mebibytes] of [
    [8, 20, 4e6, 256],
    [7, 80, 16e6, 512],
  ] as const) {
    for (let release = 0; release < releases; release++) {
      await using endpoint = await serveLargeRelease(fields, cluster)
      await developerAt(node).register(endpoint)
    }
    expect(await readBytes()).toBeGreaterThan(bytes)
    const { stdout } = await run(mebibytes, 'check', 'audit', '-o', 'json')
    const { checks } = JSON.parse(stdout) as Report
    expect(checks.filter(({ id }) => /metadata-decodable|same-version-same-body/.test(id))).toMatchObject([
      { outcome: 'pass' },
      { outcome: 'pass' },
    ])
  }

  const whole = await run(256, 'metadata', 'get', 'schema_registry')
  expect([whole.exitCode, whole.stdout]).toEqual([3, expect.stringMatching(/RP5010 .*memory/)])
})

it('accepts a JSON schema that is as deeply nested as Restate allows', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  const node = cluster.node('n1')
  let schema: object = { type: 'string' }
  for (let level = 0; level < 55; level++) schema = { type: 'object', properties: { inner: schema } }
  const run = createServiceHandler({ input: serde.json.schema(schema) }, async () => 1)
  await using endpoint = await serveServices([service({ name: 'Deep', handlers: { run } })], cluster)
  await developerAt(node).register(endpoint)
  for (const args of [
    ['check', 'consistency', ...apartFromPace],
    ['metadata', 'get', 'schema_registry'],
  ]) {
    const { exitCode, stdout } = await preflight([...args, '-s', node.address])
    expect(exitCode, stdout).toBe(0)
  }
})
