import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { test } from 'node:test'
import { GenericContainer, Wait } from 'testcontainers'

const image = process.env['RESTATE_IMAGE'] ?? 'restatedev/restate:1.8.1'

await test('our checks refuse a single node', async () => {
  // Checks of nodes need port 5122, and checks of services need port 9070.
  await using restate = await new GenericContainer(image)
    .withExposedPorts(5122, 9070)
    .withWaitStrategy(Wait.forHttp('/health', 9070))
    .start()
  const url = (port: number): string => `http://${restate.getHost()}:${restate.getMappedPort(port)}`

  const command = ['restate-preflight', 'check', 'acme', '-s', url(5122), '--admin-url', url(9070)]
  const { status, stdout } = spawnSync('npx', command, { encoding: 'utf8', timeout: 120_000 })

  assert.match(stdout, /There are fewer than three nodes/)
  assert.equal(status, 1)
})
