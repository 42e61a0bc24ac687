import { facts } from '@restate-preflight/core'
import { type ClusterBuilder, clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { waitFor, type WaitOutcome } from './wait-for.ts'

const startNode = (ageSeconds: number, builder = clusterBuilder()): ClusterBuilder =>
  builder.change(facts.ident, (ident) => ({ ...ident, ageSeconds }), 'N1')

const takeForDead = (builder: ClusterBuilder): ClusterBuilder =>
  builder.change(
    facts.gossip,
    ({ nodes }) => ({
      nodes: nodes.map((node) => (node.id === 1 ? { ...node, state: 'dead' as const } : node)),
    }),
    'N2',
  )

/** Gossip is only read on request. The wait is aborted with `cause` after the last of the reads. */
const wait = (reads: readonly ClusterBuilder[], cause = 'deadline'): Promise<WaitOutcome> => {
  const ending = new AbortController()
  let count = 0
  return waitFor({
    conditions: [{ kind: 'state', word: 'serving' }],
    holdMs: 0,
    signal: ending.signal,
    clock: {
      now: () => 1_000 * count,
      random: () => 0.5,
      sleep: async () => {
        if (count >= reads.length) ending.abort(cause)
      },
    },
    source: {
      live: true,
      collect: async ({ needs }) => {
        const snapshot = reads[Math.min(count++, reads.length - 1)]!.build()
        const { [facts.gossip.id]: _, ...others } = snapshot.facts
        return needs.has(facts.gossip.id) ? snapshot : { ...snapshot, facts: others }
      },
    },
  })
}

it.for([
  ['nodes that have run for long', 1, [clusterBuilder()]],
  ['an only node that has just started', 1, [startNode(1, clusterBuilder({ nodes: 1 }))]],
  ['a node that all others see at once', 2, [startNode(1), startNode(2)]],
  ['a node that a peer takes for dead', 3, [startNode(1), takeForDead(startNode(20)), startNode(21)]],
  ['a peer that never notices it', 3, [startNode(1), takeForDead(startNode(59)), takeForDead(startNode(60))]],
  ['gossip that cannot be read', 3, [1, 9, 10].map((age) => startNode(age).lose(facts.gossip, 'N2'))],
] as const)('with %s, serving is met after %i reads', async ([, polls, reads]) => {
  const outcome = await wait(reads)
  expect(outcome).toMatchObject({ end: 'met', polls })
  expect(outcome.notes).toBeUndefined()
})

it('passes at the deadline if nothing else is missing, and says so', async () => {
  expect(await wait([startNode(1), takeForDead(startNode(2))])).toMatchObject({
    met: true,
    notes: ['The time ran out: n1 (N1) has just started, and other nodes may not see it as alive yet.'],
  })
})

it('passes at the deadline while leaders move back to the node, but not if they stay away', async () => {
  const leaderless = startNode(5)
  for (const key of ['N1', 'N2', 'N3'])
    leaderless.change(
      facts.clusterState,
      (view) => ({ ...view, nodes: view.nodes.map((node) => ({ ...node, partitions: [] })) }),
      key,
    )
  expect(await wait([startNode(1), leaderless])).toMatchObject({
    met: true,
    notes: [expect.any(String), expect.stringContaining('is now settling')],
  })
  expect(await wait([startNode(1), ...Array<ClusterBuilder>(10).fill(leaderless)])).toMatchObject({
    end: 'deadline',
  })
})

it('does not pass if a node fails meanwhile, or if it is interrupted', async () => {
  expect(await wait([startNode(1), startNode(2).down('N3')])).toMatchObject({ end: 'deadline' })
  expect(await wait([takeForDead(startNode(1))], 'SIGINT')).toMatchObject({ end: 'interrupted' })
})
