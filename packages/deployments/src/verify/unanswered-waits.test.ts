import { facts } from '@restate-preflight/core'
import { handlerDoubts, handlerOutages } from '@restate-preflight/core/host'
import type { CallGroup } from '@restate-preflight/core/model'
import { type Behavior, type Call, calls } from '@restate-preflight/engine/test/traffic'
import type { ClusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { limited, wait } from '../../test/agreement/parts.ts'
import { released, type Scene, watched } from '../../test/releases.ts'

const waitFor = (name: string): Behavior => ({ ...wait, shows: { position: { kind: 'signal', name } } })
const [review, payment] = [waitFor('review'), waitFor('payment')]

/** Two calls a second, of which one in `every` behaves like this. */
const arrive = (from: number, to: number, every: number, how = review): Call[] =>
  calls(2 * (to - from), [from, to], (index) => ((index + 1) % every === 0 ? how : {}))

/** A fifth of the calls wait, except in a lull that shows how quick the others are. */
const lastMinute = [...arrive(-60, -45, 4), ...arrive(-45, -30, Infinity), ...arrive(-30, 0, 3)]

/** A restart fails the attempts of all open calls. Restate counts the next attempt and the suspension as changes. */
const restart = (cluster: ClusterBuilder, now: number): ClusterBuilder => {
  const idle = now < 60 ? now - 0.05 : now - 60
  const interrupt = (group: CallGroup): CallGroup =>
    group.state === 'waiting' && group.started[1] > now
      ? { ...group, erredSeconds: now + 0.1, changed: [idle, idle] }
      : group
  return cluster.change(facts.outcomes, (all) => ({ ...all, groups: (all.groups ?? []).map(interrupt) }))
}

const inPlace = (all: readonly Call[]) =>
  watched([all.map((call) => ({ ...call, deployment: 'dp_2' }))], { change: restart })

describe.for([
  ['at a new address', (all: readonly Call[]) => watched([all])],
  ['in place', inPlace],
] as const)('a release %s, while earlier calls still wait for a promise,', ([, verify]) => {
  it('passes if about the same share of its calls wait for it, and names the wait', async () => {
    const report = await verify([...lastMinute, ...arrive(0, 130, 4)])
    expect(report).toMatchObject({ exitCode: 0 })
    expect(report.notes.join()).toContain(
      'Calls to Cart/add wait for the promise or signal "review". The code after it',
    )
  })

  it('passes if only one earlier call waits', async () => {
    const one = { at: -100, ...review }
    expect(await verify([...arrive(-300, 130, Infinity), one])).toMatchObject({ exitCode: 0 })
  })

  it('passes if the promise is now answered, although slowly', async () => {
    const all = [...arrive(-600, 0, 12), ...arrive(0, 130, 12, { ...review, takes: 5 })]
    expect(await verify(all)).toMatchObject({ exitCode: 0 })
  })

  it.for<readonly [string, string, readonly Call[]]>([
    ['all of its calls wait', 'review', [...arrive(-600, 0, 5), ...arrive(0, 130, 1)]],
    ['all of them wait for another', 'payment', [...arrive(-600, 0, 5), ...arrive(0, 130, 1, payment)]],
    ['the same share waits for another', 'payment', [...arrive(-600, 0, 5), ...arrive(0, 130, 5, payment)]],
    ['all of them wait after a lull', 'review', [...lastMinute, ...arrive(0, 130, 1)]],
    ['half of them wait instead of a few', 'review', [...arrive(-600, 0, 20), ...arrive(0, 130, 2)]],
    [
      'as many again wait for another promise',
      'payment',
      [...lastMinute, ...arrive(0, 130, 5), ...calls(65, [0, 130], payment)],
    ],
    [
      'all of them wait, and the earlier ones were answered after minutes',
      'review',
      [...arrive(-900, 0, 5, { ...review, takes: 200 }), ...arrive(0, 130, 1)],
    ],
  ])('is undecided if %s, and names the promise', async ([, name, all]) => {
    const { exitCode, because, nextSteps } = await verify(all)
    expect([exitCode, because]).toEqual([
      3,
      expect.stringContaining(`more calls to Cart/add wait for the promise or signal "${name}" than before`),
    ])
    expect(nextSteps.map(({ text }) => text).join()).toContain('outages: { Cart/add: { duration: 7d } }')
  })

  it('passes if each call waits for a promise with its own name', async () => {
    const named = arrive(-120, 130, 5).map((call) =>
      call.open === undefined ? call : { ...call, ...waitFor(`review-${call.at}`) },
    )
    expect(await verify(named)).toMatchObject({ exitCode: 0 })
  })

  it('does not pass if half of its calls hang in a step', async () => {
    const hanging = calls(260, [0, 130], { takes: Infinity, open: 'in-step' })
    expect(await verify([...arrive(-600, 130, 3), ...hanging])).toMatchObject({
      exitCode: 3,
      because: expect.stringContaining('are in a step'),
    })
  })

  it('needs calls of its own', async () => {
    expect(await verify(arrive(-600, 0, 20))).toMatchObject({ exitCode: 3 })
  })

  it.for<readonly [string, readonly Call[]]>([
    ['they were too rare to be usual', [...arrive(-600, 0, 300), ...arrive(0, 130, 1)]],
    [
      'these calls are from an incident that was over',
      [
        ...arrive(-600, -400, Infinity),
        ...arrive(-400, -200, 2),
        ...arrive(-200, 0, Infinity),
        ...arrive(0, 130, 5),
      ],
    ],
    ['most earlier calls waited too', [...arrive(-600, -560, Infinity), ...arrive(-560, 130, 1)]],
  ])('fails if %s', async ([, all]) => {
    expect(await verify(all)).toMatchObject({ exitCode: 1 })
  })
})

it('counts the earlier waits that Restate 1.6 shows as retried after two restarts', async () => {
  const interrupted: Behavior = { takes: Infinity, open: 'retrying', shows: { erredSeconds: 60 } }
  const all = [arrive(-200, -100, 5, interrupted), arrive(-100, 0, 5), arrive(0, 30, 1)]
  expect(await watched(all, { from: 20, forMs: 0 })).toMatchObject({
    exitCode: 3,
    because: expect.stringContaining('"review" than before'),
  })
})

it('counts the earlier waits that a restart in place has left without an endpoint', async () => {
  const error = { status: 500, code: 'RT0010', reason: 'connection refused', kind: 1 }
  const change = (cluster: ClusterBuilder, now: number): ClusterBuilder => {
    const refuse = (group: CallGroup): CallGroup =>
      group.state === 'waiting' && group.started[1] > now + 5
        ? { ...group, state: 'retrying', position: undefined, error, erredSeconds: now, changed: [now, now] }
        : group
    return cluster.change(facts.outcomes, (all) => ({ ...all, groups: (all.groups ?? []).map(refuse) }))
  }
  const verify = (every: number) => {
    const all = [...arrive(-100, 0, 4), ...arrive(0, 1, Infinity), ...arrive(1, 30, every)]
    return watched([all.map((call) => ({ ...call, deployment: 'dp_2' }))], { change, from: 20, forMs: 0 })
  }
  expect(await verify(1)).toMatchObject({
    exitCode: 3,
    because: expect.stringContaining('"review" than before'),
  })
  expect(await verify(4)).toMatchObject({ exitCode: 3, because: expect.stringContaining('for the start') })
})

describe('a new approval step', () => {
  const withDuration = (all: readonly Call[], durationSeconds: number) =>
    watched([], {
      change: (_, now) => released({ calls: [all], ageSeconds: now, ...limited({ durationSeconds }) }),
    })

  it.for([5, 20, Infinity])(
    'passes within a set duration, if one call in %d waited before',
    async (every) => {
      const report = await withDuration([...arrive(-600, 0, every), ...arrive(0, 130, 1)], 7 * 86_400)
      expect([report.exitCode, report.notes.join()]).toEqual([0, expect.stringContaining('"review"')])
    },
  )

  it('fails if its calls wait for longer than a set duration', async () => {
    expect(await withDuration([...arrive(-600, 0, 5), ...arrive(0, 130, 1)], 5)).toMatchObject({
      exitCode: 1,
    })
  })
})

describe('check', () => {
  const find = (all: readonly Call[], scene: Scene = {}): string => {
    const snapshot = released({ calls: [all], ...scene }).build()
    return [
      ...handlerOutages(snapshot).map(() => 'outage'),
      ...handlerDoubts(snapshot).map(({ because }) => because),
    ].join()
  }
  const hoursLater = { ageSeconds: 7_260 }

  it.for<readonly [string, string, readonly Call[], Scene?]>([
    ['the same share waits', '', [...lastMinute, ...arrive(0, 60, 4)]],
    ['the same share waits for 40 s', '', arrive(-60, 60, 5, { ...review, takes: 40 })],
    ['a few have always waited', '', arrive(-600, 60, 30)],
    ['all calls wait since the release', 'more-waits', [...arrive(-60, 0, 5), ...arrive(0, 60, 1)]],
    ['they do so after a lull', 'more-waits', [...lastMinute, ...arrive(0, 60, 1)]],
    [
      'they still do hours later',
      'more-waits',
      [...arrive(-60, 0, 5), ...calls(200, [0, 7_260], review)],
      hoursLater,
    ],
    [
      'all wait without a release',
      'new-delay',
      [...arrive(7_000, 7_200, 5), ...arrive(7_200, 7_260, 1)],
      hoursLater,
    ],
    [
      'all wait instead of a few',
      'outage',
      [...arrive(7_000, 7_200, 20), ...arrive(7_200, 7_260, 1)],
      hoursLater,
    ],
    [
      'all wait within a set duration',
      '',
      [...arrive(-60, 0, 5), ...arrive(0, 60, 1)],
      limited({ durationSeconds: 3_600 }),
    ],
    [
      'all wait for longer than it',
      'outage',
      [...arrive(-60, 0, 5), ...arrive(0, 600, 1)],
      { ageSeconds: 600, ...limited({ durationSeconds: 300 }) },
    ],
  ])('if %s, finds "%s"', ([, expected, all, scene]) => {
    expect(find(all, scene)).toBe(expected)
  })
})
