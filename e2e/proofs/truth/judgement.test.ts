import type { Call, Intervention } from '@restate-preflight/local-cluster/harness'
import { describe, expect, it } from 'vitest'
import { judgementOf, type JudgedRun, type Seen } from './judgement.ts'
import { haveCallersSucceeded, type Breakage, type ServiceCall } from './service-verdicts.ts'

/** All times are in seconds. The run lasts from 100 to 102, and is judged at 130. */
const run = (exitCode: number | null, changes: Partial<JudgedRun> = {}): JudgedRun => ({
  beganMs: 100_000,
  endedMs: 102_000,
  exitCode,
  timedOut: false,
  allUp: true,
  blamesServices: false,
  ...changes,
})
const alarm = run(1, { blamesServices: true })

const seconds = Array.from({ length: 70 }, (_, index) => 40 + index)
const msOf = (time: number | null): number | null => (time === null ? null : time * 1_000)

/** When a call that begins at this time ends, and with which error. */
type End = (began: number) => readonly [number | null, string?]
const succeeds: End = (began) => [began + 0.1]
const fails: End = (began) => [began + 0.1, '500']
const hangs: End = () => [null]
const between =
  (from: number, to: number, end: End): End =>
  (began) =>
    (began >= from && began < to ? end : succeeds)(began)

const callsTo = (handler: string, end: End): readonly ServiceCall[] =>
  seconds.map((began) => {
    const [ended, error = null] = end(began)
    return { handler, beganMs: began * 1_000, endedMs: msOf(ended), error }
  })

const partitionCalls = (end: End): readonly Call[] =>
  callsTo('', end).map(({ beganMs, endedMs }) => ({
    partition: 3,
    node: 'n1',
    givenUpMs: null,
    beganMs,
    answeredMs: endedMs,
  }))

const breakage = (began: number, repaired: number | null, text = 'release-throws'): Breakage => ({
  text,
  beganMs: began * 1_000,
  repairedMs: msOf(repaired),
})

const provisioned: Intervention = { text: 'provision', beganMs: 0, endedMs: 1_000, heals: true }
const killed: Intervention = { text: 'kill n2', beganMs: 60_000, endedMs: 61_000, heals: false }

/** `Cart/view` always works. */
const seen = (add: End, changes: Partial<Seen> = {}): Seen => ({
  calls: partitionCalls(succeeds),
  serviceCalls: [...callsTo('Cart/add', add), ...callsTo('Cart/view', succeeds)],
  interventions: [provisioned],
  breakages: [],
  ...changes,
})
const broken = (from: number, to: number | null, end: End): Seen =>
  seen(between(from, to ?? Infinity, end), { breakages: [breakage(from, to)] })

const judge = (one: JudgedRun, all: Seen) => judgementOf(one, all, 130_000)
const right = { kind: 'right' }

describe('a pass of gate pre-deploy with only the Admin API', () => {
  const outage = seen(hangs, { calls: partitionCalls(between(60, Infinity, hangs)), interventions: [killed] })

  it.each([
    ['is wrong if calls hang and queries fail', 'shows-outage', outage, 'false pass'],
    ['is a known limit if queries are answered', 'answers', outage, 'right'],
    ['is right if only a handler is broken', 'answers', broken(90, null, fails), 'right'],
  ] as const)('%s', (_, adminApi, all, kind) => {
    expect(judge(run(0, { adminApi }), all).verdict.kind).toBe(kind)
  })
})

describe('a pass', () => {
  it.each([
    ['end with an error', fails],
    ['hang', hangs],
  ])('is wrong if all calls to one handler %s, and have for 10 s', (_, end) => {
    expect(judge(run(0), broken(90, null, end))).toEqual({
      verdict: { kind: 'false pass', part: 'services', failing: ['Cart/add'] },
      mustFail: 'services',
      mustPass: [],
    })
  })

  it('is wrong if the calls succeed long after it', () => {
    const late = broken(80, 120, () => [121])
    expect(judge(run(0), late).verdict).toMatchObject({ kind: 'false pass' })
  })

  it.each<[string, Seen]>([
    ['calls have failed for 9 s', broken(91, null, fails)],
    ['one call has succeeded in the last 10 s', seen((began) => (began === 95 ? succeeds : fails)(began))],
    ['an older call has succeeded in the last 10 s', seen((began) => [began === 60 ? 95 : null])],
    ['calls succeed again during the run', broken(80, 101, fails)],
    ['the calls are answered directly after the run', broken(80, 103, () => [104])],
    [
      'the only call of a rarely used handler has failed',
      seen(succeeds, { serviceCalls: callsTo('Video/encode', fails).slice(0, 1) }),
    ],
  ])('is correct, and could not have been wrong, if %s', (_, all) => {
    expect(judge(run(0), all)).toMatchObject({ verdict: right, mustFail: null })
  })

  it('counts for the nodes if they make the calls fail', () => {
    const end = between(61, Infinity, hangs)
    const all = seen(end, { calls: partitionCalls(end), interventions: [provisioned, killed] })
    expect(judge(run(0), all)).toEqual({
      verdict: { kind: 'false pass', part: 'nodes', failing: ['partition 3', 'Cart/add'] },
      mustFail: 'nodes',
      mustPass: [],
    })
  })
})

describe('an alarm', () => {
  it('is correct, and counts as a check that had to fail, if callers have failed for 10 s', () => {
    expect(judge(alarm, broken(90, null, fails))).toEqual({
      verdict: right,
      mustFail: 'services',
      mustPass: [],
    })
  })

  it.each([
    ['services', alarm],
    ['nodes', run(1)],
  ])('about %s is wrong if all callers succeed', (part, one) => {
    expect(judge(one, seen(succeeds))).toEqual({
      verdict: { kind: 'false alarm', part },
      mustFail: null,
      mustPass: ['nodes', 'services'],
    })
  })

  it('is wrong 10 s after a repair', () => {
    expect(judge(alarm, broken(60, 89, fails)).verdict).toEqual({ kind: 'false alarm', part: 'services' })
  })

  it('about nodes is wrong 10 s after the ingresses were full', () => {
    const all = { ...broken(60, 89, fails), calls: partitionCalls(between(60, 89, () => [89.5])) }
    expect(judge(run(1), all).verdict).toEqual({ kind: 'false alarm', part: 'nodes' })
  })

  it('is only correct about nodes if a node is down and all callers succeed', () => {
    const all = seen(succeeds, { interventions: [provisioned, killed] })
    expect(judge(run(1), all)).toEqual({ verdict: right, mustFail: null, mustPass: ['services'] })
    expect(judge(alarm, all).verdict).toEqual({ kind: 'false alarm', part: 'services' })
  })

  it.each<[string, Seen]>([
    ['the repair was 9 s ago', broken(60, 91, fails)],
    ['a fault begins during the run', seen(succeeds, { breakages: [breakage(101, null)] })],
    ['a call has failed in the last 10 s', seen(between(95, 96, fails))],
    ['a call from before the repair still hangs', seen(between(70, 71, hangs))],
    ['a call was slow', seen(between(95, 96, () => [101]))],
    ['a call to a partition hangs', seen(succeeds, { calls: partitionCalls(between(99, 100, hangs)) })],
    ['services were not called', seen(succeeds, { serviceCalls: [] })],
  ])('is correct, and could not have been wrong, if %s', (_, all) => {
    expect(judge(alarm, all)).toMatchObject({ verdict: right, mustPass: [] })
  })
})

describe('an alarm during a blip', () => {
  const blip = (repaired: number, end: End): Seen =>
    seen(between(98, repaired, end), { breakages: [breakage(98, repaired, 'blip')] })

  it('is wrong if the endpoint is back after 6 s, and its calls succeed', () => {
    const retried = blip(104, () => [110])
    expect(judge(alarm, retried).verdict).toEqual({ kind: 'false alarm', part: 'services' })
  })

  it.each<[string, Seen]>([
    ['the endpoint took longer', blip(106, () => [110])],
    ['its calls do not recover', blip(104, hangs)],
  ])('is correct if %s', (_, all) => {
    expect(judge(alarm, all).verdict).toEqual(right)
  })

  it('cannot be judged while the calls still have time', () => {
    expect(haveCallersSucceeded(alarm, blip(104, hangs), 105_000)).toBe('not yet')
  })
})

it('counts an inconclusive run, a crash and a hang as for nodes alone', () => {
  const runs = [run(3), run(70), run(null, { timedOut: true })]
  expect(runs.map((one) => judge(one, seen(succeeds)).verdict.kind)).toEqual([
    'inconclusive',
    'crash',
    'hang',
  ])
})
