import { serveServices, startCluster } from '@restate-preflight/local-cluster'
import { service } from '@restatedev/restate-sdk'
import { expect, it } from 'vitest'
import { fixture, preflight } from '../../src/preflight.ts'

it('foresees when Restate refuses to add to a large registry, and shows that it has grown', async () => {
  await using cluster = await startCluster({
    driver: 'processes',
    nodes: 1,
    env: { RESTATE_METADATA_CLIENT__MESSAGE_SIZE_LIMIT: '400KB' },
  })
  await cluster.provision({ partitions: 1 })
  await cluster.waitUntilServing({ settled: false })
  const { address, adminUrl } = cluster.node('n1')
  const outcomes = []
  for (const name of ['A', 'B', 'C', 'D']) {
    await using endpoint = await serveServices([
      service({ name, metadata: { notes: name.repeat(100_000) }, handlers: { run: async () => 1 } }),
    ])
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
