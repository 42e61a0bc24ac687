// @module-tag advice
import { cp, rm, writeFile } from 'node:fs/promises'
import { type LocalCluster, startCluster } from '@restate-preflight/local-cluster'
import { counterIn } from '@restate-preflight/local-cluster/harness'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { etcd, startEtcd } from '../../src/etcd.ts'
import { eventually } from '../../src/eventually.ts'
import { minio, type MinioServer, startMinio } from '../../src/minio.ts'
import { operatorOf } from '../../src/operator.ts'
import {
  check,
  findingOf,
  fixture,
  preflight,
  problems,
  type Report,
  stepsText,
} from '../../src/preflight.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

const atOnce = ['--settle', '0', '--confirm', 'off']
const look = (cluster: LocalCluster): Promise<Report> => check(cluster.node('n1').address, { args: atOnce })
const screen = async (cluster: LocalCluster, ...args: readonly string[]): Promise<string> =>
  (await preflight([...args, '-s', cluster.node('n1').address])).stdout.replaceAll(/\s+/g, ' ')

/** Follows Restate's guides. The steps build on each other. */
describe.skipIf(minio.skip)('a single node that is restored, grows and shrinks', () => {
  stopAfterFailure()
  let store: MinioServer
  let cluster: LocalCluster
  let counter: Awaited<ReturnType<typeof counterIn>>
  const { ctl, idOf, restart } = operatorOf(() => cluster)

  beforeAll(async () => {
    store = await startMinio()
    const nodes = [{ metadataAddresses: [] }, { deferred: true }, { deferred: true }]
    cluster = await startCluster({ driver: 'processes', nodes, env: store.snapshots })
    await cluster.provision({ partitions: 1, logReplication: 1, partitionReplication: 1 })
    await cluster.waitUntilServing({ settled: false })
    counter = await counterIn(cluster)
  })
  afterAll(async () => {
    await cluster.stop()
    await counter[Symbol.asyncDispose]()
    await store[Symbol.asyncDispose]()
  })

  /** Callers get answers, so a report must show no outage, and must not suspect the nodes or their settings. */
  const expectWorking = async (): Promise<void> => {
    await counter.callAll(cluster.node('n1'), 120_000)
    const report = await vi.waitFor(async () => {
      const seen = await look(cluster)
      expect(seen.cluster.outages).toEqual([])
      expect(problems(seen).join('\n')).not.toMatch(/node-alive|replicas-run/)
      return seen
    }, eventually)
    expect(problems(report).join('\n')).not.toMatch(/settings-agree|log-storage-intact/)
    expect(JSON.stringify(report)).not.toMatch(/not answer/)
  }

  it('works after its whole data directory is restored', async () => {
    await counter.callAll(cluster.node('n1'), 120_000)
    await ctl('snapshots', 'create', '--trim-log')
    const node = cluster.node('n1')
    const [data, backup] = [node.dataDir, fixture('backup-of-n1')]
    await node.stopGracefully()
    await cp(data, backup, { recursive: true, filter: (path) => !path.endsWith('.sock') })
    await rm(data, { recursive: true })
    await cp(backup, data, { recursive: true })
    await node.start()
    await expectWorking()
  })

  it('gets further nodes that list the metadata servers', async () => {
    await cluster.node('n2').start()
    await cluster.node('n3').start({ env: { RESTATE_WORKER__SNAPSHOTS__AWS_SECRET_ACCESS_KEY: 'expired' } })
    await cluster.waitUntilServing({ settled: false })
    expect(problems(await look(cluster)).join('\n')).not.toContain('settings-agree')
    expect(await screen(cluster, 'check', '-v', ...atOnce)).not.toContain('not answer')
  })

  it('names the access to the bucket if a new node is denied', async () => {
    await ctl('config', 'set', '--log-replication', '2', '--partition-replication', '3')
    await vi.waitFor(async () => {
      const { details, actions } = findingOf(await look(cluster), 'consistency/replicas-run')
      expect(details).toMatch(/n3 \(N\d\) has counted \d+ failed snapshot downloads/)
      expect(actions[0]?.text).toMatch(/^Check that n3 \(N\d\) may read the snapshot bucket/)
    }, eventually)
    const args = ['consistency/replicas-run', '--settle', '0', '--confirm', 'all']
    const confirmed = findingOf(await check(cluster.node('n1').address, { args }), 'consistency/replicas-run')
    expect(confirmed.details).toMatch(/downloads since it started, \d+ of them during this check/)
    await restart('n3')
    await expectWorking()
  })

  it('keeps working while a node is emptied', async () => {
    const id = await idOf('n3')
    await ctl('config', 'set', '--replication', '2')
    await ctl('nodes', 'set-storage-state', '--nodes', id, '--storage-state', 'read-only')
    await ctl('nodes', 'set-worker-state', '--nodes', id, '--worker-state', 'draining')
    await ctl('metadata-server', 'remove-node', id)
    await ctl('logs', 'reconfigure', '--log-id', '0')
    await expectWorking()
    await vi.waitFor(async () => {
      await counter.callAll(cluster.node('n1'), 60_000)
      await ctl('snapshots', 'create', '--trim-log')
      expect(await ctl('logs', 'describe', '0', '--all')).not.toMatch(new RegExp(String.raw`\[.*${id}.*\]`))
      expect(await ctl('partitions', 'placement', 'show')).not.toContain(id)
    }, eventually)
  })

  it('misses no copy after the emptied node is stopped', async () => {
    const id = await idOf('n3')
    await cluster.node('n3').stopGracefully()
    const { details, impact, actions } = await vi.waitFor(
      async () => findingOf(await look(cluster), 'health/node-alive'),
      eventually,
    )
    expect(details).toContain('Nothing is left on n3')
    expect(impact).toMatch(/^No copy/)
    expect(stepsText(actions)).toContain(`can-i remove ${id}`)
    await ctl('nodes', 'remove', '--nodes', id)
    await expectWorking()
  })
})

it('warns against restoring one node of a cluster from a backup', async () => {
  const { stdout } = await preflight(['explain', 'health/node-alive'])
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain('lacks the log records that it has acknowledged')
})

// Needs etcd.
describe.skipIf(etcd.skip)('metadata that was migrated to etcd', () => {
  it('has no Raft quorum while a former member is still down', async () => {
    await using store = await startEtcd()
    await using cluster = await startCluster({ driver: 'processes', nodes: 3 })
    const { ctl, restart } = operatorOf(() => cluster)
    await cluster.provision({ partitions: 1 })
    await cluster.waitUntilServing({ settled: false })
    expect(await screen(cluster, 'status')).not.toContain('outside of the cluster')
    // This is what --metadata-migration-mode does.
    for (const { name } of cluster.nodes)
      await restart(name, { env: { RESTATE_ROLES: '["admin","metadata-server"]' } })
    await expect
      .poll(() => screen(cluster, 'check'), eventually)
      .toMatch(/without\s+the\s+.*worker[^]*--metadata-migration-mode/)
    await writeFile(
      fixture('etcd.toml'),
      `[metadata-client]\ntype = "etcd"\naddresses = ["${store.address}"]`,
    )
    await ctl('metadata', 'migrate', '--toml', fixture('etcd.toml'))
    for (const node of cluster.nodes) await node.kill()
    const env = { ...store.env, RESTATE_ROLES: '["worker","admin","log-server","http-ingress"]' }
    for (const names of [['n1', 'n2'], ['n3']]) {
      for (const name of names) await cluster.node(name).start({ env })
      await cluster.waitUntilServing({ settled: false })
      for (const args of [['check'], ['status'], ['can-i', 'stop', 'n2']])
        expect(await screen(cluster, ...args)).not.toMatch(/Raft|store has no quorum|stop the metadata store/)
      expect(await screen(cluster, 'status')).toContain('stored outside of the cluster')
      expect(await screen(cluster, 'status', '--metadata')).toMatch(/n1 \S+ +client/)
      expect((await screen(cluster, 'check')).includes('`metadata-client`')).toBe(!names.includes('n3'))
    }
  })
})
