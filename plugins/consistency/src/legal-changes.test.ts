import { facts } from '@restate-preflight/core'
import { expect, it } from 'vitest'
import { sealMarker, segment, withChain } from '../test/chains.ts'
import { findingsIn } from '../test/re-check.ts'
import { runs } from '../test/runs.ts'
import { epoch, inGeneration, nodes, shortened, table } from '../test/values.ts'
import { metadataNotEdited } from './checks/metadata-not-edited/metadata-not-edited.ts'

const [a, b] = [segment(0, 1), segment(1, 10)]
const logs = withChain(10, a, b)
const chain = (...segments: readonly ReturnType<typeof segment>[]) => withChain(14, ...segments)
const third = nodes(20, inGeneration(4))
const withTable = (version: number, change: object) =>
  table(version).change(facts.partitionTable, (value) => ({ ...value, ...change }))

it.each([
  ['a new segment', logs, chain(a, b, segment(2, 20)), chain(a, segment(2, 20))],
  ['a seal marker', logs, chain(a, b, sealMarker(1, 20)), chain(a, sealMarker(1, 20))],
  ['a sealed empty segment', logs, chain(a, sealMarker(1, 10)), chain(a, sealMarker(0, 10))],
  ['a replaced empty segment', logs, chain(a, segment(2, 10, [1, 2])), chain(a, segment(1, 10, [1, 2]))],
  [
    'a replaced last segment',
    withChain(10, a, b, segment(2, 20)),
    chain(a, b, segment(3, 20)),
    chain(a, segment(3, 10), segment(4, 20)),
  ],
  [
    'a seal marker that goes',
    withChain(10, a, b, sealMarker(1, 20)),
    chain(a, b, segment(2, 20)),
    chain(a, segment(2, 20)),
  ],
  [
    'a seal marker that stays',
    withChain(10, a, b, sealMarker(1, 20)),
    chain(a, b, sealMarker(1, 20)),
    chain(a, sealMarker(1, 20)),
  ],
  ['trimming', logs, chain(b), chain(a)],
  ['trimming of all known segments', logs, chain(segment(30, 900)), chain(segment(30, 1))],
  ['a start', third, nodes(21, inGeneration(5)), nodes(21, inGeneration(3))],
  ['a removed node', third, nodes(21, null, { tombstones: [3] }), nodes(21, null)],
  [
    'a reused ID',
    third,
    nodes(22, { name: 'new', ...inGeneration(1) }),
    nodes(21, { name: 'new', ...inGeneration(1) }),
  ],
  [
    'another address',
    third,
    nodes(21, { address: 'http://new:5122', ...inGeneration(5) }),
    nodes(21, { name: 'new', ...inGeneration(5) }),
  ],
  [
    'other roles and states',
    third,
    nodes(21, { roles: ['worker'], storageState: 'read-only', ...inGeneration(4) }),
    nodes(21, inGeneration(4), { clusterName: 'other' }),
  ],
  ['another replication', table(8), withTable(9, { replication: { node: 3 } }), table(9, shortened)],
  [
    'a dropped database',
    table(8, () => ({ database: 'db' })),
    table(9),
    table(9, () => ({ columnFamily: 'other' })),
  ],
  ['an election', epoch(8, '9'), epoch(9, '10'), epoch(9, '8')],
  ['a write without an election', epoch(8, '10'), epoch(9, '10'), epoch(9, '9')],
])('accepts %s, but not its illegal twin', (_, before, legal, illegal) => {
  expect(findingsIn(metadataNotEdited, runs(before, legal))).toEqual([])
  expect(findingsIn(metadataNotEdited, runs(before, illegal))).toMatchObject([{ message: 'edited' }])
})

it('accepts the first partitions, but not the way back', () => {
  expect(findingsIn(metadataNotEdited, runs(withTable(8, { partitions: [] }), table(9)))).toEqual([])
  expect(findingsIn(metadataNotEdited, runs(table(8), withTable(9, { partitions: [] })))).toHaveLength(1)
})

it('accepts the repair of an unreadable segment, but not the way back', () => {
  const unreadable = { ...b, loglet: { kind: 'unreadable', name: 'replicated', reason: 'no JSON' } } as const
  expect(findingsIn(metadataNotEdited, runs(withChain(10, a, unreadable), chain(a, b)))).toEqual([])
  expect(findingsIn(metadataNotEdited, runs(logs, chain(a, unreadable)))).toHaveLength(1)
})
