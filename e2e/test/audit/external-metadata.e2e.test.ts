import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { etcd, startEtcd } from '../../src/etcd.ts'
import { eventually } from '../../src/eventually.ts'
import { minio, startMinio } from '../../src/minio.ts'
import { check, preflight, problems, status } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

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
    await cluster.provision()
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
