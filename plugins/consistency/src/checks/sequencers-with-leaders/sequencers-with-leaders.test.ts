import { facts } from '@restate-preflight/core'
import { clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { epochOfPartition0 } from '../../../test/processors.ts'
import { sequencersWithLeaders } from './sequencers-with-leaders.ts'

const claimedByN2 = () =>
  epochOfPartition0(() => ({ epoch: '9', leader: { nodeId: { id: 2, generation: 1 }, partitionId: 0 } }))

checkTester(sequencersWithLeaders, {
  passes: [
    { name: 'sequencers on the same nodes as the leaders', snapshot: clusterBuilder() },
    { name: 'a partition that no node has claimed', snapshot: epochOfPartition0(() => ({ leader: null })) },
    { name: 'a node that has claimed a partition, but does not lead it', snapshot: claimedByN2() },
  ],
  finds: [
    {
      name: 'a leader whose sequencer is on another node',
      snapshot: clusterBuilder().change(facts.logs, (all) => ({
        ...all,
        logs: all.logs.map((log) => ({
          ...log,
          chain: log.chain.map(({ loglet, ...segment }) => ({
            ...segment,
            loglet: log.id === 0 ? { ...loglet, sequencer: { id: 2, generation: 1 } } : loglet,
          })),
        })),
      })),
      findings: [{ message: 'sequencer-elsewhere', targets: ['cluster', '0'] }],
    },
    {
      name: 'a leader whose sequencer is on another node, according to the metadata store alone',
      snapshot: ['N1', 'N2', 'N3'].reduce(
        (cluster, admin) => cluster.lose(facts.clusterState, admin),
        claimedByN2(),
      ),
      findings: [
        {
          message: 'sequencer-elsewhere',
          targets: ['cluster', '0'],
          data: {
            partitions: ['0'],
            differences: ['n2 (N2) leads partition 0, and n1 (N1) is the sequencer of log 0'],
          },
        },
      ],
    },
  ],
  unknown: [
    {
      name: 'a snapshot without the epoch of a partition',
      snapshot: clusterBuilder().forget(facts.epoch, '3'),
      targets: ['cluster'],
    },
    { name: 'logs that cannot be read', snapshot: clusterBuilder().lose(facts.logs), targets: ['cluster'] },
    {
      name: 'a partition whose epoch metadata cannot be read',
      snapshot: clusterBuilder().lose(facts.epoch, '2'),
      targets: ['cluster'],
    },
  ],
  skipped: [{ name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() }],
})
