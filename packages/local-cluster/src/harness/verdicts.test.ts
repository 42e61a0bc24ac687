import { describe, expect, it } from 'vitest'
import { verdictOn, type Call, type Intervention, type Record, type Run } from './verdicts.ts'

/** In seconds. The run lasts from 100 to 102. */
const run = (exitCode: number | null, changes: Partial<Run> = {}): Run => ({
  beganMs: 100_000,
  endedMs: 102_000,
  exitCode,
  timedOut: false,
  allUp: true,
  ...changes,
})

const call = (began: number, answered: number | null, partition = 0, node = 'n1'): Call => ({
  partition,
  node,
  beganMs: began * 1_000,
  answeredMs: answered === null ? null : answered * 1_000,
  givenUpMs: null,
})

const intervention = (began: number, ended: number | null, heals: boolean): Intervention => ({
  text: '',
  beganMs: began * 1_000,
  endedMs: ended === null ? null : ended * 1_000,
  heals,
})

const healed = intervention(10, 11, true)
const record = (calls: readonly Call[], ...later: readonly Intervention[]): Record => ({
  calls,
  interventions: [healed, ...later],
})

const right = { kind: 'right' }

describe('a pass', () => {
  it.each<[string, Record]>([
    ['every call is answered', record([call(99, 99.1), call(103, 103.1)])],
    [
      'a call that started before the run is answered soon after it',
      record([call(99, 104), call(102.5, 104)]),
    ],
    ['only a call that started before the run hangs', record([call(99, null), call(102.5, 103)])],
    ['only a call that started after the run hangs', record([call(99, 99.1), call(102.5, null)])],
    ['calls to different partitions hang', record([call(99, null, 1), call(102.5, null, 2)])],
    [
      'a call that started after the run is answered',
      record([call(99, null), call(102.5, null), call(102.5, 103)]),
    ],
    [
      'calls hang through different nodes',
      record([call(99, null), call(102.5, 103), call(102.5, null, 0, 'n2')]),
    ],
    [
      'a fault occurred just before a short run',
      record([call(99.9, null), call(102.5, null)], intervention(99, 100.1, false)),
    ],
    [
      'a fault occurred during the run',
      record([call(99, null), call(102.5, null)], intervention(101, 101.1, false)),
    ],
    [
      'a fault occurred soon after the run',
      record([call(99, null), call(102.5, null)], intervention(110, 111, false)),
    ],
  ])('is correct if %s', (_, seen) => {
    expect(verdictOn(run(0), seen)).toEqual(right)
  })

  it('is wrong if calls from before and after the run hang', () => {
    const fault = intervention(90, 91, false)
    const calls = [call(99, null, 3), call(102.5, 113, 3), call(99, 99.1, 4), call(102.5, 102.6, 4)]
    expect(verdictOn(run(0), record(calls, fault))).toEqual({ kind: 'false pass', partitions: [3] })
  })

  it('is wrong if these calls hang only through one node', () => {
    const calls = [call(99, null, 3, 'n2'), call(102.5, null, 3, 'n2'), call(102.5, 102.6, 3, 'n1')]
    expect(verdictOn(run(0), record(calls))).toEqual({ kind: 'false pass', partitions: [3] })
  })
})

describe('a failure', () => {
  const well = [call(55, 56), call(99, 100), call(101, 103)]

  it.each([
    [1, 'false alarm'],
    [3, 'inconclusive'],
  ])('with exit code %i is wrong if the cluster has been healthy for 40 s', (exitCode, kind) => {
    expect(verdictOn(run(exitCode), record(well))).toEqual({ kind })
  })

  it.each<[string, Run, Record]>([
    ['a node is down', run(1), record(well, intervention(20, 21, false))],
    ['a node has just come back', run(1), record(well, intervention(70, 71, true))],
    ['a fault is being reverted', run(1), record(well, intervention(30, null, true))],
    ['a server exited by itself', run(1, { allUp: false }), record(well)],
    ['a call hangs', run(1), record([...well, call(50, null)])],
    ['a call took long', run(1), record([...well, call(62, 70)])],
    ['there were no calls', run(1), record([])],
  ])('is correct if %s', (_, failed, seen) => {
    expect(verdictOn(failed, seen)).toEqual(right)
  })
})

it('counts any other exit code as a crash, and a run beyond the deadline as a hang', () => {
  expect(verdictOn(run(70), record([]))).toEqual({ kind: 'crash' })
  expect(verdictOn(run(null), record([]))).toEqual({ kind: 'crash' })
  expect(verdictOn(run(null, { timedOut: true }), record([]))).toEqual({ kind: 'hang' })
})
