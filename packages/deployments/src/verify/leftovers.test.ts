import { facts } from '@restate-preflight/core'
import { handlerDoubts, handlerOutages } from '@restate-preflight/core/host'
import { type Behavior, type Call, calls, some } from '@restate-preflight/engine/test/traffic'
import { type ClusterBuilder, deployment } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { error, hang, later, poll, retry, wait } from '../../test/agreement/parts.ts'
import { at, first, old, readAt, second, watched } from '../../test/releases.ts'

/** What `check` finds at any of these times. */
const findings = (all: readonly (readonly Call[])[], times: readonly number[]): readonly string[] => [
  ...new Set(
    times.map((now) => {
      const snapshot = readAt(all.flat(), now)
      const outages = handlerOutages(snapshot).filter(({ hasLasted }) => hasLasted)
      return [...outages.map(() => 'outage'), ...handlerDoubts(snapshot).map(({ because }) => because)].join()
    }),
  ),
]

const every = (seconds: number, from: number, to: number): readonly number[] =>
  Array.from({ length: (to - from) / seconds }, (_, index) => from + index * seconds)

describe('calls that hang since before a rollback', () => {
  const quick = { ...wait, takes: 2 }
  const times = [60, 1_000, 4_000, 80_000, 100_000]
  const since = (how: Parameters<typeof calls>[2]) => [
    ...calls(60, [0, 60], how),
    ...calls(1_000, [60, 100_000], how),
  ]

  it.for([wait, hang])('stay a finding beyond the first day, and do not stop verify: %o', async (how) => {
    const all = [calls(100, [-600, -30], quick), calls(12, [-30, -5], how), since(quick)]
    expect(findings(all, times)).toEqual(['left-hanging'])
    expect(await watched(all)).toMatchObject({ exitCode: 0 })
  })

  it.for([
    [1, Infinity],
    [1, 200_000],
    [3, 7_200],
    [20, 7_200],
    [20, Infinity],
  ] as const)('are quiet if %i of 20 workflows usually wait for a person, for %d s', ([share, takes]) => {
    const how = some(share, 20, { ...wait, takes })
    expect(findings([calls(3_000, [-300_000, 0], how), since(how)], times).join()).not.toContain('hanging')
  })
})

describe('errors in every third call', () => {
  const usual = later(800, [0, 1_600], (index) => (index % 300 === 100 ? error : {}))

  it.for([
    ['are a finding if they are few and known', 13, error, 'few-errors'],
    ['are an outage if they go on', 40, error, 'outage'],
    ['are an outage if they are new', 13, { error: '[500] disk full' }, 'outage'],
  ] as const)('%s', ([, count, how, expected]) => {
    const burst = later(count, [1_600, 1_600 + 2 * count], some(1, 3, how))
    expect(findings([usual, burst], [8_801 + 2 * count])).toEqual([expected])
  })
})

describe('calls that run again after an error, and have had no answer', () => {
  const cutOff = (seconds: number): Behavior => ({
    ...hang,
    deployment: null,
    shows: {
      changed: [seconds, seconds],
      error: { status: 500, code: 'RT0010', reason: 'stream error', kind: 0 },
    },
  })

  // nginx buffers each request for 60 s, and then resets most of them.
  it.for([100, 130, 150])('stay an outage after %d s, although a few have ended at last', (now) => {
    const all = calls(now / 2, [0, now], (index) => {
      const failedAgo = now - 2 * index - 61
      return failedAgo < 0 || [25, 34].includes(index) ? { takes: 60 } : cutOff(failedAgo)
    })
    expect(findings([all], [now])).toEqual(['outage'])
  })

  it('are quiet after one restart of a slow service', () => {
    expect(findings([calls(2, [0, 2], { takes: 60 }), calls(20, [70, 90], cutOff(30))], [130])).toEqual([''])
  })
})

/** These calls, of which one ends every `seconds` from the time `from` on. */
const queued = (all: readonly Call[], seconds: number, from = -Infinity): readonly Call[] => {
  let free = from
  return all.map((call) => ({ ...call, takes: (free = Math.max(free, call.at) + seconds) - call.at }))
}

describe('a queue from before the release', () => {
  const jobs = queued([...calls(150, [-20, -19], wait), ...calls(100, [-19, 181], wait)], 0.4)

  it('is not stuck while the old deployment works it off', async () => {
    expect(findings([jobs], every(2, 1, 121)).join()).not.toContain('outage')
    expect(await watched([jobs])).toMatchObject({ exitCode: 0 })
  })

  it('does not excuse new calls that never end', async () => {
    const broken = jobs.map((call) => (call.at > 0 ? { ...call, ...wait } : call))
    expect(await watched([broken], { forMs: 180_000 })).toMatchObject({ exitCode: 1 })
  })

  const behindKeys = (healedAt: readonly number[], seconds: number) =>
    healedAt.map((from, key) =>
      queued(
        calls(50, [-42 + key, 158 + key], (index) => (index === 0 ? retry : { open: 'behind-call' })),
        seconds,
        from,
      ),
    )

  it.for([[[1, 1, 1, 1]], [[2, 6, 11, 18]]] as const)(
    'lets a rollback pass that frees its keys after %j s',
    async ([times]) => {
      const all = [calls(200, [-240, -40], { takes: 0.9 }), ...behindKeys(times, 0.9)]
      expect(await watched(all)).toMatchObject({ exitCode: 0 })
    },
  )

  it('fails a release with which it grows', async () => {
    const all = [calls(200, [-240, -40], { takes: 0.9 }), ...behindKeys([1, 1, 1, 1], 6)]
    expect(await watched(all)).toMatchObject({ exitCode: 1 })
    expect(findings(all, every(10, 1, 121))).toEqual(['outage'])
  })

  it('is not made of a slow minority', async () => {
    const all = [old(1_200, some(1, 20, { takes: 200 })), calls(240, [0, 120], hang)]
    expect((await watched(all)).seconds).toBeLessThan(20)
  })
})

describe('a release during an incident, with an overlap', () => {
  const other = { error: '[500] disk full' }
  const third = some(1, 3, error)

  it.for([
    ['passes if the error ends with the old code', error, error, {}, 0],
    ['passes if a third of the old calls failed', third, third, {}, 0],
    ['fails if it keeps the error', error, error, error, 1],
    ['fails if it keeps the error in some calls', error, error, third, 1],
    ['fails for a new error during the overlap', error, other, {}, 1],
    [
      'fails for an error during the overlap if the incident was over',
      (index: number) => (index < 5 ? error : {}),
      error,
      {},
      1,
    ],
  ] as const)('%s', async ([, before, during, after, exitCode]) => {
    const all = [
      calls(200, [-170, -30]),
      calls(42, [-30, 0], before),
      calls(20, [0, 14], during),
      calls(200, [14, 154], after),
    ]
    const report = await watched([all.flat().map((call) => ({ ...call, deployment: 'dp_2' }))], {
      from: 10,
      overlapMs: 5_000,
    })
    expect(report).toMatchObject({ exitCode })
    expect(report.seconds).toBeLessThan(60)
  })
})

describe('four of 14 earlier calls that succeeded after retries', () => {
  const scene = (how: Behavior) => [
    calls(14, [-1_400, 0], (index) => ([3, 4, 9, 10].includes(index) ? { ...poll, takes: 150 } : {})),
    calls(4, [0, 4], how),
  ]

  it('are not polling if rollbacks have healed them', async () => {
    const broken = [-1_100, -500].map((time) => deployment({ id: `dp${time}`, createdAt: at(time) }))
    const change = (cluster: ClusterBuilder) =>
      cluster.set(facts.deployments, [...broken, { ...first, createdAt: at(-310) }, second])
    expect(await watched(scene(retry), { change })).toMatchObject({ exitCode: 1 })
  })

  it('are polling if they stayed on their code', async () => {
    expect(await watched([...scene(poll), calls(10, [0, 10])], { minCalls: 14 })).toMatchObject({
      exitCode: 0,
    })
  })
})
