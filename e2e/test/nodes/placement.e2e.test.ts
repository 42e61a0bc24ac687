// @module-tag depth
import { writeFile } from 'node:fs/promises'
import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { operatorOf } from '../../src/operator.ts'
import { check, fixture } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

const partitions = 16

/** The steps build on each other. */
describe('the work of a cluster', () => {
  stopAfterFailure()
  let cluster: LocalCluster

  beforeAll(async () => {
    await writeFile(
      fixture('placement.config.json'),
      JSON.stringify({ checks: { 'health/nodes-have-work': { options: { minMinutes: 0 } } } }),
    )
    cluster = await startCluster({
      nodes: [{}, {}, {}, { roles: ['worker', 'log-server'], deferred: true }],
    })
    await cluster.provision({ partitions })
    await cluster.waitUntilServing({ settled: false })
  })
  afterAll(() => cluster.stop())

  const { ctl } = operatorOf(() => cluster)

  const args = [
    'health/nodes-have-work',
    'health/leaders-spread',
    '--config',
    fixture('placement.config.json'),
  ]
  const listMessages = async () => {
    const { findings } = await check(cluster.node('n1').address, {
      args: [...args, '--settle', '0', '--confirm', 'off'],
    })
    return findings.map(({ message }) => message)
  }

  it('does not reach a new node while placement is frozen', async () => {
    const all = `0-${partitions - 1}`
    await ctl('partitions', 'placement', 'freeze', all, '--reason', 'test')
    await cluster.node('n4').start()
    await expect.poll(listMessages, eventually).toContain('few-logs')
    await solve(cluster, {
      args,
      faults: [
        {
          fault: 'A node joins while the placement of partitions is frozen',
          finds: ['health/nodes-have-work few-partitions'],
          byHand: { after: () => ctl('partitions', 'placement', 'unfreeze', all) },
        },
      ],
    })
  })

  it('is reported if most leaders are on one node', async () => {
    for (let id = 0; id < partitions; id++)
      await ctl('partitions', 'placement', 'set', String(id), '--replicas', 'N2,N1', '--freeze', 'test')
    await expect.poll(listMessages, eventually).toContain('many-leaders')
  })

  it('stops if a log is sealed while only one log server is writable, until the advice is followed', async () => {
    const readOnly = 'N1,N2,N3'
    await solve(cluster, {
      args: ['consistency/logs-open'],
      counters: 'before-fault',
      faults: [
        {
          fault: 'A log is sealed while only one log server is writable',
          finds: ['consistency/logs-open cannot-reopen'],
          provoke: async () => {
            await ctl(
              'nodes',
              'set-storage-state',
              '--nodes',
              readOnly,
              '--storage-state',
              'read-only',
              '--force',
            )
            await ctl('logs', 'seal', '0')
          },
          choices: { NODE: readOnly },
        },
      ],
    })
  })
})
