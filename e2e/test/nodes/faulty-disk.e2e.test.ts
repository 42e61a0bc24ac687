import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { mountDisk, startCluster, type Disk, type LocalCluster } from '@restate-preflight/local-cluster'
import { type Counter, counterIn } from '@restate-preflight/local-cluster/harness'
import { afterAll, beforeAll, describe, it } from 'vitest'
import { solve } from '../../src/solve.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

const mounted = mountDisk()
const reason = 'path' in mounted ? undefined : mounted.unavailable

// Only root can mount a disk. The title shows why the tests are skipped.
describe.skipIf(reason !== undefined)(
  `the advice for a faulty disk${reason === undefined ? '' : ` (skipped: ${reason})`}`,
  () => {
    stopAfterFailure()
    const disk = mounted as Disk
    let cluster: LocalCluster
    let counter: Counter
    let load = new AbortController()

    beforeAll(async () => {
      const env = { RESTATE_BASE_DIR: join(disk.path, 'n3') }
      cluster = await startCluster({ driver: 'processes', nodes: [{}, {}, { env }] })
      await cluster.provision()
      await cluster.waitUntilServing({ settled: false })
      counter = await counterIn(cluster)
    })
    afterAll(async () => {
      load.abort()
      await counter[Symbol.asyncDispose]()
      await cluster.stop()
      disk[Symbol.dispose]()
    })

    /** Random, so that it cannot be compressed. */
    const write = (): void => {
      load = new AbortController()
      for (let caller = 0; caller < 4; caller++)
        void counter.callUntil(load.signal, randomBytes(300_000).toString('base64'))
    }
    const restart = async (env: Readonly<Record<string, string>> = {}): Promise<void> => {
      load.abort()
      await cluster.node('n3').kill()
      await cluster.node('n3').start({ env })
    }

    it('leads to the node whose disk is full', () =>
      solve(cluster, {
        faults: [
          {
            fault: 'The disk of a node is full',
            finds: ['health/roles-ready writes-disabled', 'health/storage-not-stalled background-errors'],
            provoke: async () => {
              disk.fill()
              write()
            },
            byHand: {
              before: async () => {
                disk.free()
                await restart()
              },
            },
          },
        ],
      }))

    it('leads to the node whose disk is slow', () =>
      solve(cluster, {
        faults: [
          {
            // A limit of the server has the same effect as a slow disk.
            fault: 'The disk of a node is too slow for the load',
            finds: ['health/storage-not-stalled writes-stopped'],
            provoke: async () => {
              await restart({ RESTATE_ROCKSDB_MAX_WRITE_RATE_PER_SECOND: '100KB' })
              write()
            },
            byHand: { before: () => restart() },
          },
        ],
      }))
  },
)
