import {
  type CheckContext,
  defineCheck,
  errorRecord,
  facts,
  restatectl,
  type Snapshot,
  valuesOf,
} from '@restate-preflight/core'
import { type ClusterBuilder, clusterBuilder, testTime } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { alive, run as runOnce, sourceOf, testClock } from '../../../test/runs.ts'
import { runChecks } from '../run.ts'
import { awaitedRestarts, type Glimpses, glimpsesAfter, showsLoop } from './restarts.ts'

const noLoop = defineCheck({
  id: 'test/no-loop',
  should: 'no node restarts twice',
  severity: 'high',
  per: 'node',
  facts: { restarts: facts.restarts },
  absence: { handled: ['restarts'] },
  settleMs: 0,
  messages: { loop: { summary: '{node} restarts', unsettles: true } },
  run({ target, available, report }) {
    if ((available('restarts').get(target.id)?.count ?? 0) > 1) report('loop', { node: target.id })
  },
})

/** A symptom: it always finds something while the second node is young. */
const steady = defineCheck({
  id: 'test/steady',
  should: 'caches are current',
  severity: 'critical',
  facts: { idents: facts.ident },
  absence: { handled: ['idents'] },
  transitional: true,
  messages: {
    stale: {
      summary: 'A cache is stale',
      fix: [{ text: 'Patch it:', command: restatectl('metadata', 'patch'), dangerous: true }],
    },
  },
  run({ available, report }) {
    if ((available('idents').get('N2')?.ageSeconds ?? 0) < 9) report('stale', {})
  },
})

/** The seconds of the run at which each node starts. A node is down for the two seconds before. */
type Starts = Readonly<Record<string, readonly number[]>>

const every = (seconds: number, first: number) =>
  Array.from({ length: 50 }, (_, index) => first + index * seconds)

/** A cluster whose nodes have restarted 200 times over the years. */
const clusterAt = (second: number, starts: Starts, hasJoined: boolean, nodes = 3): ClusterBuilder =>
  Object.entries(starts).reduce((builder, [node, times]) => {
    if (times.some((time) => second < time && second >= time - 2)) return builder.down(node)
    const past = times.filter((time) => time <= second)
    const nodeId = hasJoined ? { id: Number(node.slice(1)), generation: 200 + past.length } : null
    const ageSeconds = Math.floor(second - (past.at(-1) ?? -86_400))
    return builder.change(facts.ident, (ident) => ({ ...ident, nodeId, ageSeconds }), node)
  }, clusterBuilder({ nodes }))

/** While the only node is down, a snapshot has no nodes. */
const onlyNodeAt = (second: number, starts: Starts): Snapshot => {
  const snapshot = clusterAt(second, starts, true, 1).build()
  return valuesOf(snapshot, facts.ident).size > 0 ? snapshot : { ...snapshot, nodes: [] }
}

const run = async (
  starts: Starts,
  hasJoined = true,
  checks = [alive, noLoop, steady],
  snapshotAt = (second: number) => clusterAt(second, starts, hasJoined).build(),
) => {
  const { clock } = testClock()
  const seconds = () => (clock.now() - Date.parse(testTime)) / 1_000
  const { report, recording } = await runChecks({
    source: {
      live: true,
      collect: async () => {
        const text = JSON.stringify(snapshotAt(seconds()))
        return JSON.parse(text.replaceAll(testTime, new Date(clock.now()).toISOString())) as Snapshot
      },
    },
    plan: { planned: checks.map((check) => ({ check, required: false, options: {} })), left: [] },
    policy: { failOn: 'high', failOnUnknown: 'required' },
    confirm: 'findings',
    settleMs: 30_000,
    tool: { name: '', version: '', plugins: [] },
    profile: 'default',
    runId: 'r',
    signal: new AbortController().signal,
    clock,
  })
  const causes = report.findings
    .filter(({ causedBy, confirmation }) => causedBy === null && confirmation !== 'transient')
    .map(({ summary }) => summary)
  return { report, recording, causes, seconds: seconds() }
}

describe('a node that restarts in a loop', () => {
  it.each([5, 8, 11, 15, 24])('is the only cause if it starts every %i seconds', async (period) => {
    const { causes, report } = await run({ N2: every(period, -1) })
    expect(causes).toEqual(['n2 (N2) restarts'])
    expect(JSON.stringify(report.findings)).not.toContain('restatectl')
  })

  it('is found if the run starts while all seems well', async () => {
    expect((await run({ N2: every(20, -12) })).causes).toEqual(['n2 (N2) restarts'])
  })

  it('is named in the first line if calls wait', async () => {
    const cluster = clusterBuilder()
      .down('N2')
      .down('N3')
      .set(facts.restarts, { count: 2, seconds: 20 }, 'N2')
    const { report } = await runOnce(sourceOf(cluster).source, [noLoop], 'off')
    expect(report.cluster.impact.problem).toBe('n2 (N2) restarts in a loop')
  })

  it('is found if it never joins', async () => {
    expect((await run({ N2: every(6, -1) }, false)).causes).toEqual(['n2 (N2) restarts'])
  })

  it('is saved with the snapshot', async () => {
    const { recording } = await run({ N2: every(8, -1) })
    expect(Object.keys(recording.facts[facts.restarts.id] ?? {})).toEqual(['N2'])
  })
})

describe('the only node', () => {
  const runAlone = (N1: readonly number[], untilSecond = Infinity) =>
    run({}, true, [noLoop], (second) => onlyNodeAt(Math.min(second, untilSecond), { N1 }))

  it('is found in a loop', async () => {
    expect((await runAlone(every(17, -3))).causes).toEqual(['n1 (N1) restarts'])
  })

  it('passes after one more restart', async () => {
    expect((await runAlone([-3, 8])).report.gate.exitCode).toBe(0)
  })

  it('is awaited for ten seconds if it stays down', async () => {
    const { causes, seconds } = await runAlone([-3, 8], 7)
    expect(causes).toEqual([])
    expect(seconds).toBeLessThan(20)
  })
})

it('is inconclusive if a node has yet to find out what an optional check needs', async () => {
  const early = { ...steady, run: ({ unknown }: CheckContext) => unknown(errorRecord('RP6009')) }
  const { report, seconds } = await run({}, true, [alive, early])
  expect({ verdict: report.verdict, seconds }).toEqual({ verdict: 'inconclusive', seconds: 60 })
})

describe('deliberate restarts in an old cluster', () => {
  it.each<[string, Starts, number]>([
    ['none', {}, 0],
    ['one before the run', { N2: [-1] }, 24],
    ['one during the run', { N1: [-1], N2: [5] }, 30],
    ['a rolling restart', { N1: [-1], N2: [7], N3: [15] }, 40],
    ['a second one right after the first', { N2: [-1, 6] }, 31],
  ])('pass: %s', async (_, starts, expectedSeconds) => {
    const { causes, seconds } = await run(starts)
    expect({ causes, seconds }).toEqual({ causes: [], seconds: expectedSeconds })
  })
})

describe('the reads of a run', () => {
  /** The second of a read, and the generation and age of N2, which is down without them. */
  type Read = readonly [second: number, generation?: number, ageSeconds?: number]

  const remember = (reads: readonly Read[]): Glimpses => {
    let glimpses: Glimpses = new Map()
    for (const [second, generation, ageSeconds = 0] of reads) {
      const builder = clusterBuilder()
      if (generation === undefined) builder.down('N2')
      else
        builder.change(
          facts.ident,
          (ident) => ({ ...ident, nodeId: { id: 2, generation }, ageSeconds }),
          'N2',
        )
      const endedAt = new Date(Date.parse(testTime) + second * 1_000).toISOString()
      glimpses = glimpsesAfter(glimpses, { ...builder.build(), endedAt })
    }
    return glimpses
  }

  it.each([
    [20, true],
    [600, false],
  ])('take restarts that are %i seconds apart as a loop: %s', (gap, isLoop) => {
    expect(showsLoop(remember([0, 1, 2, 3].map((count) => [count * gap, 3 + count, 10 - count])))).toBe(
      isLoop,
    )
  })

  it.each<[string, readonly Read[], readonly string[]]>([
    [
      'has kept running',
      [
        [0, 3, 5],
        [5, 3, 10],
      ],
      [],
    ],
    [
      'has started again between two reads',
      [
        [0, 3, 5],
        [5, 4, 1],
      ],
      ['n2 (N2) to keep running'],
    ],
    ['did not answer in between', [[0, 3, 5], [2], [5, 3, 10]], ['n2 (N2) to keep running']],
  ])('decide whether to wait for a young node with few starts that %s', (_, reads, awaited) => {
    expect(awaitedRestarts(remember(reads), clusterBuilder().build())).toEqual(awaited)
  })
})
