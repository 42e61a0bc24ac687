// @module-tag advice
import { rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import {
  findKeyIn,
  type ObjectStore,
  snapshotSettings,
  startObjectStore,
} from '@restate-preflight/local-cluster/harness'
import { afterAll, beforeAll, describe, it } from 'vitest'
import { fillQueue } from './fill-queue.ts'
import { handEdits } from './hand-edits.ts'
import { operatorOf } from '../../src/operator.ts'
import { solve, type Round } from '../../src/solve.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

interface Step extends Round {
  readonly name: string
  /** Restores what the next step expects. */
  readonly after?: () => Promise<unknown>
}

/** One cluster, which is provisioned, broken in many ways, and repaired each time as the findings say. */
describe('the advice of a finding solves it', () => {
  stopAfterFailure()
  let cluster: LocalCluster
  let store: ObjectStore

  beforeAll(async () => {
    store = await startObjectStore()
    cluster = await startCluster({
      driver: 'processes',
      nodes: [
        ...['eu.a', 'eu.b', 'eu.c'].map((location, index) => ({
          env: { RESTATE_LOCATION: location },
          deferred: index === 2,
        })),
        { roles: ['worker', 'log-server'], deferred: true },
      ],
      env: { ...snapshotSettings(store), RESTATE_DEFAULT_REPLICATION: '2' },
    })
  })
  afterAll(async () => {
    await cluster.stop()
    await store[Symbol.asyncDispose]()
  })

  const node = (name: string) => cluster.node(name)
  const { idOf, ctl, replicasOf, outsiderOf, ledBy, restart } = operatorOf(() => cluster)
  const edits = handEdits(operatorOf(() => cluster))
  const volume = () => join(node('n3').dataDir, 'log-store')

  /** An audit, and a check that only runs if it is selected. */
  const withReplicas = ['audit', 'provisioning', 'health', 'consistency', 'consistency/replicas-settled']

  const steps: readonly Step[] = [
    {
      name: 'before all nodes run',
      ask: ['n1', 'n2', 'n3'],
      faults: [
        {
          fault: 'A node is down before the cluster is provisioned',
          finds: [
            'provisioning/cluster-provisioned not-provisioned-where-seen',
            'provisioning/addresses-answer no-answer',
          ],
          byHand: { after: () => node('n3').start() },
        },
      ],
    },
    {
      name: 'before provisioning',
      ask: ['n1', 'n2', 'n3'],
      counters: 'after-repair',
      faults: [
        {
          fault: 'The cluster was never provisioned',
          finds: ['provisioning/cluster-provisioned not-provisioned'],
        },
      ],
      after: () => cluster.waitUntilServing({ settled: false }),
    },
    {
      name: 'policies and a node that does not join',
      counters: 'before-fault',
      faults: [
        {
          fault: 'The leader election of a partition is frozen',
          finds: ['consistency/nothing-frozen election-frozen', 'health/survives-node-loss election-frozen'],
          provoke: () => ctl('partitions', 'leadership', 'freeze', '0', '--reason', 'test'),
        },
        {
          fault: 'The placement of a partition is frozen',
          finds: ['consistency/nothing-frozen placement-frozen'],
          provoke: () => ctl('partitions', 'placement', 'freeze', '1', '--reason', 'test'),
        },
        {
          fault: 'A leader is pinned to a node without a replica',
          finds: ['consistency/pins-can-hold pin-void'],
          provoke: async () => ctl('partitions', 'leadership', 'pin', '--node', await outsiderOf(2), '2'),
        },
        {
          fault: 'The replica set of a partition was emptied',
          finds: ['consistency/replica-set-complete no-replicas', 'health/partition-led no-leader'],
          provoke: () => ctl('partitions', 'placement', 'set', '4', '--replicas', '--freeze', 'test'),
        },
        {
          fault: 'The placement of a partition is frozen with a single replica',
          finds: ['consistency/replication-as-configured partitions-differ'],
          provoke: () => ctl('partitions', 'placement', 'set', '5', '--replicas', 'N1', '--freeze', 'test'),
        },
        {
          fault: 'A log is sealed',
          finds: ['consistency/logs-open not-reopened'],
          provoke: () => ctl('logs', 'seal', '3'),
          byHand: {
            after: () =>
              fetch(`${node('n1').ingressUrl}/Counter/${findKeyIn(3, 24, 'sealed')}/add/send`, {
                method: 'POST',
              }),
          },
        },
        edits.count,
        {
          fault: 'A new node has wrong metadata addresses',
          finds: ['provisioning/nodes-find-their-cluster orphan'],
          provoke: () =>
            node('n4').start({
              env: {
                RESTATE_ROLES: '["worker","log-server","metadata-server"]',
                RESTATE_METADATA_CLIENT__ADDRESSES: '["http://127.0.0.1:9"]',
              },
            }),
          byHand: {
            after: () => restart('n4', { version: '1.7.12' }),
          },
        },
        {
          fault: 'One of three metadata servers was removed',
          finds: ['health/survives-node-loss metadata'],
          provoke: async () => ctl('metadata-server', 'remove-node', await idOf('n2')),
        },
      ],
    },
    {
      name: 'a dead leader',
      args: withReplicas,
      counters: 'before-fault',
      faults: [
        {
          fault: 'A leader dies while the leader election is frozen',
          finds: ['health/partition-led election-frozen'],
          provoke: async () => {
            await cluster.waitUntilServing({ stableForMs: 10_000 }) // Leaders still move to the new n4.
            const partition = await ledBy('n1')
            await ctl('partitions', 'leadership', 'freeze', partition, '--reason', 'test')
            // Otherwise, other nodes get its replicas.
            await ctl('partitions', 'placement', 'freeze', partition, '--reason', 'test')
            await node('n1').kill()
          },
        },
        {
          fault: 'A node is down',
          finds: [
            'health/node-alive no-answer',
            'health/survives-node-loss metadata',
            'health/failure-detector-sees-peers too-few-alive',
            'consistency/replicas-run replica-missing',
            'consistency/replicas-settled behind',
          ],
          byHand: { after: () => node('n1').start() },
        },
      ],
      after: () => ctl('partitions', 'placement', 'unfreeze', '0-23'),
    },
    {
      name: 'different nodes',
      faults: [
        {
          fault: 'A node advertises an address at which nothing listens',
          finds: [
            'health/advertised-address-reachable no-answer',
            'health/node-alive zombie',
            'consistency/gossip-matches-polling heard-but-not-reached',
          ],
          provoke: () => restart('n3', { env: { RESTATE_ADVERTISED_ADDRESS: 'http://127.0.0.1:9' } }),
          byHand: { after: () => restart('n3') },
        },
        {
          fault: 'One node still has the previous version',
          finds: ['consistency/versions-agree mixed'],
          byHand: { after: () => restart('n4', { version: '1.8.1' }) },
        },
      ],
    },
    {
      name: 'a log server without a zone',
      counters: 'before-fault',
      faults: [
        {
          fault: 'Logs are replicated over zones, and a log server has none',
          finds: ['consistency/log-servers-located not-located'],
          provoke: () => ctl('config', 'set', '--log-replication', '{zone: 2}'),
        },
      ],
      after: async () => {
        await ctl('config', 'set', '--log-replication', '2')
        await ctl('nodes', 'set-storage-state', '--node', await idOf('n4'), '--storage-state', 'read-write')
      },
    },
    {
      name: 'a hung node',
      faults: [
        {
          fault: 'The range of a partition was inverted by hand',
          finds: ['consistency/key-space-covered-once inverted-range'],
          ...edits.rangeEnd('5'),
        },
        {
          fault: 'A node hangs',
          finds: ['health/node-alive hung'],
          provoke: () => node('n2').pause(),
          byHand: { after: () => restart('n2') },
        },
        {
          fault: 'A node of the cluster starts with wrong metadata addresses',
          finds: [
            'health/node-alive not-alive',
            'health/metadata-path no-read-through-node',
            'consistency/cache-matches-store cache-lags',
          ],
          provoke: () =>
            restart('n4', { env: { RESTATE_METADATA_CLIENT__ADDRESSES: '["http://127.0.0.1:9"]' } }),
          byHand: { after: () => restart('n4') },
        },
      ],
    },
    {
      name: 'edited metadata',
      args: withReplicas,
      faults: [
        {
          fault: 'Two nodes advertise the same address',
          finds: ['health/advertised-address-reachable other-node'],
          provoke: () => restart('n3', { env: { RESTATE_ADVERTISED_ADDRESS: node('n2').address } }),
          byHand: { after: () => restart('n3') },
        },
        edits.name,
      ],
      // A replica that starts during the following gap would keep the short range.
      after: () => cluster.waitUntilServing(),
    },
    {
      name: 'a gap, which forbids restarts',
      counters: 'before-fault',
      faults: [
        {
          fault: 'The range of a partition was shortened by hand',
          finds: ['consistency/key-space-covered-once gap'],
          ...edits.rangeEnd('1000000000000000000'),
        },
      ],
    },
    {
      name: 'a drained worker',
      args: withReplicas,
      counters: 'before-fault',
      faults: [
        {
          fault: 'A worker drains while the placement of a partition is frozen',
          finds: ['consistency/replicas-settled draining'],
          provoke: async () => {
            await ctl('partitions', 'placement', 'freeze', '6', '--reason', 'test')
            const [worker = ''] = await replicasOf(6)
            await ctl('nodes', 'set-worker-state', '--worker-state', 'draining', '--node', worker)
          },
        },
      ],
      after: () => ctl('partitions', 'placement', 'unfreeze', '6'),
    },
    {
      name: 'two of three nodes down',
      faults: [
        {
          fault: 'Two of three metadata servers are down',
          finds: [
            'health/metadata-quorum quorum-lost',
            'health/metadata-path no-read-anywhere',
            'health/log-sealable no-seal-majority',
            'health/log-writable no-write-quorum',
            'health/one-metadata-leader no-leader',
          ],
          provoke: () => Promise.all([node('n2').kill(), node('n3').kill()]),
          byHand: { after: () => Promise.all([node('n2').start(), node('n3').start()]) },
        },
      ],
    },
    {
      name: 'a node that has hung for a long time',
      faults: [
        {
          fault: 'A node hangs for so long that it accepts no more connections',
          finds: ['health/node-alive no-answer'],
          provoke: async () => {
            await node('n2').pause()
            await fillQueue(node('n2').address)
          },
          byHand: { after: () => restart('n2') },
        },
      ],
    },
    {
      name: 'a missing volume',
      counters: 'before-fault',
      faults: [
        {
          fault: 'A log server starts without its volume',
          finds: ['health/log-storage-intact data-loss'],
          provoke: async () => {
            await node('n3').kill()
            await rename(volume(), `${volume()}.away`)
            await node('n3')
              .start()
              .catch(() => undefined)
            await node('n3').untilGone()
          },
          byHand: {
            before: async () => {
              await rm(volume(), { recursive: true, force: true })
              await rename(`${volume()}.away`, volume())
            },
            after: () => node('n3').start(),
          },
        },
      ],
    },
    {
      name: 'a lost metadata store',
      counters: 'before-fault',
      faults: [
        {
          fault: 'A metadata server starts without its data',
          finds: ['consistency/raft-members-keep-up store-lost'],
          provoke: async () => {
            await node('n3').kill()
            await rm(join(node('n3').dataDir, 'replicated-metadata-server'), { recursive: true })
            await node('n3').start()
          },
        },
      ],
    },
    {
      name: 'a node that was removed too early',
      counters: 'before-fault',
      faults: [
        {
          fault: 'A node was removed by force while logs used it',
          finds: ['consistency/removed-nodes-unused in-nodeset'],
          repeat: true,
          provoke: async () => {
            const id = await idOf('n4')
            await ctl('partitions', 'placement', 'freeze', '0-23', '--reason', 'test')
            await node('n4').kill()
            await ctl('nodes', 'set-storage-state', '--node', id, '--storage-state', 'disabled', '--force')
            await ctl('nodes', 'remove', '--node', id)
          },
        },
        {
          fault: 'A node was removed while the placement of its partitions was frozen',
          finds: ['consistency/removed-nodes-unused in-replica-set'],
        },
        {
          fault: 'The range of a partition was extended by hand',
          finds: [
            'consistency/key-space-covered-once overlap',
            'consistency/cache-matches-store value-refused',
          ],
          ...edits.rangeEnd('2000000000000000000'),
        },
      ],
    },
  ]

  it.each(steps)('$name', async ({ after, ...round }) => {
    await solve(cluster, round)
    await after?.()
  })
})
