// @module-tag advice
import { startCluster } from '@restate-preflight/local-cluster'
import { snapshotSettings, startObjectStore } from '@restate-preflight/local-cluster/harness'
import { expect, it } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { solve } from '../../src/solve.ts'

it('the advice for single nodes solves it', async () => {
  await using store = await startObjectStore()
  await using cluster = await startCluster({
    driver: 'processes',
    nodes: [{}, { deferred: true }, { deferred: true }],
    env: snapshotSettings(store),
  })
  await cluster.provision({ logReplication: 2, partitionReplication: 2 })
  const others = [cluster.node('n2'), cluster.node('n3')]
  await solve(cluster, {
    faults: [
      {
        fault: 'A cluster with two copies of everything has a single node',
        finds: [
          'health/survives-node-loss single-node',
          'consistency/partition-has-epoch epoch-missing',
          'consistency/partition-has-log log-missing',
          'health/partition-led no-leader',
        ],
        byHand: { after: () => Promise.all(others.map((node) => node.start())) },
      },
    ],
  })
  await cluster.waitUntilServing({ settled: false })
  const listLogs = async () => (await cluster.restatectl(['logs', 'list'])).stdout
  await solve(cluster, {
    counters: 'before-fault',
    faults: [
      {
        fault: 'New logs use the log provider for a single node',
        finds: ['provisioning/log-provider-replicated not-replicated'],
        provoke: async () => {
          const change = '[{"op":"replace","path":"/config/default_provider","value":"local"}]'
          await cluster.patchMetadata('bifrost_config', change)
          // The nodes notice the change when they write the next one.
          await cluster.restatectl(['logs', 'reconfigure', '--log-id', '0', '--yes'])
          await expect.poll(listLogs, eventually).toMatch(/\d +local/i)
        },
        beforeCommand: async (command) => {
          if (command.includes('--trim-log'))
            await expect.poll(listLogs, eventually).not.toMatch(/\d +local/i)
        },
      },
    ],
  })
})
