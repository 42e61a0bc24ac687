// @module-tag depth
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import {
  failed,
  serveRestarts,
  startCluster,
  type LocalCluster,
  type NodeOptions,
} from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { followAdvice } from '../../src/advice.ts'
import { etcd, startEtcd } from '../../src/etcd.ts'
import { eventually } from '../../src/eventually.ts'
import { minio, startMinio } from '../../src/minio.ts'
import {
  apartFromPace,
  check,
  findingOf,
  preflight,
  problems,
  status,
  stepsText,
} from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'
import { startWitness } from '../../src/witness.ts'
import { patientGossip } from '../gate/healthy-setups.ts'
import { type Answer, loseNodes } from '../maintenance/removal.ts'

/** The steps build on each other. */
const stepsWith = (kind: string, startStore: typeof startEtcd | typeof startMinio) => () => {
  stopAfterFailure()
  let store: Awaited<ReturnType<typeof startStore>>
  let cluster: LocalCluster
  beforeAll(async () => {
    store = await startStore()
    // Restate refuses to run its own metadata servers at the same time.
    const env = { ...store.env, RESTATE_ROLES: '["worker","admin","log-server","http-ingress"]' }
    cluster = await startCluster({ driver: 'processes', nodes: 3, env })
  })
  afterAll(async () => {
    await cluster.stop()
    await store[Symbol.asyncDispose]()
  })

  const all = () => cluster.addresses.join(',')
  const shown = async (...args: readonly string[]): Promise<string> =>
    (await preflight([...args, '-s', all()])).stdout.replaceAll(/\s+/g, ' ')

  it('is reported as unprovisioned, with the command that provisions it', async () => {
    const { lifecycle } = await vi.waitFor(async () => {
      const { cluster: seen } = await status(all())
      expect(seen.lifecycle.state).toBe('unprovisioned')
      return seen
    }, eventually)
    expect(lifecycle.nextSteps.map(({ command }) => command)).toContainEqual(
      expect.stringMatching(/^restatectl provision /),
    )
    expect(problems(await check(all()))).toEqual(['provisioning/cluster-provisioned not-provisioned cluster'])
  })

  it('passes all checks once it serves', async () => {
    await cluster.provision({ partitions: 4 })
    await cluster.waitUntilServing({ settled: false })
    const report = await check(all())
    expect(problems(report)).toEqual([])
    expect(report.gate.exitCode).toBe(0)
  })

  it('shows where the metadata is', async () => {
    expect(await shown('status')).toContain('✓ metadata stored outside of the cluster')
    expect(await shown('can-i', 'stop', 'n2', '--wait', '2m')).toMatch(
      /^✓ Yes: .* The metadata is stored outside of the cluster/,
    )
  })

  it('names the store if it does not answer, until it does', async () => {
    store.pause()
    expect(await shown('can-i', 'stop', 'n2')).toMatch(
      /✗ No: n2 \(N\d\) cannot stop; the metadata store outside of the cluster does not answer\./,
    )
    const brief = ['--rpc-timeout', '4s']
    // On a busy machine, a node may not answer in time either.
    await vi.waitFor(async () => {
      expect(await shown('status', ...brief)).toContain(
        '✗ metadata stored outside of the cluster · no answer',
      )
    }, eventually)
    await solve(cluster, {
      args: ['health/metadata-path', '--rpc-timeout', '3s'],
      faults: [
        {
          fault: `The metadata is in ${kind}, which does not answer`,
          finds: ['health/metadata-path external-store-silent'],
          byHand: { after: async () => store.resume() },
        },
      ],
    })
  })

  const epochs = [0, 1, 2, 3].map((id) => `pp_epoch_${id}`)
  const deleteKeys = async (...keys: readonly string[]): Promise<void> => {
    for (const key of keys) {
      if ('bucket' in store) await rm(join(store.bucket, 'metadata', key), { recursive: true })
      else await cluster.deleteMetadata(key)
    }
  }
  const askToRestart = async (...args: readonly string[]): Promise<Answer> =>
    JSON.parse((await preflight(['can-i', 'restart', ...args, '-s', all(), '-o', 'json'])).stdout) as Answer
  /** Writes are withheld while a node has just started. */
  const repair = async (meanwhile?: () => Promise<unknown>): Promise<string> => {
    const actions = await vi.waitFor(async () => {
      const { nextSteps } = await askToRestart('n1')
      expect(stepsText(nextSteps)).toContain('restatectl metadata')
      return nextSteps
    }, eventually)
    await Promise.all([followAdvice({ actions }), meanwhile?.()])
    return stepsText(actions)
  }

  it('restarts no node without the leader epochs, and all nodes after their repair', async () => {
    await using witness = await startWitness(cluster)
    // Epochs and replica sets get higher versions than Restate would give to new keys.
    await loseNodes(cluster, 'n3')
    await witness.expectCalls()
    await cluster.node('n3').start({ keepsEnv: true })
    await cluster.waitUntilServing()
    await deleteKeys(...epochs)
    expect(await askToRestart('n1')).toMatchObject({
      consequences: ['check:consistency/partition-has-epoch'],
    })
    expect(await shown('status')).not.toMatch(/bootstrapping|never placed/)

    // Restate can elect a leader as soon as the key is back, and then writes it too.
    const write = () => cluster.restatectl(['metadata', 'patch', '--key', 'pp_epoch_0', '--patch', '[]'])
    await repair(() =>
      expect.poll(async () => failed(await write()), { ...eventually, interval: 50 }).toBe(false),
    )
    await using restarts = await serveRestarts(cluster)
    const rolled = await preflight(['plan', 'rolling-restart', '-s', all(), '--run', restarts.command])
    expect(rolled.exitCode, rolled.stdout).toBe(0)
    await witness.expectCalls()
    expect(cluster.nodes.map(({ running }) => running)).toEqual([true, true, true])
  })

  it('brings back all keys of an emptied store', async () => {
    await using witness = await startWitness(cluster)
    await cluster.waitUntilServing()
    await deleteKeys(...epochs, 'schema_registry', 'partition_table', 'bifrost_config', 'nodes_config')
    const screen = await shown('status')
    expect(screen).toContain('The metadata store has lost its data')
    expect(screen).not.toMatch(/no answer|does not answer/)

    expect(await repair()).toContain('This does not bring back pp_epoch_0')
    expect(await repair()).toContain('--key pp_epoch_3')
    expect(await askToRestart('n1', '--wait', '2m')).toMatchObject({ answer: 'yes' })
    await witness.expectCallsAcrossRestart()
  })
}

// Skipped only if the program is not installed, which the output shows, and never with CI=true.
describe.skipIf(etcd.skip !== undefined)(
  'a cluster that stores its metadata in etcd',
  stepsWith('etcd', startEtcd),
)
// The same applies here.
describe.skipIf(minio.skip !== undefined)(
  'a cluster that stores its metadata in an object store',
  stepsWith('an object store', startMinio),
)

// Skipped only if MinIO is not installed, and never with CI=true.
it.skipIf(minio.skip !== undefined)(
  "Restate's layout for Fargate gets an A, and an admin has no copies to lose",
  async () => {
    await using store = await startMinio()
    const admin = {
      RESTATE_AUTO_PROVISION: 'true',
      RESTATE_DEFAULT_NUM_PARTITIONS: '2',
      RESTATE_DEFAULT_REPLICATION: '{zone: 2}',
    }
    const worker = {
      RESTATE_WORKER__SNAPSHOTS__SNAPSHOT_INTERVAL_NUM_RECORDS: '1000000',
    }
    const inZones = (node: NodeOptions, zones: readonly string[]): readonly NodeOptions[] =>
      zones.map((zone) => ({ ...node, env: { ...node.env, RESTATE_LOCATION: `east.${zone}` } }))
    await using cluster = await startCluster({
      driver: 'processes',
      nodes: [
        ...inZones({ roles: ['admin', 'http-ingress'], env: admin }, ['a', 'b']),
        ...inZones({ roles: ['log-server', 'worker'], env: worker }, ['a', 'b', 'c']),
      ],
      env: { ...store.env, ...store.snapshots, ...patientGossip },
    })
    const { address } = cluster.node('n1')
    await cluster.waitUntilServing()
    const healthy = await check(address, { args: apartFromPace })
    expect([healthy.grade.letter, problems(healthy)]).toEqual(['A', []])

    await cluster.node('n2').kill()
    expect(
      findingOf(await check(address, { args: ['health/node-alive'] }), 'health/node-alive'),
    ).toMatchObject({
      impact: expect.stringMatching(/^The cluster lacks the Admin API and ingress on n2 /),
    })
  },
)
