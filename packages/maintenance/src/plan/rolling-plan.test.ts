import { facts } from '@restate-preflight/core'
import { lifecycleOf, partsOf } from '@restate-preflight/core/host'
import { clusterBuilder, memberReads, type MembersShape } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { restartOrder } from './rolling-plan.ts'

it.each<[string, MembersShape, readonly string[]]>([
  ['ends with the leader of the metadata store', {}, ['N2', 'N3', 'N1']],
  ['begins with a slow node', { fsyncMs: { N3: 700 } }, ['N3', 'N2', 'N1']],
  ['begins with a stuck node', { behind: ['N3'] }, ['N3', 'N2', 'N1']],
])('the order of nodes that each lead one partition %s', (_, shape, order) => {
  const snapshot = clusterBuilder({ partitions: 3 })
    .change(facts.nodesConfiguration, (value) => ({ ...value, nodes: value.nodes.toReversed() }))
    .set(facts.memberReads, memberReads(shape))
    .build()
  const parts = partsOf(snapshot, lifecycleOf(snapshot))
  expect('unread' in parts ? parts : restartOrder(parts).map(({ id }) => id)).toEqual(order)
})
