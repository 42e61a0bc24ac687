import { facts } from '@restate-preflight/core'
import { type Behavior, calls } from '@restate-preflight/engine/test/traffic'
import { service } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { error, hang, retry } from '../../test/agreement/parts.ts'
import { at, old, watched } from '../../test/releases.ts'

const refused: Behavior = { ...retry, code: 'RT0010' }
const steady = (from: number, how?: Behavior) => calls(200 - from, [from, 200], how)

/** A call each second while the endpoint is down. Each ends with its next attempt, after pauses that double. */
const down = (from: number, to: number, how: Behavior = {}) =>
  calls(to - from, [from, to], (index) => ({
    ...refused,
    takes: 2 ** Math.ceil(Math.log2(to - from - index)),
    ...how,
  }))

describe.for([
  ['a new address', [old(200)], {}],
  ['a fixed address', [old(200, { deployment: 'dp_2' }), calls(4, [1, 5])], { since: at(1) }],
] as const)('a start at %s', ([, past, input]) => {
  it.for([6, 20, 70])('passes with the downtime, if the run begins after %d s', async (from) => {
    const report = await watched([...past, down(5, 30), steady(30)], { ...input, from })
    expect(report).toMatchObject({ exitCode: 0, downtime: { hasEnded: true, open: 0 } })
    expect(report.notes[0]).toMatch(
      /^The endpoint did not answer for 25 s during the rollout\. 2\d calls waited, and have ended/,
    )
  })

  it('fails when the time is up, and no earlier, if the endpoint stays down', async () => {
    expect(await watched([...past, steady(5, refused)], input)).toMatchObject({
      exitCode: 1,
      seconds: 121,
      downtime: { hasEnded: false },
    })
  })

  it.for([
    ['goes down again', [down(5, 30), calls(5, [30, 35]), steady(35, refused)]],
    ['is slow afterwards', [down(5, 30), steady(30, { takes: 8 })]],
    ['fails the calls that waited', [down(5, 30, error), steady(30, error)]],
  ] as const)('fails at once if it %s', async ([, later]) => {
    const { exitCode, seconds } = await watched([...past, ...later], input)
    expect(exitCode).toBe(1)
    expect(seconds).toBeLessThan(70)
  })

  it('does not pass while a call that waited is open', async () => {
    expect(await watched([...past, down(5, 6, hang), down(6, 30), steady(30)], input)).toMatchObject({
      exitCode: 3,
      because: '1 call that waited for the start has not ended',
    })
  })

  it('lets the calls that waited finish their first good attempt', async () => {
    const working = down(5, 30, { takes: 45, open: 'running', shows: { erredSeconds: 35, changed: [1, 0] } })
    const report = await watched([...past, working], { ...input, from: 40, forMs: 0 })
    expect(report).toMatchObject({ exitCode: 3, downtime: { hasEnded: true, open: 25 } })
  })

  it('lets calls queue behind one that waits for its next attempt', async () => {
    const queued = calls(60, [6, 66], (index) => ({ takes: 63.1 - index, open: 'behind-failure' }))
    const all = [...past, down(5, 6, { takes: 64 }), queued, steady(40, { handler: 'view' }), steady(70)]
    const cart = service({ deployment: 'dp_2', revision: 8, kind: 'virtual-object', journalRetention: '1d' })
    const report = await watched(all, { ...input, change: (cluster) => cluster.set(facts.services, [cart]) })
    expect(report.exitCode).toBe(0)
  })
})

it('passes a cold start', async () => {
  const cold = calls(14, [0, 14], (index) => ({ takes: 14 - index, deployment: null }))
  expect(await watched([old(200), cold, steady(14)])).toMatchObject({
    exitCode: 0,
    downtime: { durationMs: 14_000, retried: 0 },
  })
})

describe('a warm-up', () => {
  const slow = { takes: 3 }

  it.for([
    [12, 1, 3],
    [12, 10, 3],
    [20, 1, 8],
    [25, 2, 3],
  ] as const)('of %d s passes, with %d calls a second that take %d s', async ([seconds, rate, takes]) => {
    const cold = calls(rate * seconds, [0, seconds], { takes })
    const warm = calls(rate * 150, [seconds, seconds + 150])
    expect(await watched([old(200), cold, warm])).toMatchObject({ exitCode: 0 })
  })

  it.for([
    ['lasting slowness', [steady(0, slow)], {}, 33],
    ['slowness until a short run ends', [steady(0, slow)], { forMs: 20_000 }, 23],
    ['slow errors', [steady(0, { ...slow, ...error })], {}, 20],
    ['errors of another handler', [steady(0, slow), steady(0, { ...error, handler: 'view' })], {}, 20],
    ['calls that hang', [steady(0, hang)], {}, 20],
  ] as const)('does not excuse %s', async ([, later, input, limit]) => {
    const { exitCode, seconds } = await watched([old(200), ...later], input)
    expect(exitCode).toBe(1)
    expect(seconds).toBeLessThan(limit)
  })
})

it('does not take a crash after the first answers for a start', async () => {
  const report = await watched([old(200), calls(5, [0, 5]), down(5, 30), steady(30)])
  expect([report.exitCode, report.downtime]).toEqual([1, undefined])
})

it('does not count the retries before a restart as downtime', async () => {
  const here = { deployment: 'dp_2' }
  const retried = calls(3, [-120, -117], { ...retry, ...here, takes: 127 })
  const report = await watched([old(200, here), retried, down(1, 6), steady(6)], { since: at(1), from: 30 })
  // Calls arrive in the middle of each second, so the first answer comes at 6.5 s.
  expect(report.downtime?.durationMs).toBe(5_500)
})
