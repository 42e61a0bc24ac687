import { facts } from '@restate-preflight/core'
import { clusterBuilder, testCheck, unprovisionedBuilder } from '@restate-preflight/testkit'
import { describe, it } from 'vitest'
import { epochOfPartition0 } from '../../../test/processors.ts'
import { sequencersWithLeaders } from './sequencers-with-leaders.ts'

testCheck({ describe, it }, sequencersWithLeaders, {
  passes: [
    { name: 'sequencers on the same nodes as the leaders', snapshot: clusterBuilder() },
    { name: 'a partition that no node has claimed', snapshot: epochOfPartition0(() => ({ leader: null })) },
  ],
  finds: [
    {
      name: 'a leader whose sequencer is on another node',
      snapshot: epochOfPartition0(() => ({ leader: { nodeId: { id: 2, generation: 1 }, partitionId: 0 } })),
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
