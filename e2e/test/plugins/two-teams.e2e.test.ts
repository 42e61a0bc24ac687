// @module-tag one-node
// @module-tag slow
/** Two teams share a cluster and the checklist of the manual. Each takes its next command from the screen. */
import { generateKeyPairSync } from 'node:crypto'
import { copyFile, mkdtemp, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import {
  type Developer,
  developerAt,
  type LocalCluster,
  serveEndpoint,
  startCluster,
} from '@restate-preflight/local-cluster'
import { createEndpointHandler, service } from '@restatedev/restate-sdk'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { apartFromPace, fixture, preflight } from '../../src/preflight.ts'
import { pageFile } from '../../src/tutorial.ts'

const resources = new AsyncDisposableStack()
let cluster: LocalCluster
let developer: Developer
let cwd: string
let identityKeys: string[]

beforeAll(async () => {
  cwd = await mkdtemp(fixture('two-teams-'))
  const keyFile = join(cwd, 'identity.pem')
  await writeFile(keyFile, generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }))
  const env = { RESTATE_WORKER__INVOKER__REQUEST_IDENTITY_PRIVATE_KEY_PEM_FILE: keyFile }
  cluster = resources.use(await startCluster({ nodes: [{ env }] }))
  await cluster.provision({ partitions: 2 })
  await cluster.waitUntilServing({ settled: false })
  developer = developerAt(cluster.node('n1'))
  identityKeys = /publickeyv1_\w+/.exec(await cluster.node('n1').logs())?.slice(0, 1) ?? []
  await copyFile(pageFile('examples/house-rules.ts'), join(cwd, 'house-rules.mts'))
  const skip = apartFromPace.at(-1)?.split(',')
  const config = {
    plugins: ['./house-rules.mts'],
    clusters: { shop: { addresses: cluster.addresses } },
    profiles: { 'pre-deploy': { skip }, maintenance: { skip } },
    checks: { 'acme/no-freeze': 'off' },
  }
  await writeFile(join(cwd, 'restate-preflight.config.json'), JSON.stringify(config))
})
afterAll(() => resources.disposeAsync())

const serve = async (name: string, metadata: Record<string, string>, keys = identityKeys) => {
  const services = [service({ name, metadata, handlers: { run: async () => 1 } })]
  const handler = createEndpointHandler({
    services,
    logger: () => undefined,
    ...(keys.length > 0 && { identityKeys: keys }),
  })
  return resources.use(await serveEndpoint(handler, cluster))
}

const run = async (...args: readonly string[]): Promise<string> => {
  const { exitCode, stdout, stderr } = await preflight(args, { cwd })
  return `exit ${exitCode}: ${stdout} ${stderr}`.replaceAll(/\s+/g, ' ')
}

/** The command of the gate registers the release. */
const deploy = ({ uri }: { readonly uri: string }, ...flags: readonly string[]): Promise<string> => {
  const request = ['--json', JSON.stringify({ uri }), `${cluster.node('n1').adminUrl}/deployments`]
  return run('gate', 'pre-deploy', ...flags, '--', 'curl', '--fail', '--silent', '--noproxy', '*', ...request)
}

const findFlag = (screen: string, name: string): readonly string[] =>
  new RegExp(`\`(${name} \\S+)\``).exec(screen)?.[1]?.split(' ') ?? expect.unreachable(screen)

it('lets one team deploy while the other breaks a rule, and then lets the fix through', async () => {
  await developer.register(await serve('Cart', { owner: 'shop' }))
  expect(await run('check', 'acme')).toMatch(/^exit 0: .*acme A 7 passed/)
  await developer.register(await serve('Legacy', {}))

  const cart = await serve('Cart', { owner: 'checkout' })
  const stopped = await deploy(cart)
  expect(stopped).toMatch(/^exit 1: .*Legacy has no owner/)
  const naming = (name: string) => findFlag(stopped, '--service').map((word) => word.replace('<NAME>', name))
  expect(await deploy(cart, ...naming('cart'))).toMatch(/^exit 2: .*Did you mean "Cart"/)
  expect(await deploy(cart, ...naming('Cart'))).toMatch(/^exit 0: .*ADVISORY Legacy has no owner/)
  expect(await developer.admin('GET', '/services/Cart')).toMatchObject({ metadata: { owner: 'checkout' } })
  expect(await run('gate', 'maintenance', '--explain')).toMatch(/^exit 0: .*has-owner row 7 \(maintenance\)/)

  const fix = await serve('Legacy', { owner: 'archive' })
  const blocked = await deploy(fix, ...naming('Legacy'))
  expect(blocked).toMatch(/^exit 1: /)
  expect(await deploy(fix, ...naming('Legacy'), ...findFlag(blocked, '--skip'))).toMatch(/^exit 0: /)
  expect(await run('gate', 'pre-deploy')).toMatch(/^exit 0: .*acme A 7 passed/)
})

it('finds a service that accepts unsigned requests, and a node without fsync', async () => {
  await developer.register(await serve('Open', { owner: 'shop' }, []))
  expect(await run('check', 'acme')).toMatch(
    /^exit 1: .*Open accepts requests that are not signed.* 1 high finding/,
  )
  await cluster.node('n1').kill()
  await cluster.node('n1').start({ env: { RESTATE_LOG_SERVER__ROCKSDB_DISABLE_WAL_FSYNC: 'true' } })
  await vi.waitFor(
    async () =>
      expect(await run('explain', 'settings')).toContain('log-server.rocksdb-disable-wal-fsync = true'),
    eventually,
  )
  expect(await run('check', 'acme/fsync-is-on')).toMatch(/^exit 1: .*n1 \(N1\) has disabled fsync/)
})
