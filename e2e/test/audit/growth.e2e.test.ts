// @module-tag advice
import { randomBytes } from 'node:crypto'
import { rename, writeFile } from 'node:fs/promises'
import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { type CounterService, registerService, serveCounter } from '@restate-preflight/local-cluster/harness'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { minio as program, startMinio, type MinioServer } from '../../src/minio.ts'
import { fixture } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

const limitBytes = 65_536
const checks = [
  'health/archived-records-trimmed',
  'health/metadata-log-trimmed',
  'health/metadata-store-small',
  'health/metadata-values-fit',
  'health/snapshots-recent',
  'health/snapshots-taken',
]

/** What grows in a cluster for weeks, with lower limits. The steps build on each other. */
describe.skipIf(program.skip)('a cluster that has grown', () => {
  stopAfterFailure()
  let minio: MinioServer
  let service: CounterService
  let cluster: LocalCluster

  beforeAll(async () => {
    minio = await startMinio()
    service = await serveCounter()
    cluster = await startCluster({
      driver: 'processes',
      nodes: 3,
      env: {
        ...minio.snapshots,
        RESTATE_WORKER__SNAPSHOTS__SNAPSHOT_INTERVAL_NUM_RECORDS: '10',
        RESTATE_METADATA_CLIENT__MESSAGE_SIZE_LIMIT: `${limitBytes}B`,
      },
    })
    await cluster.provision({ partitions: 1 })
    await cluster.waitUntilServing({ settled: false })
    const options = {
      'health/metadata-log-trimmed': { options: { maxEntries: 1_000 } },
      'health/metadata-store-small': { options: { maxBytes: 5_000_000 } },
    }
    await writeFile(fixture('growth.config.json'), JSON.stringify({ checks: options }))
    await registerService(cluster.node('n1'), service)
    vi.stubEnv('RESTATE_ADMIN_URL', cluster.nodes[0]?.adminUrl ?? '')
  })
  afterAll(async () => {
    vi.unstubAllEnvs()
    await cluster.stop()
    await service[Symbol.asyncDispose]()
    await minio[Symbol.asyncDispose]()
  })

  const args = [...checks, '--config', fixture('growth.config.json')]
  const restart = async (env: Readonly<Record<string, string>> = {}): Promise<void> => {
    for (const node of cluster.nodes) {
      await node.stopGracefully()
      await node.start({ env })
      await cluster.waitUntilServing({ settled: false })
    }
  }
  /** Writes different values of 20 kB this many times. */
  const changeMetadata = async (times: number): Promise<void> => {
    const change = () => cluster.putMetadata('growth', { version: 1, bytes: randomBytes(20_000) })
    const atOnce = 50
    for (let done = 0; done < times; done += atOnce)
      await Promise.all(Array.from({ length: atOnce }, () => vi.waitFor(change, eventually)))
  }
  /** Registers the service again and again until its deployments need much space. Returns the ID of an old one. */
  const deployOften = async (): Promise<string> => {
    const deploy = (path: string) => registerService(cluster.node('n1'), { uri: `${service.uri}/${path}` })
    // It needs the most space, so that it is enough to remove it.
    const oldest = await deploy('first'.repeat(50))
    for (let count = 100; ; count++) {
      const stored = await cluster.getMetadata('schema_registry')
      if ((stored?.bytes.length ?? 0) >= 0.8 * limitBytes) return oldest
      await deploy(`at-${count}`)
    }
  }
  const callService = async (): Promise<void> => {
    for (let key = 0; key < 60; key++)
      await fetch(`${cluster.nodes[0]?.ingressUrl}/Counter/${key}/add`, { method: 'POST' })
  }

  it('has space for new deployments and snapshots again if the advice is followed', async () => {
    const oldest = await deployOften()
    await solve(cluster, {
      args,
      counters: 'before-fault',
      faults: [
        {
          fault: 'The snapshot repository rejects the credentials of the nodes',
          finds: ['health/snapshots-taken repository-unreadable'],
          provoke: () =>
            restart({
              RESTATE_WORKER__SNAPSHOTS__AWS_SECRET_ACCESS_KEY: 'expired',
              RESTATE_METADATA_SERVER__LOG_TRIM_THRESHOLD: '1000000',
            }),
          byHand: {
            before: async () => {
              const { stdout, stderr } = await cluster.restatectl(['snapshots', 'create'])
              expect(`${stdout}${stderr}`).toContain('SignatureDoesNotMatch')
              await restart()
            },
          },
        },
        {
          fault: 'The Raft log of the metadata store is not trimmed',
          finds: ['health/metadata-log-trimmed long'],
          provoke: () => changeMetadata(1_100),
          // Both settings were corrected at the same time.
          byHand: {},
        },
        {
          fault: 'Old deployments were never removed',
          finds: ['health/metadata-values-fit large'],
          choices: { DEPLOYMENT: oldest },
        },
      ],
    })
  })

  // Snapshots are overdue only after five minutes.
  it('needs less disk space if the advice is followed', { timeout: 800_000 }, async () => {
    await solve(cluster, {
      args,
      counters: 'before-fault',
      faults: [
        {
          fault: 'The metadata store keeps many old values',
          finds: ['health/metadata-store-small large'],
          // The stores of the other nodes may only become that large later.
          repeat: true,
          provoke: () => changeMetadata(700),
          byHand: { before: () => restart({ RESTATE_METADATA_SERVER__LOG_TRIM_THRESHOLD: '100' }) },
        },
        {
          fault: 'The bucket of the snapshots was deleted',
          finds: ['health/snapshots-recent overdue'],
          provoke: async () => {
            await rename(minio.bucket, `${minio.bucket}-away`)
            await callService()
          },
          byHand: { before: () => rename(`${minio.bucket}-away`, minio.bucket) },
        },
      ],
    })
  })

  it('trims its logs again if the advice is followed', async () => {
    await solve(cluster, {
      args,
      counters: 'before-fault',
      faults: [
        {
          fault: 'The settings do not allow Restate to trim logs',
          finds: ['health/archived-records-trimmed untrimmed'],
          repeat: true,
          provoke: async () => {
            await restart({ RESTATE_WORKER__DURABILITY_MODE: 'none' })
            await callService()
          },
          // To correct the settings would end the finding before anything is trimmed.
        },
      ],
    })
  })
})
