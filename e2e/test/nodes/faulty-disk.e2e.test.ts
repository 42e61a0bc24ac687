// @module-tag advice
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { mountDisk, startCluster } from '@restate-preflight/local-cluster'
import { counterIn } from '@restate-preflight/local-cluster/harness'
import { describe, it, onTestFinished } from 'vitest'
import { solve } from '../../src/solve.ts'

/** Three nodes, with these settings for n3, and callers that write much. */
const startStage = async (env: Readonly<Record<string, string>> = {}) => {
  const cluster = await startCluster({ driver: 'processes', nodes: [{}, {}, { env }] })
  onTestFinished(() => cluster.stop())
  await cluster.provision()
  await cluster.waitUntilServing({ settled: false })
  const counter = await counterIn(cluster)
  let load = new AbortController()
  onTestFinished(async () => {
    load.abort()
    await counter[Symbol.asyncDispose]()
  })

  /** Random, so that it cannot be compressed. */
  const write = (): void => {
    load = new AbortController()
    for (let caller = 0; caller < 4; caller++)
      void counter.callUntil(load.signal, randomBytes(300_000).toString('base64'))
  }
  const restart = async (changed: Readonly<Record<string, string>> = {}): Promise<void> => {
    load.abort()
    await cluster.node('n3').kill()
    await cluster.node('n3').start({ env: changed })
  }
  return { cluster, write, restart }
}

describe('the advice for a faulty disk', () => {
  it('leads to the node whose disk is full', async ({ skip }) => {
    const disk = mountDisk()
    if ('unavailable' in disk) return skip(disk.unavailable)
    onTestFinished(() => disk[Symbol.dispose]())
    const { cluster, write, restart } = await startStage({ RESTATE_BASE_DIR: join(disk.path, 'n3') })
    await solve(cluster, {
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
    })
  })

  // On an ordinary disk, because the callers would fill the small one.
  it('leads to the node whose disk is slow', async () => {
    const { cluster, write, restart } = await startStage()
    await solve(cluster, {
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
    })
  })
})
