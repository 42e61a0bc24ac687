// @module-tag advice
import { lacksServer, startCluster } from '@restate-preflight/local-cluster'
import { it } from 'vitest'
import { solve } from '../../src/solve.ts'

it('the advice for a server that is too old for its partitions solves it', async ({ skip }) => {
  skip(lacksServer('1.6.2'))
  await using cluster = await startCluster({
    version: '1.7.12',
    nodes: [{}, {}, { version: '1.6.2', roles: ['worker', 'log-server'], deferred: true }],
    // A feature that 1.6 does not support. 1.8 uses it by default, but a 1.6 server cannot even read why it is blocked there.
    env: { RESTATE_EXPERIMENTAL_ENABLE_VQUEUES: 'true' },
  })
  await cluster.provision({ partitions: 2 })
  await cluster.waitUntilServing({ settled: false })
  const old = cluster.node('n3')
  await solve(cluster, {
    args: ['health/partitions-not-blocked'],
    faults: [
      {
        fault: 'A new node has an older version, which does not support a feature of its partitions',
        finds: ['health/partitions-not-blocked blocked'],
        provoke: async () => {
          await old.start()
          await cluster.configure({ partitionReplication: 3 })
        },
        byHand: {
          after: async () => {
            await old.stopGracefully()
            await old.start({ version: '1.7.12' })
          },
        },
      },
    ],
  })
})
