import { writeFile } from 'node:fs/promises'
import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, it } from 'vitest'
import { operatorOf } from '../../src/operator.ts'
import { fixture } from '../../src/preflight.ts'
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

  it('does not reach a new node if placement is frozen, until the advice is followed', async () => {
    await ctl('partitions', 'placement', 'freeze', `0-${partitions - 1}`, '--reason', 'test')
    await solve(cluster, {
      args: ['health/nodes-have-work', '--config', fixture('placement.config.json')],
      faults: [
        {
          fault: 'A node joins while the placement of partitions is frozen',
          finds: ['health/nodes-have-work few-partitions'],
          provoke: () => cluster.node('n4').start(),
        },
        { fault: 'A node joins after all logs were created', finds: ['health/nodes-have-work few-logs'] },
      ],
    })
  })

  it('is spread again after most leaders were on one node', async () => {
    await solve(cluster, {
      args: ['health/leaders-spread'],
      faults: [
        {
          fault: 'One node leads all partitions',
          finds: ['health/leaders-spread many-leaders'],
          repeat: true,
          provoke: async () => {
            for (let id = 0; id < partitions; id++)
              await ctl(
                'partitions',
                'placement',
                'set',
                String(id),
                '--replicas',
                'N2,N1',
                '--freeze',
                'test',
              )
          },
        },
      ],
    })
  })

  it('stops if a log is sealed while only one log server is writable, until the advice is followed', async () => {
    const readOnly = 'N1,N2,N3'
    await solve(cluster, {
      args: ['consistency/logs-open'],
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
