/**
 * Measures each command that reads deployments on a real server with 5,000 of them: 500 services in 10 revisions.
 * `npm run bench -- deployments`.
 */
import assert from 'node:assert/strict'
import { setTimeout as delay } from 'node:timers/promises'
import { developerAt, restatectlBinary, serveServices, startCluster } from '@restate-preflight/local-cluster'
import { measureCli, startRelay } from '@restate-preflight/local-cluster/harness'
import { service } from '@restatedev/restate-sdk'
import { execa } from 'execa'
import { buildsToCompare, measureInTurn } from './goals/compare-builds.ts'
import { printFigures } from './goals/goals.ts'
import { listUsage, readUsage } from './goals/usage.ts'

const [deployments, services] = [5_000, 500]
/** A patch is an argument of restatectl, which Linux limits to 128 KiB. */
const batch = 250

const done = async (): Promise<void> => undefined
const handlers = { add: done, remove: done, view: done, charge: done, expire: done }

const builds = await buildsToCompare()
await using local = await startCluster({ driver: 'processes', nodes: 1 })
await local.provision({ partitions: 4 })
await local.waitUntilServing()
const node = local.node('n1')
const developer = developerAt(node)
await using first = await serveServices([service({ name: 'Service0', handlers })])
await using next = await serveServices([service({ name: 'Service0', handlers })])
const firstId = await developer.register(first)

const idOf = (index: number) => `${firstId.slice(0, 10)}${String(index).padStart(5, '0')}${firstId.slice(15)}`

/** Each registration rewrites the whole registry, so the others are added as copies of the first one. */
const copyOf = (index: number) => [
  { op: 'copy', from: '/deployments_v2/0', path: '/deployments_v2/0' },
  ...Object.entries({
    id: idOf(index),
    'ty/Http/address': `${first.uri}/${index}/`,
    'services/0/name': `Service${index % services}`,
    'services/0/revision': 1 + Math.floor(index / services),
  }).map(([path, value]) => ({ op: 'replace', path: `/deployments_v2/0/${path}`, value })),
]
for (let start = 1; start < deployments; start += batch) {
  const length = Math.min(batch, deployments - start)
  const patch = Array.from({ length }, (_, offset) => copyOf(start + offset)).flat()
  const args = [
    '-s',
    node.address,
    'metadata',
    'patch',
    '--key',
    'schema_registry',
    '--patch',
    JSON.stringify(patch),
  ]
  // It prints the whole registry.
  await execa(restatectlBinary(), args, { stdout: 'ignore', timeout: 120_000 })
}
const registered = async () =>
  ((await developer.admin('GET', '/deployments')) as { readonly deployments: readonly unknown[] }).deployments
    .length
for (let tries = 0; tries < 60 && (await registered()) < deployments; tries++) await delay(1_000)
assert.equal(await registered(), deployments)

const connections = { open: 0, most: 0 }
await using relay = await startRelay(node.adminUrl, {
  onConnection: (client) => {
    connections.most = Math.max(connections.most, ++connections.open)
    client.on('close', () => connections.open--)
  },
})
const adminUrl = relay.url

const measure = async (args: readonly string[], exitCode: number, text: RegExp): Promise<void> => {
  const { most, ...usage } = await measureInTurn(builds, 3, async (build) => {
    connections.most = 0
    const result = await measureCli([...args, '--admin-url', adminUrl], [], { build })
    assert.match(result.stdout.replaceAll(/\s+/g, ' '), text)
    assert.equal(result.exitCode, exitCode)
    return { ...readUsage(result), most: connections.most }
  })
  const name = args.join(' ')
  printFigures(...listUsage(name, usage), { figure: `${name}, connections at a time`, ...most, goal: 4 })
}

await measure(['check'], 0, /The 500 services had no traffic/)
await measure(
  ['check', 'audit', '-s', node.address, '--fail-on', 'never'],
  0,
  /The 500 services had no traffic/,
)
await measure(['can-i', 'register', next.uri], 0, /Yes/)
await measure(['can-i', 'register', first.uri], 5, /No/)
await measure(['can-i', 'remove', 'deployment', idOf(1)], 0, /Yes/)
await measure(['can-i', 'remove', 'deployment', idOf(deployments - 1)], 5, /No/)
await measure(['can-i', 'remove', 'deployment', '--unused'], 0, /4,?500 of 5,?000 deployments/)
