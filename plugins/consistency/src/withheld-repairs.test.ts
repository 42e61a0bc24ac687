/** Each doubt that withholds a repair, next to the same edit without that doubt. */
import { facts, type Snapshot } from '@restate-preflight/core'
import { draftOf, type Recording } from '@restate-preflight/core/host'
import type { LogletCopy } from '@restate-preflight/core/model'
import type { ClusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { sealMarker, segment, withChain, withRecords } from '../test/chains.ts'
import { findingsIn } from '../test/re-check.ts'
import { aged, readAfter, runs } from '../test/runs.ts'
import { inGeneration, nodes, table } from '../test/values.ts'
import { metadataNotEdited } from './checks/metadata-not-edited/metadata-not-edited.ts'
import { agreedVersion, writeBack } from './repairs.ts'

type Runs = readonly (ClusterBuilder | Snapshot)[]

/** For each finding, whether it prints a write. */
const findWrites = (all: Runs): readonly boolean[] =>
  findingsIn(metadataNotEdited, runs(...all)).map(({ texts: { fix = [] } }) =>
    fix.some((step) => draftOf(step).writes),
  )

const withoutOrder = (builder: ClusterBuilder, key: string): ClusterBuilder =>
  builder.change(facts.stored, (stored) => stored && { ...stored, order: [] }, key)

const [a, b] = [segment(0, 1), segment(1, 10)]

describe('a lost segment', () => {
  const good = () => withChain(10, a, b)
  const edited = () => withChain(11, a)
  const confirmed = () => withRecords(aged(edited(), 60, ['N2']), { segment: 1 })
  const withCopy = (copy: Partial<LogletCopy>) =>
    confirmed().change(facts.logletTails, (tails) => ({
      ...tails,
      copies: tails.copies.flatMap((one) => [one, { ...one, ...copy }]),
    }))
  const withoutN3 = ['N1', 'N2', 'N3'].reduce(
    (own, node) => own.lose(facts.clusterState, node),
    good().lose(facts.ident, 'N3'),
  )
  const withoutProcesses = ['N1', 'N2', 'N3'].reduce(
    (own, node) => own.lose(facts.clusterState, node).lose(facts.ident, node),
    good(),
  )

  it.for<readonly [string, Runs]>([
    ['nothing else has happened', [good(), edited()]],
    ['the whole chain is empty', [good(), withChain(11)]],
    ['the log servers confirm it', [good(), confirmed()]],
    ['they also have an earlier segment', [good(), withCopy({ segment: 0, isSealed: true })]],
    ['they have a later segment of another log', [good(), withCopy({ logId: 1, segment: 2 })]],
  ])('is repaired if %s', ([, all]) => {
    expect(findWrites(all)).toEqual([true])
  })

  it.for<readonly [string, Runs]>([
    ['the log servers have a later segment', [good(), withCopy({ segment: 2 })]],
    [
      'a log server does not answer',
      [good(), confirmed().change(facts.logletTails, (tails) => ({ ...tails, unanswered: [3] }))],
    ],
    [
      'it is unclear which nodes have started',
      [good(), readAfter(600, withRecords(edited(), { segment: 1 }))],
    ],
    ['a process runs that was not seen with it', [withoutN3, edited()]],
    [
      'a node has another generation',
      [
        good(),
        edited().change(facts.ident, (ident) => ({ ...ident, nodeId: { id: 3, generation: 2 } }), 'N3'),
      ],
    ],
    [
      'a node has started again within seconds',
      [aged(good(), 1, ['N3']), readAfter(3, aged(edited(), 1, ['N3']))],
    ],
    ['the position of the log is unknown', [good(), withoutOrder(edited(), 'bifrost_config')]],
    ['the chain had a seal marker', [withChain(10, a, b, sealMarker(1, 20)), edited()]],
    [
      'the chain had an edit that was undone since',
      [good(), withChain(11, a, segment(1, 5), segment(2, 20)), withChain(12, a, b)],
    ],
    [
      'the patch is too long for a command line',
      [withChain(10, ...Array.from({ length: 1_000 }, (_, index) => segment(index, index + 1))), edited()],
    ],
  ])('is reported without a repair if %s', ([, all]) => {
    expect(findWrites(all)).toEqual([false])
  })

  it('is not taken for a restore if no process was seen with it', () => {
    expect(findingsIn(metadataNotEdited, runs(withoutProcesses, edited()))).toMatchObject([
      { message: 'edited' },
    ])
  })
})

describe('an edited node', () => {
  const renamed = () => nodes(21, { name: 'n9' })
  const nameTaken = renamed().change(facts.nodesConfiguration, (value) => ({
    ...value,
    nodes: value.nodes.flatMap((node) =>
      node.id === 3
        ? [node, { ...node, id: 4, name: 'n3', currentGeneration: { id: 4, generation: 1 } }]
        : node,
    ),
  }))

  it.for<readonly [string, boolean, Runs]>([
    ['another name', true, [nodes(20, {}), renamed()]],
    ['an unknown position', false, [nodes(20, {}), withoutOrder(renamed(), 'nodes_config')]],
    ['a name that a new node has taken', false, [nodes(20, {}), nameTaken]],
    ['only a lower generation', false, [nodes(20, inGeneration(4)), nodes(21, inGeneration(3))]],
  ])('with %s is repaired: %s', ([, isRepaired, all]) => {
    expect(findWrites(all)).toEqual([isRepaired])
  })
})

it.for<readonly [string, Runs]>([
  ['LSNs out of order', [withChain(10, a, segment(1, 1)), withChain(11, a, b)]],
  ['a value that could not be read', [withChain(10, a).lose(facts.logs), withChain(11, a, b)]],
  ['a shared log', [table(8, () => ({ logId: 0 })), table(9)]],
  ['a gap in the partition IDs', [table(8, ({ id }) => (id === 3 ? { id: 7, logId: 7 } : {})), table(9)]],
])('does not undo the correction of %s', ([, all]) => {
  expect(findWrites(all)).toEqual([])
})

it.for([
  ['off', [true]],
  ['token', []],
] as const)('compares the names in a capture with the redaction %s: %j', ([redaction, expected]) => {
  const later: Recording = {
    ...nodes(21, { name: 'n9' }).build(),
    capture: { tool: { name: '', version: '' }, redaction, keyId: null, leftOut: [] },
  }
  expect(findWrites([nodes(20, {}), later])).toEqual(expected)
})

describe('a value from the memory of the nodes', () => {
  it('has no version if no node answers', () => {
    expect(agreedVersion('bifrost_config', nodes(20, {}).build().nodes, new Map())).toBeNull()
  })

  it('is written back with its secrets', () => {
    expect(draftOf(writeBack('schema_registry', 6, 5)).command).toMatchObject({
      input: { args: expect.arrayContaining(['--no-redact']) },
    })
  })
})
