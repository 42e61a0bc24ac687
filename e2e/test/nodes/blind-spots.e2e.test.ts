// @module-tag advice
import { rename, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { join } from 'node:path'
import {
  developerAt,
  findFreePorts,
  type LocalCluster,
  lacksServer,
  serverBinary,
  serveServices,
  startCluster,
} from '@restate-preflight/local-cluster'
import {
  listen,
  registerService,
  serveCounter,
  snapshotSettings,
  startObjectStore,
} from '@restate-preflight/local-cluster/harness'
import { object, type ObjectContext } from '@restatedev/restate-sdk'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { eventually } from '../../src/eventually.ts'
import { fixture, preflight } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'

/** The exit code and the output of a command, in one line. */
const shown = async (
  { addresses }: Pick<LocalCluster, 'addresses'>,
  ...args: readonly string[]
): Promise<string> => {
  const { exitCode, stdout, stderr } = await preflight([
    ...args,
    ...addresses.flatMap((address) => ['-s', address]),
  ])
  return `${exitCode} ${stdout} ${stderr}`.replaceAll(/\s+/g, ' ')
}

const untilShown = (cluster: LocalCluster, args: readonly string[], pattern: RegExp): Promise<string> =>
  vi.waitFor(async () => {
    const text = await shown(cluster, ...args)
    expect(text).toMatch(pattern)
    return text
  }, eventually)

const atOnce = ['check', '--settle', '0', '--confirm', 'off']

const singleNode = ({
  env,
  ...options
}: Partial<Parameters<typeof startCluster>[0]> = {}): Promise<LocalCluster> =>
  startCluster({
    driver: 'processes',
    nodes: 1,
    env: { RESTATE_AUTO_PROVISION: 'true', RESTATE_DEFAULT_NUM_PARTITIONS: '2', ...env },
    ...options,
  })

const saved = async (name: string, text: string): Promise<string> => {
  await writeFile(fixture(name), text)
  return name
}

describe('a single node', () => {
  it('does not pass with a silent port, or a configured URL that does not answer', async () => {
    await using cluster = await singleNode()
    await cluster.waitUntilServing({ settled: false })
    const server = createServer(() => undefined)
    onTestFinished(() => server.close().closeAllConnections())
    const silent = `http://${await listen(server)}`
    const closed = `http://127.0.0.1:${(await findFreePorts(1))[0]}`
    const { ingressUrl, adminUrl } = cluster.node('n1')
    const checkWith = async (config: object, ...args: readonly string[]) =>
      shown(
        { addresses: [] },
        ...atOnce,
        '--cluster',
        'shop',
        '--config',
        await saved(
          'ports.json',
          JSON.stringify({ clusters: { shop: { addresses: cluster.addresses, ...config } } }),
        ),
        ...args,
      )
    await untilShown(cluster, atOnce, /^0 /)
    expect(await checkWith({ addressMap: { [ingressUrl]: silent } })).toMatch(
      /^1 .* calls through n1 \(N1\) get no answer .* stays silent/,
    )
    expect(await checkWith({ ingress: { url: silent } })).toMatch(
      /^1 .* the configured ingress get no answer/,
    )
    expect(await checkWith({ ingress: { url: closed } })).toMatch(/^3 .*ECONNREFUSED/)
    expect(await checkWith({ addressMap: { [adminUrl]: silent } })).toMatch(/^3 .*RP2423/)
    expect(await checkWith({}, '--admin-url', closed)).toMatch(/^3 .*RP2420/)
    expect(await checkWith({ addressMap: { [ingressUrl]: closed } })).toMatch(
      /^0 .* is closed to this machine/,
    )
  })

  it('whose queries have no memory is not said to work, and the setting is named', async () => {
    await using cluster = await singleNode({ env: { RESTATE_ADMIN__QUERY_ENGINE__MEMORY_SIZE: '1B' } })
    // Without calls, no query needs memory.
    await untilShown(cluster, ['check'], /^0 /)
    await using counter = await serveCounter()
    await developerAt(cluster.node('n1')).register(counter)
    await developerAt(cluster.node('n1')).call('Counter/a/add')
    await untilShown(cluster, ['check'], /^3 .* `admin.query-engine.memory-size`/)
    expect(await shown(cluster, 'status')).toMatch(/^0 \? .* The calls of the services could not be read/)
    expect(await shown(cluster, 'check', 'pre-deploy')).toMatch(
      /^0 .* The calls of the services could not be read/,
    )
  })

  it('is not cut off from its data by other settings', async () => {
    await using cluster = await singleNode({ clusterName: 'shop' })
    await cluster.waitUntilServing({ settled: false })
    const { dataDir, version } = cluster.node('n1')
    const ask = async (baseDir: string, more = '') => {
      const toml = `cluster-name = "shop"\nnode-name = "n1"\nbase-dir = "${baseDir}"\n${more}`
      return shown(
        cluster,
        'can-i',
        'configure',
        await saved('n1.toml', toml),
        '--server',
        serverBinary(version),
      )
    }
    const own = join(dataDir, '../')
    const yes = await ask(own, 'gossip-tick-interval = "200ms"')
    expect(yes).toMatch(/^0 .* n1.toml:4: gossip-tick-interval changes from 100ms to 200ms on n1/)
    // The others are those that the test has started the node with.
    expect(yes.match(/\S+(?= changes from| differs from| is not set, but)/g)).toEqual([
      'default-num-partitions',
      'gossip-tick-interval',
      'metadata-client.addresses',
      'rocksdb-total-memory-size',
    ])
    expect(await ask(join(own, 'other'))).toMatch(/^5 .* n1.toml:3: base-dir differs/)
    expect(await ask(own, '[metadata-client]\ntype = "object-store"\npath = "s3://bucket/shop"')).toMatch(
      /^5 .* n1.toml:5: metadata-client.type changes from replicated to object-store/,
    )
  })

  it('with Restate 1.3.2 is too old to judge', async () => {
    await using cluster = await singleNode({
      version: '1.3.2',
      env: { RESTATE_ADMIN__QUERY_ENGINE__PGSQL_BIND_ADDRESS: '127.0.0.1:0' },
    })
    const args = [...atOnce, '--admin-url', cluster.node('n1').adminUrl]
    expect(await untilShown(cluster, args, /^3 .* Restate 1.3.2 is too old to judge/)).not.toContain(
      'CRITICAL',
    )
    expect(await shown(cluster, 'can-i', 'upgrade', 'n1', '--to', '1.6.2', '--downtime', '1m')).toMatch(
      /^3 .* too old to judge/,
    )
  })

  it('with Restate 1.6.1 names the release that fixes its journal mismatch', async ({ skip }) => {
    skip(lacksServer('1.6.1'))
    await using cluster = await singleNode({ version: '1.6.1' })
    await cluster.waitUntilServing({ settled: false })
    const list = async (context: ObjectContext) => {
      const keys = await context.stateKeys()
      await context.sleep(500)
      return keys
    }
    const options = { enableLazyState: true, inactivityTimeout: 0 }
    await using endpoint = await serveServices([object({ name: 'Cart', handlers: { list }, options })])
    const node = cluster.node('n1')
    const developer = developerAt(node)
    await developer.register(endpoint)
    for (const key of ['a', 'b', 'c']) await vi.waitFor(() => developer.send(`Cart/${key}/list`), eventually)
    await untilShown(cluster, atOnce, /^1 .* Cart\/list .* Upgrade to 1.6.2/)
    await node.stopGracefully()
    await node.start({ version: '1.6.2' })
    await cluster.waitUntilServing({ settled: false })
    expect(await developer.call('Cart/d/list')).toEqual([])
  })

  it('that was downgraded shows the version barrier in the default profile', async ({ skip }) => {
    skip(lacksServer('1.6.2'))
    await using cluster = await singleNode({
      version: '1.7.12',
      env: { RESTATE_EXPERIMENTAL_ENABLE_VQUEUES: 'true' },
    })
    await untilShown(cluster, ['can-i', 'upgrade', 'n1', '--to', '1.6.2'], /^5 .* does not support .*vqueues/)
    await cluster.waitUntilServing()
    const node = cluster.node('n1')
    await node.stopGracefully()
    await node.start({ version: '1.6.2' })
    await untilShown(cluster, atOnce, /^1 (?!.*disk).* The reason is version_barrier/)
    await node.kill()
    await node.start({ version: '1.7.12' })
    await untilShown(cluster, ['check'], /^0 /)
  })

  it('that does not listen at its own address starts once it does', async ({ skip }) => {
    skip(lacksServer('1.6.2'))
    await using cluster = await singleNode({ version: '1.6.2', nodes: [{ deferred: true }] })
    const node = cluster.node('n1')
    const own = node.address.replace('127.0.0.1', '[::1]')
    const env = { RESTATE_ADVERTISED_ADDRESS: own, RESTATE_METADATA_CLIENT__ADDRESSES: JSON.stringify([own]) }
    await node.start({ env })
    const text = await untilShown(cluster, atOnce, /^1 .* cannot connect to its own address .* Set `bind-ip`/)
    expect(text).not.toContain('restatectl provision')
    await node.kill()
    // The harness waits for an answer at the old address.
    await Promise.allSettled([
      node.start({ env: { ...env, RESTATE_BIND_ADDRESS: new URL(own).host }, timeoutMs: 1_000 }),
    ])
    expect(await preflight(['wait', '--for', 'serving', '--timeout', '1m', '-s', own])).toMatchObject({
      exitCode: 0,
    })
  })
})

describe('one of three nodes', () => {
  it('with Restate 1.6.2 does not hide that the others have 1.5.3', async ({ skip }) => {
    skip(lacksServer('1.5.3'))
    await using cluster = await startCluster({ driver: 'processes', version: '1.5.3' })
    await cluster.provision({ partitions: 2 })
    // All must have joined: each later write by a node with 1.5.3 drops the version that n3 has registered.
    await vi.waitFor(async () => {
      const { stdout } = await cluster.restatectl(['metadata', 'get', '--key', 'nodes_config'])
      for (const state of [/"member"/g, /"read-write"/g, /"active"/g])
        expect(stdout.match(state)).toHaveLength(3)
    }, eventually)
    const node = cluster.node('n3')
    await node.stopGracefully()
    await node.start({ version: '1.6.2' })
    const through = (name: string) => [...atOnce, '--admin-url', cluster.node(name).adminUrl]
    await untilShown(cluster, through('n1'), /Restate 1.5.3 and 1.6.2/)
    await untilShown(cluster, through('n3'), /Restate 1.6.2 and a version before 1.6/)
    expect(await shown(cluster, 'can-i', 'upgrade', 'n1', '--to', '1.7.12')).toMatch(/^[35] /)
  })

  it('whose replicas crash on a damaged snapshot is found, and healed by the advice', async () => {
    await using store = await startObjectStore()
    await using cluster = await startCluster({ driver: 'processes', env: snapshotSettings(store) })
    await cluster.provision({ partitions: 2, partitionReplication: 3 })
    await cluster.waitUntilServing()
    await followAdvice({
      actions: [{ text: '', command: `restatectl snapshots create -s ${cluster.addresses[0]}` }],
    })
    const bucket = `${String(store.settings['aws-endpoint-url'])}/snapshots`
    const listing = await (await fetch(`${bucket}?list-type=2`)).text()
    for (const [, key] of listing.matchAll(/<Key>([^<]*\.sst)</g))
      await fetch(`${bucket}/${key}`, { method: 'PUT', body: 'cut short' })
    const node = cluster.node('n3')
    await node.kill()
    await rm(join(node.dataDir, 'db'), { recursive: true })
    await node.start()
    await untilShown(cluster, ['check', '--settle', '0'], /^1 .* HIGH Partitions? .* failing to start on n3/)
    // Restate only takes a new snapshot of a partition that has changed.
    await using service = await serveCounter()
    await registerService(cluster.node('n1'), service)
    await solve(cluster, {
      args: [],
      counters: 'before-fault',
      faults: [
        {
          fault: 'A node has lost its partition store, and the snapshots are damaged',
          finds: ['consistency/replicas-run replica-crashing'],
          repeat: true,
        },
      ],
    })
  })

  it('that exits with a damaged metadata database is healed by the steps of its page', async () => {
    await using cluster = await startCluster({ driver: 'processes' })
    await cluster.provision({ partitions: 2 })
    await cluster.waitUntilServing()
    const [node, id = ''] = [cluster.node('n3'), (await cluster.nodeIds()).get('n3')]
    const database = join(node.dataDir, 'replicated-metadata-server')
    await node.kill()
    await writeFile(join(database, 'CURRENT'), 'damaged')
    await expect(node.start()).rejects.toThrow()
    await untilShown(
      cluster,
      ['can-i', 'remove', 'n3'],
      /^5 .* bring n3 \(N\d\) back.* explain health\/node-alive .* restart the workers/,
    )
    const page = (await preflight(['explain', 'health/node-alive'])).stdout.replaceAll(/\s+/g, ' ')
    const [remove = '', add = ''] = page.match(/restatectl metadata-server \S+-node/g) ?? []
    const run = (command: string) =>
      followAdvice({ actions: [{ text: '', command: `${command} ${id} -s ${cluster.addresses[0]}` }] })
    await run(remove)
    await rename(database, `${node.dataDir}.damaged`)
    await node.start()
    await run(add)
    await untilShown(cluster, ['can-i', 'stop', 'n1'], /^0 /)
  })
})
