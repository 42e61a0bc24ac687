import { facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { listedNodesJoined } from './listed-nodes-joined.ts'

const listing = (addresses: number, nodes: number, autoProvision = 'true') =>
  clusterBuilder({ nodes }).change(
    facts.settings,
    (settings) => ({
      ...settings,
      'auto-provision': autoProvision,
      'metadata-client.addresses': Array.from({ length: addresses }, (_, index) => `http:#${index}`).join(
        ' ',
      ),
    }),
    'N1',
  )

checkTester(listedNodesJoined, {
  passes: [
    { name: 'a single node that lists itself', snapshot: listing(1, 1) },
    { name: 'three nodes that have joined the first', snapshot: listing(3, 3) },
    { name: 'a node that does not provision itself', snapshot: listing(3, 1, 'false') },
    {
      name: 'the address of a node that was removed',
      snapshot: listing(3, 2).change(facts.nodesConfiguration, (register) => ({
        ...register,
        tombstones: [3],
      })),
    },
  ],
  finds: [
    {
      name: 'a single node that lists three',
      snapshot: listing(3, 1),
      findings: [{ message: 'missing', targets: ['N1'], data: { listed: 3, registered: '1 node' } }],
    },
  ],
  skipped: [
    { name: 'a node that is down', snapshot: listing(4, 3).down('N1'), targets: ['N1'] },
    { name: 'Restate 1.6', snapshot: clusterBuilder({ version: '1.6.2' }) },
  ],
})
