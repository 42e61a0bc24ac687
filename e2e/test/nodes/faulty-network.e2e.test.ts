// @module-tag advice
import { writeFile } from 'node:fs/promises'
import {
  startCluster,
  whyNoContainers,
  type LocalCluster,
  type LocalNode,
} from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, it } from 'vitest'
import { disconnect, slowDown, speedUp } from './network.ts'
import { operatorOf } from '../../src/operator.ts'
import { fixture } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

const reason = await whyNoContainers()

// Skipped only if no container engine is running, which the title shows, and never with CI=true.
describe.skipIf(reason !== undefined)(
  `the advice for a faulty network${reason === undefined ? '' : ` (skipped: ${reason})`}`,
  () => {
    stopAfterFailure()
    let cluster: LocalCluster
    /** Neither of these nodes leads the metadata store. Otherwise, the other one would be cut off from it. */
    let ends: readonly [string, string]
    const { ctl, ledBy } = operatorOf(() => cluster)

    beforeAll(async () => {
      cluster = await startCluster({ driver: 'containers', nodes: 3 })
      await cluster.provision({ partitions: 8 })
      await cluster.waitUntilServing({ settled: false })
      const servers = await ctl('metadata-server', 'list-servers')
      const leader = /Member +v\d+ +(N\d+)/.exec(servers)?.[1]
      const [one, other] = [...(await cluster.nodeIds())].flatMap(([name, id]) =>
        id === leader ? [] : [name],
      )
      if (one === undefined || other === undefined) throw new Error(`no leader of three nodes:\n${servers}`)
      ends = [one, other]
    })
    afterAll(() => cluster.stop())

    it('leads to the connection between two nodes', async () => {
      const [from, to] = ends.map((name) => cluster.node(name)) as [LocalNode, LocalNode]
      await ledBy(to.name)
      await solve(cluster, {
        faults: [
          {
            fault: 'Two nodes cannot reach each other',
            finds: [
              'consistency/admin-views-agree leaders-not-reached',
              'health/survives-node-loss connection',
            ],
            provoke: () => disconnect(from, to),
            byHand: { before: () => from.rejoin() },
          },
        ],
      })
    })

    it('leads to the node that the others cannot reach, and lets the metadata store continue without it', async () => {
      const node = cluster.node(ends[0])
      const config = fixture('faulty-network.yaml')
      await writeFile(
        config,
        'checks: { consistency/raft-members-keep-up: { options: { maxEntries: 10 } } }\n',
      )
      await solve(cluster, {
        args: ['audit', '--config', config],
        inSequence: true,
        faults: [
          {
            fault: 'A node is cut off from the others',
            finds: ['health/failure-detector-sees-peers lonely'],
            provoke: () => node.isolate(),
            byHand: { before: () => node.rejoin() },
          },
          {
            fault: 'The metadata changes while a member of its store is cut off',
            finds: ['consistency/raft-members-keep-up member-behind'],
            provoke: async () => {
              for (let change = 0; change < 10; change++) {
                await ctl('partitions', 'leadership', 'freeze', '0', '--reason', 'test')
                await ctl('partitions', 'leadership', 'unfreeze', '0')
              }
            },
            // The same network.
            byHand: {},
          },
        ],
      })
    })

    it('leads to a slow connection', async () => {
      const node = cluster.node(ends[0])
      await solve(cluster, {
        args: ['health/metadata-reads-are-quick'],
        faults: [
          {
            fault: 'The connection of a node is slow',
            finds: ['health/metadata-reads-are-quick slow'],
            provoke: () => slowDown(node),
            byHand: { before: () => speedUp(node) },
          },
        ],
      })
    })
  },
)
