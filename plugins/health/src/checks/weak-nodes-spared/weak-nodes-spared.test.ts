import { facts } from '@restate-preflight/core'
import { clusterBuilder, memberReads, type MembersShape } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { replicatedOver, withTail } from '../../../test/broken-clusters.ts'
import { weakNodesSpared } from './weak-nodes-spared.ts'

const measured = (shape: MembersShape, builder = clusterBuilder()) =>
  builder.set(facts.memberReads, memberReads(shape))

const fiveNodes = () =>
  withTail(clusterBuilder({ nodes: 5, partitions: 1 }), 0, replicatedOver([1, 2, 4, 5], { node: 2 }))

checkTester(weakNodesSpared, {
  passes: [
    { name: 'quick disks', snapshot: measured({}) },
    { name: 'one hiccup', snapshot: measured({ fsyncMs: { N3: [4, 4, 4, 900] } }) },
    { name: 'disks that are all slow', snapshot: measured({ fsyncMs: { N1: 600, N2: 600, N3: 600 } }) },
    { name: 'a slow node that no quorum needs', snapshot: measured({ fsyncMs: { N3: 600 } }, fiveNodes()) },
  ],
  finds: [
    {
      name: 'a slow disk',
      snapshot: measured({ fsyncMs: { N3: 600 } }),
      findings: [
        {
          message: 'slow',
          targets: ['N3'],
          data: { node: 'N3', others: ['N1', 'N2'], part: 'disk' },
          commands: [
            'restate-preflight check health/members-sound',
            'restate-preflight can-i restart {node}',
          ],
        },
      ],
    },
    {
      name: 'a stuck member',
      snapshot: measured({ reads: 6, behind: ['N3'] }),
      findings: [{ message: 'stuck', targets: ['N3'], data: { node: 'N3', others: ['N1', 'N2'] } }],
    },
  ],
})
