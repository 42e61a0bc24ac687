import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { beforeEach, expect, it, vi } from 'vitest'
import { forwardTo } from './admin-proxy.ts'
import { configFile, enterWorkspace, listen, run, startCluster, writeJson } from './workspace.ts'

beforeEach(enterWorkspace)

/** Two Admin APIs that ask for a token. Returns the tokens that each has received. */
const configureClusters = async (
  common: object,
  ofStaging: object = {},
): Promise<() => Record<string, readonly string[]>> => {
  const forward = forwardTo(await startCluster({ nodes: 1 }))
  const received = { production: new Set<string>(), staging: new Set<string>() }
  const start = async (name: keyof typeof received): Promise<string> => {
    const proxy = createServer((request, response) => {
      const { authorization } = request.headers
      if (authorization === undefined) return void response.writeHead(401).end()
      received[name].add(authorization.replace('Bearer ', ''))
      forward(request, response)
    })
    return `http://${await listen(proxy)}`
  }
  const clusters = {
    production: { adminUrl: await start('production') },
    staging: { adminUrl: await start('staging'), ...ofStaging },
  }
  writeJson(configFile, { clusters, ...common })
  return () => ({ production: [...received.production], staging: [...received.staging] })
}

const withDefault = { defaultCluster: 'production' }

it.for([
  ['check --all', withDefault, {}, ['shared'], []],
  ['status --all', withDefault, {}, ['shared'], []],
  ['check --all', {}, {}, [], []],
  ['check --all', withDefault, { RESTATE_PREFLIGHT_CLUSTER: 'staging' }, [], ['shared']],
  ['check --all', withDefault, { RESTATE_PREFLIGHT_ADMIN_TOKEN_FILE: 'token' }, ['of-file'], []],
  ['check --cluster staging', withDefault, {}, [], ['shared']],
  ['status --cluster staging', withDefault, {}, [], ['shared']],
  ['check', withDefault, {}, ['shared'], []],
] as const)(
  '%s with %j and %j sends %j to production and %j to staging',
  async ([line, common, env, production, staging]) => {
    const listTokens = await configureClusters(common)
    writeFileSync('token', 'of-file')
    for (const [name, value] of Object.entries({ RESTATE_AUTH_TOKEN: 'shared', ...env }))
      vi.stubEnv(name, value)
    await run(line)
    expect(listTokens()).toEqual({ production, staging })
  },
)

it('sends the token to the only Admin URL, also if its cluster is not the default', async () => {
  const tokens = new Set<unknown>()
  const { addresses } = await startCluster({ nodes: 1 })
  const host = await listen(
    createServer((request, response) => {
      tokens.add(request.headers.authorization)
      response.writeHead(401).end()
    }),
  )
  const clusters = { own: { addresses }, cloud: { adminUrl: `http://${host}` } }
  writeJson(configFile, { clusters, defaultCluster: 'own' })
  vi.stubEnv('RESTATE_AUTH_TOKEN', 'shared')
  await run('check --all')
  expect([...tokens]).toEqual(['Bearer shared'])
})

it('names the setting that gives another cluster its token', async () => {
  vi.stubEnv('RESTATE_AUTH_TOKEN', 'shared')
  await configureClusters(withDefault)
  expect(await run('check --all')).toMatchObject({
    exitCode: 3,
    stdout: expect.stringContaining('clusters.staging.adminTokenFile'),
  })
  writeFileSync('token', 'own')
  const listTokens = await configureClusters(withDefault, { adminTokenFile: 'token' })
  expect(await run('check --all')).toMatchObject({ exitCode: 0 })
  expect(listTokens()).toEqual({ production: ['shared'], staging: ['own'] })
})
