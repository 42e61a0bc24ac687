import { facts, type Snapshot } from '@restate-preflight/core'
import { draftOf } from '@restate-preflight/core/host'
import type { ClusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { segment, withChain, withRecords } from '../test/chains.ts'
import { findingsIn } from '../test/re-check.ts'
import { aged, readAfter, runs } from '../test/runs.ts'
import { shortened, table } from '../test/values.ts'
import { metadataNotEdited } from './checks/metadata-not-edited/metadata-not-edited.ts'

const all = ['N1', 'N2', 'N3']
const good = withChain(10, segment(0, 1), segment(1, 10))
const older = () => withChain(11, segment(0, 1))

/** What the findings print: `ban and write`, `ban`, `doubt` or `neither`. */
const adviceIn = (snapshot: Snapshot) =>
  findingsIn(metadataNotEdited, snapshot)
    .map(({ texts: { keepNodesRunning, fix = [] } }) => {
      const isInDoubt = JSON.stringify(fix).includes('--accept')
      const parts = [
        keepNodesRunning && (isInDoubt ? 'doubt' : 'ban'),
        fix.some((step) => draftOf(step).writes) && 'write',
      ]
      return parts.filter(Boolean).join(' and ') || 'neither'
    })
    .join()

const nodeClocksAhead = (builder: ClusterBuilder, seconds: number, error = 0) =>
  all.reduce(
    (own, node) =>
      own.set(
        facts.clock,
        { minAheadMs: 1_000 * (seconds - error), maxAheadMs: 1_000 * (seconds + error) },
        node,
      ),
    builder,
  )

const withoutClocks = (builder: ClusterBuilder) =>
  all.reduce((own, node) => own.lose(facts.clock, node), builder)

/** N3 does not answer this machine. The admin nodes see it with this uptime, or as dead. */
const hidden = (builder: ClusterBuilder, uptimeSeconds: number | null) => {
  const dead = { id: 3, state: 'dead', lastSeenAliveAt: null } as const
  for (const admin of all)
    builder.change(
      facts.clusterState,
      (view) => ({
        ...view,
        nodes: view.nodes.map((node) => {
          if (node.id !== 3) return node
          return uptimeSeconds === null ? dead : { ...node, uptimeSeconds }
        }),
      }),
      admin,
    )
  return builder.lose(facts.ident, 'N3', 'RP3001')
}

const elsewhere = (builder: ClusterBuilder) =>
  builder.change(facts.nodesConfiguration, (value) => ({
    ...value,
    nodes: value.nodes.map((node) => ({ ...node, address: `http://drill-${node.id}:5122` })),
  }))

const day = 86_400

it.each([
  ['no node has started', readAfter(day, aged(older(), day + 3_600)), 'ban and write'],
  ['the clocks have drifted', readAfter(day + 9, aged(older(), day + 3_600)), 'ban and write'],
  ['a parallel run was recorded first', readAfter(-30, aged(older(), 3_570)), 'ban and write'],
  [
    'the clock of this machine is a day ahead',
    readAfter(day, nodeClocksAhead(older(), -day)),
    'ban and write',
  ],
  ['the clocks of the nodes have jumped', nodeClocksAhead(older(), day), 'ban and write'],
  ['the clocks of the nodes were not read', withoutClocks(older()), 'ban and write'],
  ['they were not read, and our clock has jumped', readAfter(600, withoutClocks(older())), 'ban'],
  ['only one of the clocks suggests a start', readAfter(day, nodeClocksAhead(older(), 600 - day)), 'ban'],
  [
    'they were read too slowly to explain a jump of our clock',
    readAfter(600, nodeClocksAhead(older(), -600, 30)),
    'ban',
  ],
  ['all clocks have jumped', readAfter(600, older()), 'ban'],
  ['one node has started', aged(older(), 60, ['N2']), 'ban'],
  [
    'one has started, and the log servers confirm the chain',
    withRecords(aged(older(), 60, ['N2']), { segment: 1 }),
    'ban and write',
  ],
  ['one node may hang', hidden(aged(older(), 60), null), 'ban'],
  ['a node out of reach still runs', hidden(aged(older(), 60), 3_600), 'ban'],
  ['a node out of reach has started too', hidden(aged(older(), 60), 60), 'doubt'],
  ['all nodes have started', readAfter(600, aged(older(), 60)), 'doubt'],
  ['all have started, and are older than before', readAfter(day, aged(older(), 7_200)), 'doubt'],
  ['all have started, and the clocks went back', readAfter(-day, aged(older(), 60)), 'doubt'],
  [
    'all have started, whatever the log servers have',
    withRecords(aged(older(), 60), { segment: 1 }),
    'doubt',
  ],
  ['a copy answers that has run for longer', elsewhere(aged(older(), 7_200)), 'doubt'],
  ['a copy answers that has started in the same second', elsewhere(older()), 'ban'],
])('advises about a lost segment if %s', (_, later, advice) => {
  expect(adviceIn(runs(good, later))).toBe(advice)
})

it('withdraws the repair of a table after the first start, and the ban after the last', () => {
  const steps = [[], ['N1'], ['N1', 'N2'], all].map((nodes) => aged(table(9, shortened), 60, nodes))
  const advice = [1, 2, 3, 4].map((count) => adviceIn(runs(table(8), ...steps.slice(0, count))))
  expect(advice).toEqual(['ban and write', 'ban', 'ban', 'neither'])
})

it('ends a ban only with processes that have started after a run saw the edit', () => {
  const ages = [600, 600, 60].map((seconds) => aged(older(), seconds))
  const advice = [1, 2, 3].map((count) => adviceIn(runs(good, ...ages.slice(0, count))))
  expect(advice).toEqual(['doubt', 'doubt', 'neither'])
})

it('keeps a ban for a node that hung when the edit was first seen, until it has started again', () => {
  const hung = () => hidden(aged(older(), 600), null)
  const awake = () => aged(aged(older(), 60), 600, ['N3'])
  const started = awake().change(
    facts.ident,
    (ident) => ({ ...ident, nodeId: { id: 3, generation: 2 } }),
    'N3',
  )
  expect(adviceIn(runs(good, hung(), awake()))).toBe('doubt')
  expect(adviceIn(runs(good, hung(), awake(), started))).toBe('neither')
})

it('takes an edit for a restore if all nodes have started, and another key has a lower version', () => {
  const lower = aged(older(), 60).change(
    facts.stored,
    (stored) => stored && { ...stored, version: 1, bodyVersion: 1 },
    'nodes_config',
  )
  expect(adviceIn(runs(good, lower))).toBe('neither')
})

it('does not take the processes of a run that could not read the value for its witnesses', () => {
  const starting = aged(older(), 60).lose(facts.logs, 'cluster', 'RP4011')
  expect(adviceIn(runs(good, starting, aged(older(), 60)))).toBe('doubt')
})

it('compares anew after a restore, but prints no write that day', () => {
  const edited = aged(withChain(12, segment(0, 2)), 60)
  expect(adviceIn(runs(good, older(), aged(older(), 60), edited))).toBe('neither,ban')
})

it('reports an edit that 0.1.6 has recorded with both values, until all nodes have started', () => {
  const edited = () => withChain(11, segment(0, 1), segment(1, 5))
  const recorded = JSON.parse(JSON.stringify(runs(good, edited())), (name, value: unknown) =>
    ['witnesses', 'sightings', 'setbacks', 'firstSeenAt'].includes(name) ? undefined : value,
  ) as Snapshot
  const later = runs(recorded, edited(), edited())
  expect(findingsIn(metadataNotEdited, later)).toMatchObject([
    { data: { changes: 'log 0: segment 1 base LSN 10 → 5' } },
  ])
  expect([recorded, later, runs(later, aged(edited(), 60))].map(adviceIn)).toEqual(['ban', 'ban', 'neither'])
  const unseen = all.reduce(
    (own, node) => own.lose(facts.clusterState, node).lose(facts.ident, node),
    edited(),
  )
  expect(adviceIn(runs(recorded, unseen, edited()))).toBe('ban')
})

it('recognizes new processes if only one of the runs has read the wrong clocks of the nodes', () => {
  const before = () => withChain(10, segment(0, 1), segment(1, 10))
  const restored = () => aged(older(), 7_200)
  const readFirst = runs(nodeClocksAhead(before(), day), readAfter(day, withoutClocks(restored())))
  const readLast = runs(withoutClocks(before()), readAfter(day, nodeClocksAhead(restored(), -day)))
  expect([readFirst, readLast].map(adviceIn)).toEqual(['doubt', 'doubt'])
})

it('keeps the repair after a run that has read neither a node nor the list of nodes', () => {
  const blind = hidden(older(), null).lose(facts.nodesConfiguration)
  expect(adviceIn(runs(good, older(), blind, older()))).toBe('ban and write')
})
