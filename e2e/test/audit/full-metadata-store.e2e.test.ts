// @module-tag advice
import { setTimeout as delay } from 'node:timers/promises'
import { type LocalCluster, startCluster } from '@restate-preflight/local-cluster'
import { registerService, serveCounter } from '@restate-preflight/local-cluster/harness'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { etcd, type EtcdServer, startEtcd } from '../../src/etcd.ts'
import { eventually } from '../../src/eventually.ts'
import { check, preflight, problems } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

const refused = 'health/metadata-writes-accepted writes-refused'
const unhealthy = 'health/metadata-writes-accepted store-unhealthy'

// Skipped only if the program is not installed, which the output shows, and never with CI=true.
describe.skipIf(etcd.skip !== undefined)('a cluster whose etcd reaches its quota', () => {
  stopAfterFailure()
  let store: EtcdServer
  let cluster: LocalCluster
  beforeAll(async () => {
    store = await startEtcd()
    const env = { ...store.env, RESTATE_ROLES: '["worker","admin","log-server","http-ingress"]' }
    cluster = await startCluster({ driver: 'processes', nodes: 3, env })
    await cluster.provision()
    await cluster.waitUntilServing()
  })
  afterAll(async () => {
    await cluster.stop()
    await store[Symbol.asyncDispose]()
  })

  const all = () => cluster.addresses.join(',')
  const shown = async (...args: readonly string[]) => {
    const { exitCode, stdout, stderr } = await preflight([...args, '-s', all()])
    return `${exitCode} ${stdout} ${stderr}`.replaceAll(/\s+/g, ' ')
  }

  it('passes after the races of its start', async () => {
    const report = await check(all())
    expect(problems(report)).toEqual([])
    expect(report.checks).toContainEqual(
      expect.objectContaining({ id: 'health/metadata-writes-accepted', outcome: 'pass' }),
    )
  })

  it('says that etcd is healthy', async () => {
    // Leaders and logs can move at any time.
    await vi.waitFor(async () => {
      expect(await shown('can-i', 'restart', 'n2')).toMatch(/^0 ✓ Yes: .* etcd reports that it is healthy/)
    }, eventually)
  })

  it('allows no restart once the store is full, although the nodes have nothing to write', async () => {
    await store.fill()
    expect(await shown('check')).toMatch(/^1 .* reports at \/health that it is unhealthy/)
    expect(await shown('can-i', 'restart', 'n2')).toMatch(/^5 ✗ No: .* the metadata store refuses writes/)
    await solve(cluster, {
      args: [],
      faults: [
        {
          fault: 'The metadata is in etcd, which has reached its quota while the cluster is idle',
          finds: [unhealthy],
          byHand: { after: () => store.free() },
        },
      ],
    })
  })

  it('is an outage for all commands while the writes of the nodes fail, until the advice is followed', async () => {
    await store.fill()
    await cluster.node('n3').kill()
    await vi.waitFor(async () => {
      expect(await shown('check')).toMatch(
        /^1 ✗ \S+: the metadata store refuses writes .* CRITICAL The metadata store refuses writes/,
      )
    }, eventually)
    expect(await shown('status')).toContain('✗ metadata stored outside of the cluster · refuses writes')
    await solve(cluster, {
      // etcd is not asked then, so only the counters of the nodes show it.
      args: ['--single-address'],
      faults: [
        {
          fault: 'The metadata is in etcd, which has reached its quota',
          finds: [refused],
          byHand: { after: () => store.free() },
        },
      ],
    })
    await cluster.node('n3').start()
    expect(await shown('wait', '--for', 'serving', '--timeout', '2m')).toMatch(/^0 /)
  })

  it('allows no restart and is not serving if writes fail while all nodes run', async () => {
    await cluster.waitUntilServing()
    await store.fill()
    const registering = new AbortController()
    await using service = await serveCounter()
    // A pipeline that repeats its deployment.
    const pipeline = (async () => {
      while (!registering.signal.aborted) {
        await registerService(cluster.node('n1'), service).catch(() => undefined)
        await delay(500)
      }
    })()
    try {
      await vi.waitFor(async () => {
        expect(await shown('check')).toMatch(/^1 ✗ \S+: the metadata store refuses writes /)
      }, eventually)
      expect(await shown('can-i', 'restart', 'n2', '--downtime', '2m')).toMatch(
        /^5 ✗ No: .* the metadata store refuses writes/,
      )
      expect(await shown('wait', '--for', 'serving', '--timeout', '20s')).toMatch(
        /^4 .*the metadata store refuses writes/,
      )
    } finally {
      registering.abort()
      await store.free()
      await pipeline
    }
  })
})
