// @module-tag advice
import { randomBytes } from 'node:crypto'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import {
  type Counter,
  counterIn,
  type ObjectStore,
  snapshotSettings,
  startObjectStore,
} from '@restate-preflight/local-cluster/harness'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { operatorOf } from '../../src/operator.ts'
import { check, problems } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'

describe('nodes that wait for what they need', () => {
  let folder = ''
  let store: ObjectStore
  let cluster: LocalCluster
  let counter: Counter
  const load = new AbortController()
  const { ctl, outsiderOf } = operatorOf(() => cluster)

  /** Nodes apply it while they run. */
  const limitRequests = (memory: string): Promise<void> =>
    writeFile(join(folder, 'restate.toml'), `[worker]\ndata-service-memory-limit = "${memory}"\n`)

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'preflight-starved-'))
    store = await startObjectStore()
    await limitRequests('26 KB')
    cluster = await startCluster({
      driver: 'processes',
      nodes: 3,
      env: { ...snapshotSettings(store), RESTATE_CONFIG: join(folder, 'restate.toml') },
    })
    await cluster.provision({ partitions: 1, partitionReplication: 1 })
    await cluster.waitUntilServing({ settled: false })
    counter = await counterIn(cluster)
  })
  afterAll(async () => {
    load.abort()
    await counter[Symbol.asyncDispose]()
    await cluster.stop()
    await store[Symbol.asyncDispose]()
    await rm(folder, { recursive: true })
  })

  it('have room for more requests if the limit is increased as advised', async () => {
    await solve(cluster, {
      args: ['health/memory-pools-have-room'],
      faults: [
        {
          fault: 'The memory limit of a node is too low for its requests',
          finds: ['health/memory-pools-have-room full'],
          provoke: async () => {
            // Each of these requests fills the pool.
            const input = randomBytes(18_000).toString('base64')
            for (let caller = 0; caller < 24; caller++) void counter.callUntil(load.signal, input)
          },
          byHand: { before: () => limitRequests('256 MiB') },
        },
      ],
    })
    // Each node notices the new limit on its own.
    await delay(5_000)
    // The load goes on. Before, about every third check found a full pool.
    const args = ['health/memory-pools-have-room', '--settle', '0', '--confirm', 'off']
    for (let run = 0; run < 10; run++)
      expect(problems(await check(cluster.addresses.join(','), { args }))).toEqual([])
    load.abort()
  })

  it('start a new replica if they can read its snapshot', async () => {
    const config = join(folder, 'preflight.json')
    const options = { maxMinutes: 1 }
    await writeFile(config, JSON.stringify({ checks: { 'consistency/reconfiguration-ends': { options } } }))
    await solve(cluster, {
      args: ['consistency/reconfiguration-ends', '--config', config],
      faults: [
        {
          fault: 'A new replica cannot read the snapshots',
          finds: ['consistency/reconfiguration-ends reconfiguration-stuck'],
          provoke: async () => {
            const newcomer = await outsiderOf(0)
            await ctl('partitions', 'placement', 'freeze', '0', '--reason', 'test')
            await ctl('snapshots', 'create', '0', '--trim-log')
            store.pause()
            await ctl('partitions', 'placement', 'set', '0', '--replicas', newcomer)
          },
          byHand: { before: async () => store.resume() },
        },
      ],
    })
  })
})
