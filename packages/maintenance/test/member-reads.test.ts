import { facts, type Snapshot } from '@restate-preflight/core'
import { instantOf, readStoreMembers } from '@restate-preflight/core/host'
import { runChecks } from '@restate-preflight/engine'
import { withMemberReads } from '@restate-preflight/engine/parts'
import { clusterBuilder, memberReads, type MembersShape } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { askCluster } from '../src/can-i/ask.ts'
import { canI } from '../src/can-i/can-i.ts'

const signal = new AbortController().signal
const request = { needs: new Set([facts.memberReads.id]), signal }

/** A cluster whose counters rise with its clock. From `restartsAtMs` on, N1 is a new process. */
const running = (shape: MembersShape, restartsAtMs = Infinity) => {
  let nowMs = 0
  const state: { previous: Snapshot['facts'] } = { previous: {} }
  const clock = { now: () => nowMs, random: () => 0, sleep: async (ms: number) => void (nowMs += ms) }
  const collect = async (): Promise<Snapshot> => {
    const cluster = clusterBuilder({ nodes: shape.nodes ?? 3 })
    for (const own of memberReads({ ...shape, reads: Math.floor(nowMs / 2_000) + 1 }).at(-1)?.nodes ?? []) {
      const { node, fsync, reads, writes, recentWrites } = own
      const indexes = { applied: String(own.applied), committed: String(own.committed) }
      cluster.change(
        facts.metrics,
        ({ recentWrites: _, ...all }) => ({
          ...all,
          uploads: { succeeded: 9, failed: 1 },
          timings: { fsync, reads, writes },
          ...(recentWrites && { recentWrites }),
        }),
        node,
      )
      cluster.change(
        facts.metadataServer,
        (all) => ({ ...all, raft: all.raft && { ...all.raft, ...indexes } }),
        node,
      )
    }
    if (nowMs >= restartsAtMs)
      cluster.change(facts.ident, (own) => ({ ...own, nodeId: { id: 1, generation: 2 } }), 'N1')
    return { ...cluster.build(), ...state, takenAt: instantOf(nowMs), endedAt: instantOf(nowMs) }
  }
  return { source: { live: true, collect }, clock, state }
}

const idle = { N1: null, N2: null, N3: null }
const quick = { medianMs: 3, longestMs: 40 }
const writing = (medianMs: number | null, longestMs: number): MembersShape => ({
  fsyncMs: idle,
  recentWrites: { N1: quick, N2: quick, N3: { medianMs, longestMs } },
})

it.each<[string, MembersShape, string, number]>([
  ['a sound member', {}, 'sound', 2_000],
  ['an idle cluster', { fsyncMs: idle, readMs: idle }, 'unknown', 2_000],
  ['one hiccup', { fsyncMs: { N3: [900, 4] } }, 'sound', 4_000],
  ['a slow disk', { fsyncMs: { N3: 700 } }, 'weak', 4_000],
  ['a slow disk with recent writes', { ...writing(700, 710), fsyncMs: { N3: 700 } }, 'weak', 2_000],
  ['an fsync that outlasts a pause', { fsyncMs: { N3: [null, 3_900] } }, 'weak', 8_000],
  ['a follower that stays behind', { behind: ['N3'] }, 'stuck', 8_000],
])('reads no longer than it takes to judge %s', async (_, shape, state, ms) => {
  const { source, clock } = running(shape)
  const snapshot = await withMemberReads(source, clock).collect(request)
  expect([readStoreMembers(snapshot).members[2]?.state, clock.now()]).toEqual([state, ms])
})

it.each([
  ['slow', 700, 4_000],
  ['stalled', [700, 4], 4_000],
  ['stalled', 4, 2_000],
])(
  'finds a disk %s if its quantiles show one long write, and its fsyncs take %j ms',
  async (expected, N3, ms) => {
    const { source, clock } = running({ ...writing(null, 707), fsyncMs: { N3 } })
    const { members } = readStoreMembers(await withMemberReads(source, clock).collect(request))
    expect(members[2]?.state).toBe('weak')
    expect([members[2]?.slowness?.stalls ? 'stalled' : 'slow', clock.now()]).toEqual([expected, ms])
  },
)

it.each([
  [false, 2_000],
  [true, 8_000],
])('waits after an old failed upload only if it watches uploads: %s', async (watchesUploads, ms) => {
  const { source, clock } = running({})
  await withMemberReads(source, clock, { watchesUploads }).collect(request)
  expect(clock.now()).toBe(ms)
})

it('counts the pauses in the duration of a run', async () => {
  const { source, clock } = running({ fsyncMs: { N3: 700 } })
  const { report } = await runChecks({
    source,
    clock,
    signal,
    plan: { planned: [], left: [] },
    also: [facts.memberReads],
    policy: { failOn: 'high', failOnUnknown: 'required' },
    confirm: 'findings',
    tool: { name: 'restate-preflight', version: '0.1.3', plugins: [] },
    profile: 'audit',
    runId: 'r',
  })
  expect(report.run).toMatchObject({ durationMs: 4_000, endedAt: instantOf(clock.now()) })
})

it('does not wait in a run that does not ask for the figures', async () => {
  const { source, clock } = running({ fsyncMs: { N3: 700 } })
  const snapshot = await withMemberReads(source, clock).collect({ needs: new Set(), signal })
  expect([readStoreMembers(snapshot).members, clock.now()]).toEqual([[], 0])
})

it('has no figures of a node that has restarted between the reads', async () => {
  const { source, clock } = running({}, 1_000)
  const [first] = readStoreMembers(await withMemberReads(source, clock).collect(request)).members
  expect(first).toMatchObject({ state: 'unknown', fsyncMs: null, readMs: null, failedWrites: null })
})

it('compares a frequent run with the previous one, without waiting', async () => {
  const { source, clock, state } = running({ fsyncMs: { N3: 700 } })
  state.previous = (await withMemberReads(source, clock, { continues: true }).collect(request)).facts
  await clock.sleep(60_000 - clock.now())
  const snapshot = await withMemberReads(source, clock, { continues: true }).collect(request)
  expect([readStoreMembers(snapshot).members[2]?.state, clock.now()]).toEqual(['weak', 60_000])
})

const disks = {
  quick: writing(3, 40),
  slow: writing(700, 710),
  stall: writing(3, 2_900),
  idle: { fsyncMs: idle, recentWrites: {} },
}

it.each([
  ['slow idle idle idle idle idle idle quick', 'slow slow slow slow slow slow slow -'],
  ['stall quick quick stall quick quick quick stall', `once once - ${'repeatedly '.repeat(4)}repeatedly`],
  ['stall quick quick quick quick quick stall', 'once once - - - - once'],
  ['stall stall idle idle', 'once once once -'],
  ['stall quick stall quick quick quick quick quick quick', `once once ${'repeatedly '.repeat(6)}-`],
])('follows a disk through the minutes %s', async (minutes, expected) => {
  const shape = {}
  const { source, clock, state } = running(shape)
  const seen = []
  for (const disk of minutes.split(' ') as (keyof typeof disks)[]) {
    Object.assign(shape, disks[disk])
    const snapshot = await withMemberReads(source, clock, { continues: true }).collect(request)
    const slowness = readStoreMembers(snapshot).members[2]?.slowness
    seen.push(slowness ? (slowness.stalls ?? 'slow') : '-')
    state.previous = snapshot.facts
    await clock.sleep(60_000)
  }
  expect(seen.join(' ')).toBe(expected)
})

describe('can-i stop', () => {
  const ask = (shape: MembersShape, id: number) =>
    askCluster({
      ...running(shape),
      checks: [],
      questionFor: () => ({ step: 'stop', nodes: new Set([id]) }),
      waitMs: 0,
      signal,
    })

  it.each([
    [2, 'no', 0],
    [3, 'yes', 2_000],
  ])('with %i nodes says %s after measuring the disks for %i ms', async (nodes, answer, ms) => {
    const { source, clock } = running({ nodes })
    const question = { step: 'stop', nodes: { names: ['N1'] }, checks: [] } as const
    const { report } = await canI({
      ...question,
      tool: { name: 'restate-preflight', version: '0' },
      source,
      clock,
      signal,
    })
    expect([report.answer, clock.now()]).toEqual([answer, ms])
  })

  it('measures the disks for the largest sets, although the answer is no at once', async () => {
    const { source, clock } = running({ nodes: 4, fsyncMs: { N4: 700 } })
    const question = { step: 'stop', nodes: { names: ['N1', 'N2'] }, withLargest: true, checks: [] } as const
    const { report } = await canI({
      ...question,
      tool: { name: 'restate-preflight', version: '0' },
      source,
      clock,
      signal,
    })
    expect([report.answer, report.largest?.sets]).toEqual(['no', [['N4']]])
  })

  it('lets a slow node stop although writes then need another slow node', async () => {
    const shape = { nodes: 4, fsyncMs: { N1: 700, N2: 700 } }
    expect([await ask(shape, 1), await ask(shape, 3)]).toMatchObject([
      { answer: 'yes' },
      { rule: 'member-slow' },
    ])
  })

  it.each([
    [1, ['Writes will need the disk of n3 (N3), which was not measured: no recent write was seen.']],
    [3, []],
  ])('notes an unmeasured disk only if the stop of N%i relies on it', async (id, expected) => {
    const { answer, notes } = await ask({ fsyncMs: idle, recentWrites: { N1: quick, N2: quick } }, id)
    expect([answer, notes.filter((note) => note.includes('disk'))]).toEqual(['yes', expected])
  })

  it('notes no unmeasured disk that the quorums can do without', async () => {
    const recentWrites = { N1: quick, N2: quick, N3: quick, N4: quick }
    const { answer, notes } = await ask(
      { nodes: 5, fsyncMs: { ...idle, N4: null, N5: null }, recentWrites },
      4,
    )
    expect([answer, notes.filter((note) => note.includes('disk'))]).toEqual(['yes', []])
  })

  it.each<[string, MembersShape, readonly string[], string]>([
    ['a slow disk', { fsyncMs: { N1: 700 } }, [], 'yes member-slow member-slow'],
    ['a slow disk that is accepted', { fsyncMs: { N1: 700 } }, ['weak-members'], 'yes yes yes'],
    ['a slow disk and few calls', disks.slow, [], 'member-slow member-slow yes'],
    ['a disk that stalls', disks.stall, [], 'member-slow member-slow yes'],
    ['a slow link', { readMs: { N3: 400 } }, [], 'member-slow member-slow yes'],
    ['two slow disks', { fsyncMs: { N1: 700, N2: 700 } }, [], 'yes yes member-slow'],
    ['equally slow disks', { fsyncMs: { N1: 700, N2: 500, N3: 900 } }, [], 'yes yes yes'],
    ['a slow disk that no quorum depends on', { nodes: 5, fsyncMs: { N5: 700 } }, [], 'yes yes yes'],
    ['no figures', { fsyncMs: idle, readMs: idle }, [], 'yes yes yes'],
    ['a stuck follower', { behind: ['N3'] }, ['weak-members'], 'member-stuck member-stuck yes'],
  ])('answers for each node with %s', async (_, shape, accepted, expected) => {
    const answers = []
    for (const id of [1, 2, 3]) {
      const questionFor = () => ({ step: 'stop', nodes: new Set([id]), accepted }) as const
      const { answer, rule } = await askCluster({
        ...running(shape),
        checks: [],
        questionFor,
        waitMs: 0,
        signal,
      })
      answers.push(answer === 'not-now' ? rule : answer)
    }
    expect(answers.join(' ')).toBe(expected)
  })
})
