import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { type Recording, withEarlierSnapshot } from '@restate-preflight/core/host'
import { type ClusterBuilder, clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { describe, expect, it } from 'vitest'
import { sealMarker, segment, withChain, withRecords } from '../../../test/chains.ts'
import { after, registered } from '../../../test/compared.ts'
import { metadataNotEdited } from './metadata-not-edited.ts'
import { undoPatch } from './undo.ts'
import { toExactJson } from '../../repairs.ts'
import { aged, runs } from '../../../test/runs.ts'
import { epoch, inGeneration, nodes, shortened, table } from '../../../test/values.ts'

const [first, second] = [segment(0, 1), segment(1, 10)]
const good = withChain(10, first, second)
const older = withChain(11, first)

const redacted: Recording = {
  ...nodes(20, {}, { clusterName: 'cluster-1a2b' }).build(),
  capture: { tool: { name: '', version: '' }, redaction: 'token', keyId: null, leftOut: [] },
}

const edited = (key: string, version: number, changes?: string) => [
  { message: 'edited', targets: [key], data: { edit: `${key}@${version}`, ...(changes && { changes }) } },
]
const lostSegment = edited('bifrost_config', 11)
const options = { accepted: ['bifrost_config@11'] }

checkTester(metadataNotEdited, {
  passes: [
    {
      name: 'an accepted edit after a restart',
      snapshot: runs(good, older, aged(withChain(12, first), 60)),
      options,
    },
    { name: 'a new segment', snapshot: runs(good, withChain(12, first, second, segment(2, 20))) },
    {
      name: 'a seal marker that comes and goes',
      snapshot: runs(
        good,
        withChain(11, first, second, sealMarker(1, 20)),
        withChain(12, first, second, segment(2, 20)),
      ),
    },
    {
      name: 'an empty segment that is sealed',
      snapshot: runs(good, withChain(11, first, sealMarker(1, 10))),
    },
    {
      name: 'an empty segment that is replaced twice',
      snapshot: runs(good, withChain(14, first, segment(3, 10))),
    },
    { name: 'trimming up to a replaced segment', snapshot: runs(good, withChain(14, segment(2, 10))) },
    { name: 'trimming up to a seal marker', snapshot: runs(good, withChain(14, sealMarker(1, 20))) },
    { name: 'trimming of all known segments', snapshot: runs(good, withChain(90, segment(30, 900))) },
    {
      name: 'a repaired log',
      snapshot: runs(good, withChain(11, first, segment(1, 5)), withChain(12, first, second)),
    },
    { name: 'an old value from a cache between two runs', snapshot: runs(good, withChain(9, first), good) },
    { name: 'an accepted edit', snapshot: runs(good, older, withChain(12, first, segment(1, 30))), options },
    { name: 'a removed node', snapshot: runs(nodes(20, {}), nodes(21, null, { tombstones: [3] })) },
    {
      name: 'a new node with the ID of a removed one',
      snapshot: runs(nodes(20, inGeneration(4)), nodes(22, { name: 'new', ...inGeneration(1) })),
    },
    {
      name: 'the repair of a gap that is older than the history',
      snapshot: runs(table(8, shortened), table(9)),
    },
    {
      name: 'the first partitions',
      snapshot: runs(
        table(8).change(facts.partitionTable, (value) => ({ ...value, partitions: [] })),
        table(9),
      ),
    },
    { name: 'a higher epoch', snapshot: runs(epoch(8, '9'), epoch(9, '10')) },
    {
      name: 'another cluster',
      snapshot: runs(good, registered(withChain(11, first), { clusterFingerprint: '7' })),
    },
    {
      name: 'other names in a redacted capture',
      snapshot: withEarlierSnapshot(nodes(21, {}).build(), redacted),
    },
  ],
  finds: [
    {
      name: 'an edit or a restore once all nodes have started',
      snapshot: runs(good, older, aged(withChain(12, first), 60)),
      findings: [{ message: 'went-back', targets: ['bifrost_config'] }],
    },
    {
      name: 'a change during the upgrade to a newer Restate',
      snapshot: runs(good, aged(registered(withChain(11, first), {}, { 2: '9.0.0' }), 60)),
      findings: [{ message: 'unknown-change', targets: ['bifrost_config'], severity: 'medium' }],
    },
    {
      name: 'an edit after a run without contact',
      snapshot: runs(
        good,
        older,
        withChain(11, first).lose(facts.nodesConfiguration, 'cluster', 'RP4011'),
        older,
      ),
      findings: lostSegment,
    },
    ...[0, 1].map((more) => ({
      name: `what the repair of another edit has lost, ${more} runs later`,
      snapshot: runs(
        good,
        withChain(12, segment(0, 2), second, segment(2, 20)),
        ...Array.from({ length: more + 1 }, () => withChain(13, first, second)),
      ),
      findings: [
        { message: 'edited', targets: ['bifrost_config'], magnitude: 1, data: { edit: 'bifrost_config@13' } },
      ],
    })),
    {
      name: 'a later edit after only the first was undone',
      snapshot: runs(
        good,
        withChain(12, segment(0, 2), second, segment(2, 20)),
        withChain(13, segment(0, 2), second, segment(2, 25)),
        withChain(14, first, second, segment(2, 25)),
      ),
      findings: edited('bifrost_config', 13, 'log 0: segment 2 base LSN 20 → 25'),
    },
    { name: 'a lost segment', snapshot: runs(good, older), findings: lostSegment },
    {
      name: 'it again in later runs',
      snapshot: runs(good, older, older, withChain(12, first, segment(1, 30))),
      findings: lostSegment,
    },
    {
      name: 'it after a run that could not read the logs',
      snapshot: runs(good, older, withChain(11, first).lose(facts.logs, 'cluster', 'RP4011'), older),
      findings: lostSegment,
    },
    {
      name: 'a restored value whose version has caught up',
      snapshot: runs(good, withChain(8, first), older),
      findings: edited('bifrost_config', 8),
    },
    {
      name: 'another edit after an accepted one',
      snapshot: runs(good, older, withChain(12, segment(0, 2))),
      options,
      findings: edited('bifrost_config', 12, 'log 0: segment 0 base LSN 1 → 2'),
    },
    {
      name: 'a renamed node, also many versions later',
      snapshot: runs(nodes(20, {}), nodes(21, { name: 'n9' }), nodes(40, { name: 'n9' })),
      findings: edited('nodes_config', 21, 'n3 (N3): name n3 → n9'),
    },
    {
      name: 'a lower generation',
      snapshot: runs(nodes(20, inGeneration(4)), nodes(21, inGeneration(3))),
      findings: edited('nodes_config', 21, 'n3 (N3): generation 4 → 3'),
    },
    {
      name: 'a node that left no tombstone',
      snapshot: runs(nodes(20, {}), nodes(30, null)),
      findings: edited('nodes_config', 30),
    },
    {
      name: 'another key range',
      snapshot: runs(table(8), table(9, shortened)),
      findings: edited('partition_table', 9),
    },
    {
      name: 'a lower epoch',
      snapshot: runs(epoch(8, '10'), epoch(9, '9')),
      findings: edited('pp_epoch_0', 9, 'partition 0: leader epoch 10 → 9'),
    },
    {
      name: 'a change that a newer Restate may have made',
      snapshot: runs(good, registered(withChain(11, first), {}, { 2: '9.0.0' })),
      findings: [{ message: 'unknown-change', targets: ['bifrost_config'], severity: 'medium' }],
    },
  ],
  unknown: [
    {
      name: 'a key that cannot be read',
      snapshot: runs(good, withChain(11, first).lose(facts.stored, 'bifrost_config', 'RP4011')),
      targets: ['bifrost_config'],
    },
  ],
  skipped: [
    { name: 'a snapshot without an earlier one', snapshot: clusterBuilder() },
    { name: 'a comparison that an older version has saved', snapshot: after(good, withChain(11, first)) },
  ],
})

it('keeps no value of a healthy cluster, and few values of a key that is edited again and again', () => {
  const versionsIn = (snapshot: Snapshot) =>
    valueOf(snapshot, facts.earlierSnapshot)?.edits?.map(({ version }) => version)
  expect(versionsIn(runs(good, withChain(11, second)))).toEqual([])
  const edits = [11, 12, 13, 14, 15, 16].map((version) => withChain(version, first, segment(1, version)))
  expect(versionsIn(runs(good, ...edits))).toEqual([11, 14, 15, 16])
})

describe('the patch for a lost segment', () => {
  const patchFor = (damaged: ClusterBuilder): unknown => {
    const snapshot = runs(good, damaged)
    const [edit] = valueOf(snapshot, facts.earlierSnapshot)?.edits ?? []
    const value = valueOf(snapshot, facts.logs)
    if (edit === undefined || value === undefined) throw new Error('no edit was found')
    const tails = valueOf(snapshot, facts.logletTails)
    return JSON.parse(toExactJson(undoPatch(edit, { kind: 'logs', value }, { order: [2, 0], tails })))
  }
  const params = '{"loglet_id":1,"sequencer":"N1:1","replication":{"node":2},"nodeset":[1,2,3]}'
  const later = () => withChain(15, first)

  it.each([
    ['the edit is the only write since', older],
    ['the log servers still write to it', withRecords(later(), { segment: 1 })],
  ])('adds it if %s', (_, damaged) => {
    expect(patchFor(damaged)).toEqual([
      { op: 'add', path: '/logs/1/1/chain/-', value: [10, { index: 1, kind: 'replicated', params }] },
    ])
  })

  it('restores only the nodeset of a segment that is still there, and keeps later segments', () => {
    expect(patchFor(withChain(15, first, segment(1, 10, [7]), segment(2, 20)))).toMatchObject([
      { op: 'add', path: '/logs/1/1/chain/0/1/params' },
      { op: 'add', path: '/logs/1/1/chain/1/1/params', value: params },
    ])
  })

  it.each([
    ['a later segment is lost too', withRecords(later(), { segment: 2 })],
    [
      'its whole log is lost',
      withChain(11).change(facts.logs, (value) => ({ ...value, logs: value.logs.slice(1) })),
    ],
    [
      'only its nodeset differs, but a node has started',
      aged(withChain(15, first, segment(1, 10, [7]), segment(2, 20)), 60, ['N1']),
    ],
    ['it is sealed', withRecords(later(), { segment: 1, isSealed: true })],
    [
      'Restate has continued the edited log',
      withRecords(withChain(15, first, segment(1, 12)), { segment: 1 }),
    ],
    ['the log servers were not read', later().lose(facts.logletTails, 'cluster', 'RP4011')],
  ])('is empty if %s', (_, damaged) => {
    expect(patchFor(damaged)).toEqual([])
  })
})
