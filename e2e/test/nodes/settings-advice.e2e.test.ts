import { startCluster } from '@restate-preflight/local-cluster'
import { it } from 'vitest'
import { operatorOf } from '../../src/operator.ts'
import { solve } from '../../src/solve.ts'

/** Has no effect until the node loses its data. */
const eager = { RESTATE_AUTO_PROVISION: 'true' }

it('the advice about the replication and the settings of nodes solves its findings', async () => {
  await using cluster = await startCluster({ driver: 'processes', env: { RESTATE_DEFAULT_REPLICATION: '2' } })
  await cluster.provision({ partitions: 4 })
  await cluster.waitUntilServing()
  const { ctl, restart } = operatorOf(() => cluster)
  await solve(cluster, {
    counters: 'before-fault',
    faults: [
      {
        fault: 'Only one copy of logs and partitions is configured',
        finds: ['health/survives-node-loss partitions'],
        provoke: () => ctl('config', 'set', '--replication', '1'),
        // A leader that has just restarted may leave a segment with one copy, for which the finding has another step.
        repeat: true,
      },
      {
        fault: 'The replication was changed in the settings of a provisioned cluster',
        finds: ['provisioning/replication-applied ignored'],
        provoke: () =>
          restart('n3', {
            env: { ...eager, RESTATE_DEFAULT_REPLICATION: '2', RESTATE_GOSSIP_FAILURE_THRESHOLD: '12' },
          }),
        // It refers to the previous finding.
        byHand: {},
      },
      {
        fault: 'A node has another setting than the others',
        finds: ['consistency/settings-agree differs'],
        // The same node.
        byHand: { after: () => restart('n3') },
      },
      {
        fault: 'The databases of a node may use more memory than its process',
        finds: ['health/database-memory-fits too-large'],
        provoke: () => restart('n2', { env: { ...eager, RESTATE_PROCESS_TOTAL_MEMORY_SIZE: '128MB' } }),
        byHand: { after: () => restart('n2') },
      },
      {
        fault: 'Two nodes may provision a cluster on their own',
        finds: ['provisioning/auto-provision-limited several'],
        // Both have been restarted for the other faults.
        byHand: {},
      },
    ],
  })
})

it('the advice gives logs the configured replication if Restate does not', async () => {
  await using cluster = await startCluster({
    driver: 'processes',
    env: { RESTATE_DEFAULT_REPLICATION: '2', RESTATE_BIFROST__DISABLE_AUTO_IMPROVEMENT: 'true' },
  })
  await cluster.provision({ partitions: 4 })
  await cluster.waitUntilServing()
  const { ctl } = operatorOf(() => cluster)
  await solve(cluster, {
    counters: 'before-fault',
    faults: [
      {
        fault: 'Two logs keep a segment with one copy, although two are configured',
        finds: ['health/survives-node-loss partitions'],
        provoke: () => ctl('logs', 'reconfigure', '--log-id', '1', '--log-id', '3', '--replication', '1'),
      },
    ],
  })
  await solve(cluster, {
    counters: 'before-fault',
    faults: [
      {
        fault: 'The logs keep their segments after the replication was raised',
        finds: ['consistency/replication-as-configured logs-differ'],
        provoke: () => ctl('config', 'set', '--log-replication', '3'),
      },
    ],
  })
})
