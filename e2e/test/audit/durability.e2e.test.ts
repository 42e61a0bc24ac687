// @module-tag depth
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { type ObjectStore, startObjectStore } from '@restate-preflight/local-cluster/harness'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { operatorOf } from '../../src/operator.ts'
import { check, preflight, problems, type Report } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

const checks = ['health/snapshots-taken', 'health/trimmed-logs-have-snapshots']

/** The steps build on each other. */
describe('the partition snapshots of a cluster', () => {
  stopAfterFailure()
  let folder = ''
  let store: ObjectStore
  let cluster: LocalCluster
  const { ctl } = operatorOf(() => cluster)

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'preflight-durability-'))
    store = await startObjectStore()
    await writeFile(join(folder, 'restate.toml'), '')
    cluster = await startCluster({
      driver: 'processes',
      nodes: 3,
      env: { RESTATE_CONFIG: join(folder, 'restate.toml') },
    })
    await cluster.provision({ partitions: 2 })
    await cluster.waitUntilServing({ settled: false })
  })
  afterAll(async () => {
    await cluster.stop()
    await store[Symbol.asyncDispose]()
    await rm(folder, { recursive: true })
  })

  const audit = (): Promise<Report> => check(cluster.addresses[0] ?? '', { args: checks })
  const outcomes = (report: Report) =>
    report.checks.filter(({ id }) => checks.includes(id)).map(({ outcome }) => outcome)

  /** Changes the section `[worker.snapshots]` of all nodes, and restarts them one at a time. */
  const configure = async (settings: ObjectStore['settings']): Promise<void> => {
    const lines = Object.entries(settings).map(([name, value]) => `${name} = ${JSON.stringify(value)}`)
    await writeFile(join(folder, 'restate.toml'), ['[worker.snapshots]', ...lines, ''].join('\n'))
    for (const node of cluster.nodes) {
      await node.stopGracefully()
      await node.start()
      // Restate's shutdown can hang for a minute while the metadata store has no leader.
      await cluster.waitUntilServing({ settled: false })
    }
  }

  it('are not needed as long as the logs are complete', async () => {
    const report = await audit()
    expect(problems(report)).toEqual([])
    expect(report.findings).toMatchObject([{ message: 'no-destination', severity: 'info' }])
  })

  it('are missed when a log was trimmed, and if they are never taken, until the advice is followed', async () => {
    // Otherwise, the controller moves partition 0 while a node restarts.
    await ctl('partitions', 'placement', 'freeze', '0', '--reason', 'test')
    await solve(cluster, {
      args: checks,
      inSequence: true,
      counters: 'before-fault',
      faults: [
        {
          fault: 'Snapshots have no destination',
          finds: ['health/snapshots-taken no-destination'],
          byHand: { before: () => configure({ ...store.settings, 'snapshot-interval': '1h' }) },
        },
        {
          fault: 'A log was trimmed, and there is no snapshot',
          finds: ['health/trimmed-logs-have-snapshots no-snapshot'],
          provoke: () => ctl('logs', 'trim', '0', '--trim-point', '1'),
          // The same settings.
          byHand: {},
        },
        {
          fault: 'Snapshots have a destination, but no interval',
          finds: ['health/snapshots-taken not-scheduled'],
          provoke: () => configure(store.settings),
          // The same settings.
          byHand: {},
        },
      ],
    })
    await vi.waitFor(async () => expect(outcomes(await audit())).toEqual(['pass', 'pass']), eventually)
  })

  it('are needed to remove old log segments', async () => {
    const config = join(folder, 'preflight.json')
    const options = { maxSegments: 2 }
    await writeFile(config, JSON.stringify({ checks: { 'health/old-segments-removed': { options } } }))
    await solve(cluster, {
      args: ['health/old-segments-removed', '--config', config],
      counters: 'before-fault',
      faults: [
        {
          fault: 'A log has many segments',
          finds: ['health/old-segments-removed many'],
          repeat: true,
          provoke: async () => {
            for (let segment = 0; segment < 3; segment++) await ctl('logs', 'reconfigure', '--log-id', '0')
          },
        },
      ],
    })
  })

  it('let a new replica start. Until then, deployments are safe, but maintenance is not', async () => {
    const replicas = await replicasOf(cluster)
    const newcomer = [...(await cluster.nodeIds()).values()].find((id) => !replicas.has(id)) ?? ''
    const [other = ''] = replicas.keys()
    // Without this, a node that had a replica earlier does not need the snapshot.
    await ctl('snapshots', 'create', '0', '--trim-log')
    // Since their restart, the nodes only know the snapshots that they have taken themselves.
    await ctl('snapshots', 'create', '1')
    await vi.waitFor(async () => expect(outcomes(await audit())).toEqual(['pass', 'pass']), eventually)
    // The new replica needs the snapshot, so it moves for as long as the store does not answer.
    store.hang()
    await ctl('partitions', 'placement', 'set', '0', '--replicas', `${newcomer},${other}`)
    const gate = (profile: string) =>
      preflight(['gate', profile, '--settle', '0', '-s', cluster.addresses[0] ?? '', '--', 'true'])
    const deployment = await gate('pre-deploy')
    expect(deployment.exitCode, deployment.stderr).toBe(0)
    const maintenance = await gate('maintenance')
    expect([maintenance.exitCode, maintenance.stderr]).toEqual([
      1,
      expect.stringContaining(': partition 0 is not up to date on '),
    ])

    store.resume()
    await vi.waitFor(async () => expect((await replicasOf(cluster)).get(newcomer)).toBe('active'), eventually)
  })
})

/** The nodes with a replica of partition 0, and its state. */
const replicasOf = async (cluster: LocalCluster): Promise<ReadonlyMap<string, string>> => {
  const rows = await cluster.sql(
    'select plain_node_id, replay_status from partition_state where partition_id = 0',
  )
  return new Map(rows.map((row) => [String(row['plain_node_id']), String(row['replay_status'])]))
}
