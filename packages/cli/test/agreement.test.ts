import { lifecycleOf, type Recording, waitingLeaders } from '@restate-preflight/core/host'
import {
  parseCondition as waitCondition,
  isAvailable,
  isServiceOutage,
  recordedSource,
  type Report,
  waitFor,
} from '@restate-preflight/engine'
import { openHistory } from '@restate-preflight/history'
import { canI, rollThrough } from '@restate-preflight/maintenance'
import { headlineOf, pretty, statusPretty } from '@restate-preflight/reporters'
import { sampleClusters } from '@restate-preflight/testkit/internal'
import { scenarios as simulated, simulate } from '@restate-preflight/testkit/simulation'
import { describe, expect, it } from 'vitest'
import { temporaryFolder } from './folder.ts'
import { judge, statusOf } from './judge.ts'
import { recordingOf, scenarios } from './scenarios.ts'
import { checkSimulated } from './simulated.ts'
import { outages, replayed } from './outage-clusters.ts'

const { alertConditionOf, timelineOf } = await import('@restate-preflight/server')

describe('all commands agree on whether callers are affected', () => {
  it.each(Object.entries(outages))('if %s', async (_, snapshot) => {
    expect(await agreedOn(snapshot)).not.toEqual([])
  })

  it.each(scenarios)('in the recording %s', async (name) => {
    const kinds = await agreedOn(recordingOf(name))
    if (name.includes('healthy')) expect(kinds).toEqual([])
  })

  it.each(sampleClusters().map((snapshot, index) => [index, snapshot] as const))(
    'in sample cluster %i',
    async (_, snapshot) => {
      expect(await agreedOn(snapshot)).toEqual([
        ...new Set(lifecycleOf(snapshot).outages.map(({ kind }) => kind)),
      ])
    },
  )

  it.each(Object.entries(simulated))(
    'in the simulation %s',
    async (name, { cluster: options, steps, through }) => {
      await using cluster = await simulate({ ...options, from: 'waiting' })
      await cluster.run(steps)
      const hangs = steps.some((step) => step.do === 'hang')
      const { recording } = await checkSimulated(cluster, {
        through,
        confirm: 'off',
        ...(hangs && { patienceMs: 1_000 }),
      })
      const kinds = await agreedOn(recording)
      if (name === 'healthy') expect(kinds).toEqual([])
    },
  )
})

/** Runs every command on the same reads, asserts that none contradicts the outages of `check`, and returns their kinds. */
const agreedOn = async (recording: Recording): Promise<readonly string[]> => {
  const report = await judge(recording)
  const { outages = [], impact, lifecycle } = report.cluster
  const isBlind = lifecycle.state === 'no-contact'
  const isAffected = outages.length > 0
  const isClusterAffected = outages.some((outage) => !isServiceOutage(outage))

  expect(impact.problem !== null).toBe(isAffected || isBlind)
  const status = await statusOf(recording)
  expect(status.cluster.outages).toEqual(outages)
  expect(isAvailable(report)).toBe(!isAffected && !isBlind)
  expect(alertConditionOf(report)?.affectsCalls ?? false).toBe(isAffected)
  expect(await recorded(report)).toEqual({
    percent: isAffected || isBlind ? 0 : 100,
    showsOutage: isAffected,
  })
  if (isAffected) {
    expect(report.gate.passed).toBe(false)
    expect(headlineOf(report).answer).toContain(impact.problem)
    expect([pretty(report), statusPretty(status)].filter((screen) => screen.startsWith('✓'))).toEqual([])
  }

  // A deployment or a restart may be the cure for a handler, so only outages of the cluster hold up these commands.
  const isServing = await waitsEnd(recording)
  if (isClusterAffected) {
    expect(lifecycle.state).not.toBe('serving')
    expect(isServing).toEqual({ wait: false, plan: false })
    expect(
      (await claimsOfCanI(recording)).filter((claim) => /keeps working|stay available/.test(claim)),
    ).toEqual([])
  } else if (lifecycle.state === 'serving' && waitingLeaders(recording).length === 0) {
    expect(isServing.wait).toBe(true)
  }
  return [...new Set(outages.map(({ kind }) => kind))]
}

/** Whether `wait --for serving` is met, and whether a plan ends whose nodes have all restarted. */
const waitsEnd = async (recording: Recording) => {
  const serving = waitCondition('serving', [])
  const { met } = await waitFor({
    ...replayed(recording),
    conditions: serving === undefined ? [] : [serving],
    holdMs: 0,
  })
  const { stoppedBy } = await rollThrough({
    ...replayed(recording),
    checks: [],
    to: undefined,
    done: recording.nodes.map(({ key }) => key),
    waitMs: 3_000,
    restart: async () => 1,
    onDone: () => undefined,
    onEvent: () => undefined,
  })
  return { wait: met, plan: stoppedBy === null }
}

/** The reason of each yes for stopping one node. */
const claimsOfCanI = async (recording: Recording): Promise<readonly string[]> => {
  const answers = await Promise.all(
    recording.nodes
      .filter(({ registered }) => registered)
      .map(({ key }) =>
        canI({
          ...replayed(recording),
          source: recordedSource(recording),
          tool: { name: 'restate-preflight', version: '0.0.0' },
          checks: [],
          step: 'stop',
          nodes: { names: [key] },
        }),
      ),
  )
  return answers.flatMap(({ report }) => (report.answer === 'yes' ? report.because : []))
}

/** The timeline shows these outages as the state of the cluster. */
const statesOfOutages = [
  'split',
  'unprovisioned',
  'provisioning',
  'forming',
  'bootstrapping',
  'metadata-unavailable',
]

/** What the dashboard shows after two runs with this result. */
const recorded = async (report: Report) => {
  await using folder = await temporaryFolder()
  await using history = await openHistory(folder.file('history.db'))
  const from = Date.now() - 120_000
  const runs = [1, 60_000].map((ms): Report => {
    const at = new Date(from + ms).toISOString()
    return { ...report, run: { ...report.run, id: `run-${ms}`, cluster: 'shop', startedAt: at, endedAt: at } }
  })
  for (const run of runs) await history.record({ report: run })
  const cluster = { name: 'shop', status: null, report: runs.at(-1) ?? null, others: [] }
  const timeline = await timelineOf(history, cluster, { from, now: from + 120_000, maxPauseMs: 120_000 }, {})
  return {
    percent: timeline?.availability?.percent,
    showsOutage: timeline?.events.some(
      ({ kind, value }) => kind === 'outage' || (kind === 'cluster' && statesOfOutages.includes(value)),
    ),
  }
}
