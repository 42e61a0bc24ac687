// @module-tag depth
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { simulate } from '@restate-preflight/testkit/simulation'
import { expect, it, onTestFinished } from 'vitest'
import { preflight } from '../../src/preflight.ts'

/** An Admin API that refuses each query. */
const serve = async (version: string, status: number): Promise<string> => {
  const deployment = {
    id: 'dp_1',
    uri: 'http://cart:9080/',
    created_at: '2026-01-01T00:00:00Z',
    services: [],
  }
  const body = {
    version,
    max_admin_api_version: 4,
    deployments: [deployment],
    services: [],
    subscriptions: [],
  }
  const server = createServer(({ url }, response) => {
    const isQuery = url === '/query'
    response
      .writeHead(isQuery ? status : 200)
      .end(JSON.stringify(isQuery ? { message: 'No field named pinned_deployment_id' } : body))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

it.for([
  ['check --settle 0s', '9.0.0', 500],
  ['check --settle 0s', '9.0.0', 400],
  ['calls', '9.0.0', 400],
  ['verify --for 1s', '9.0.0', 400],
  ['calls', '1.8.1', 400],
] as const)(
  '%s advises an upgrade only for an unknown version: %s, HTTP %i',
  async ([line, version, status]) => {
    const { exitCode, stdout, stderr } = await preflight([
      ...line.split(' '),
      '--admin-url',
      await serve(version, status),
    ])
    const shown = `${stdout} ${stderr}`.replaceAll(/\s+/g, ' ')
    expect(exitCode, shown).toBe(3)
    expect(shown.includes(`Upgrade restate-preflight. The cluster runs Restate ${version}`), shown).toBe(
      version === '9.0.0',
    )
  },
)

it.for([
  ['9.0.0', 3, 3],
  ['1.8.1', 1, 5],
  ['1.8.99', 1, 5],
] as const)('calls an unreadable value damaged only on a known version: %s', async ([version, ...codes]) => {
  await using cluster = await simulate({ version: version as '1.8.1' })
  await cluster.corrupt({ kind: 'undecodable', key: 'bifrost_config' })
  const run = (line: string) => preflight([...line.split(' '), '-s', cluster.addresses.join()])
  const [checked, asked] = [await run('check --settle 0s'), await run('can-i stop n1')]
  const shown = `${checked.stdout} ${asked.stdout}`.replaceAll(/\s+/g, ' ')
  expect([checked.exitCode, asked.exitCode], shown).toEqual(codes)
  expect(shown.includes('Upgrade restate-preflight. The cluster runs'), shown).toBe(version === '9.0.0')
})
