import { facts, type Snapshot } from '@restate-preflight/core'
import { clusterBuilder, testTime, withExternalMetadata } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { metadataWritesIn } from './metadata-writes.ts'

type Counts = readonly [completed: number, failed: number, generation?: number]

/** The counts of N1, N2, … at this second. */
const at = (second: number, nodes: readonly Counts[], isRecent = true): Snapshot => ({
  ...withExternalMetadata(clusterBuilder())
    .set(
      facts.writeCounts,
      nodes.map(([completed, failed, generation = 1], index) => ({
        node: `N${index + 1}`,
        generation,
        completed,
        failed,
        isRecent,
      })),
    )
    .build(),
  endedAt: new Date(Date.parse(testTime) + second * 1_000).toISOString(),
})

const stateFrom = (snapshot: Snapshot | undefined, all: readonly Snapshot[]) => {
  if (snapshot === undefined) throw new RangeError('there is no snapshot')
  const others = all
    .filter((other) => other !== snapshot)
    .map((other) => ({
      snapshot: other,
      isConclusive: Math.abs(Date.parse(other.endedAt) - Date.parse(snapshot.endedAt)) >= 6_000,
    }))
  const fact = metadataWritesIn(snapshot, others)
  return fact.status === 'collected' ? fact.value : fact.error.code
}

const [accepted, notSeen, inDoubt] = [{ state: 'accepted' }, { state: 'not-seen' }, 'RP6007']

it.each([
  ['no failures', [at(0, [[9, 0]])], notSeen],
  ['old failures', [at(0, [[9, 70]], false)], notSeen],
  ['recent failures', [at(0, [[9, 3]])], inDoubt],
  ['failures that rise, before 6 s are over', [at(0, [[9, 3]]), at(2, [[9, 5]])], inDoubt],
  ['recent failures that have ended', [at(0, [[9, 3]]), at(2, [[9, 3]]), at(6, [[9, 3]])], notSeen],
  [
    'races that another node wins',
    [
      at(0, [
        [9, 3],
        [4, 0],
      ]),
      at(2, [
        [9, 6],
        [7, 0],
      ]),
    ],
    accepted,
  ],
  [
    'a race whose winner wrote before the first read',
    [at(0, [[9, 1]]), at(2, [[9, 5]]), at(6, [[9, 5]])],
    notSeen,
  ],
  ['a single failure', [at(0, [[9, 1]]), at(2, [[9, 1]]), at(6, [[9, 2]])], notSeen],
  ['a node that has started again', [at(0, [[2, 1]]), at(6, [[2, 4, 2]])], accepted],
  [
    'a node that is only in the later read',
    [
      at(0, [[9, 1]]),
      at(6, [
        [9, 1],
        [4, 8],
      ]),
    ],
    notSeen,
  ],
  [
    'failures that rise without a success',
    [
      at(0, [
        [9, 3],
        [4, 1],
      ]),
      at(2, [
        [9, 4],
        [4, 1],
      ]),
      at(6, [
        [9, 7],
        [4, 1],
      ]),
    ],
    { state: 'refused', nodes: ['N1'], failed: 4 },
  ],
])('judges %s, from the first read and from the last', (_, reads, expected) => {
  expect([stateFrom(reads[0], reads), stateFrom(reads.at(-1), reads)]).toEqual([expected, expected])
})

it('ignores a success from before the last 6 s', () => {
  const reads = [at(0, [[8, 0]]), at(2, [[9, 0]]), at(5, [[9, 2]]), at(8, [[9, 4]])]
  expect(stateFrom(reads.at(-1), reads)).toEqual({ state: 'refused', nodes: ['N1'], failed: 4 })
})

it.each([
  [{ healthy: 0, unhealthy: 2, unknown: 1 }, 'refused'],
  [{ healthy: 1, unhealthy: 2, unknown: 0 }, 'not-seen'],
  [{ healthy: 0, unhealthy: 1, unknown: 2 }, 'not-seen'],
])('takes the health %j of an idle etcd as %s', (health, state) => {
  expect(metadataWritesIn(clusterBuilder().set(facts.storeHealth, health).build(), [])).toMatchObject({
    value: { state },
  })
})
