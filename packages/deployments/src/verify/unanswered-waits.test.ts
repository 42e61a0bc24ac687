import { facts } from '@restate-preflight/core'
import { handlerOutages } from '@restate-preflight/core/host'
import type { CallGroup } from '@restate-preflight/core/model'
import { type Behavior, type Call, calls } from '@restate-preflight/engine/test/traffic'
import type { ClusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { limited, wait } from '../../test/agreement/parts.ts'
import { released, watched } from '../../test/releases.ts'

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
    expect(report.notes.join()).toContain('calls to Cart/add wait for the promise or signal "review", as ')
  })

  it('passes if only one earlier call waits', async () => {
    const one = { at: -100, ...review }
    expect(await verify([...arrive(-300, 130, Infinity), one])).toMatchObject({ exitCode: 0 })
  })

  it('passes if the promise is now answered, although slowly', async () => {
    const all = [...arrive(-600, 0, 12), ...arrive(0, 130, 12, { ...review, takes: 5 })]
    expect(await verify(all)).toMatchObject({ exitCode: 0 })
  })

  it.for([review, payment])('names a new approval step if calls have always taken long', async (how) => {
    const report = await verify([...arrive(-600, 0, 5), ...arrive(0, 130, 1, how)])
    expect(report).toMatchObject({ exitCode: 0 })
    expect(report.notes.join()).toContain('Most calls to Cart/add wait for the promise or signal')
  })

  it('does not name one promise for calls that wait for two', async () => {
    const waits = calls(260, [0, 130], (index) => [review, payment, {}][index % 3] ?? {})
    const report = await verify([...arrive(-600, 0, 5), ...waits])
    expect(report).toMatchObject({ exitCode: 0 })
    expect(report.notes.join()).not.toContain('Most calls')
  })

  it('needs calls of its own', async () => {
    expect(await verify(arrive(-600, 0, 20))).toMatchObject({ exitCode: 3 })
  })

  it.for<readonly [string, readonly Call[]]>([
    ['all of its calls wait', [...lastMinute, ...arrive(0, 130, 1)]],
    ['half of its calls wait', [...arrive(-600, 0, 20), ...arrive(0, 130, 2)]],
    [
      'as many again wait for another promise',
      [...lastMinute, ...arrive(0, 130, 5), ...calls(65, [0, 130], payment)],
    ],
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

it('fails a release whose calls wait for longer than a set duration', async () => {
  const all = [...arrive(-600, 0, 5), ...arrive(0, 130, 1)]
  const change = (_: ClusterBuilder, now: number) =>
    released({ calls: [all], ageSeconds: now, ...limited({ durationSeconds: 5 }) })
  expect(await watched([], { change })).toMatchObject({ exitCode: 1 })
})

it('check does not blame a release for waits that the previous revision has too', () => {
  const before = [...arrive(-120, -40, 4), ...arrive(-40, 0, Infinity).slice(60)]
  const lull = arrive(-200, -170, Infinity)
  const findReleases = (every: number) =>
    handlerOutages(released({ calls: [lull, before, arrive(0, 60, every)] }).build()).map(
      (one) => one.release,
    )
  expect([findReleases(4), findReleases(1)]).toMatchObject([[null], [{ revision: 8 }]])
})
