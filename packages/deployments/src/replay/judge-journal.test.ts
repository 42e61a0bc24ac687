import { describe, expect, it } from 'vitest'
import { journalOf } from '../../test/replays.ts'
import { judgeJournal } from './judge-journal.ts'
import { fits } from './outcome.ts'
import { changedStepText } from './step-text.ts'

const recorded = ['a', 'sleep', 'c', 'd', 'e']

it.each([['wait'], ['f'], ['retry'], ['get'], []])(
  'fits if the code repeats all steps, and then does %j',
  async (...next) => {
    expect(await judgeJournal(journalOf(recorded, [...recorded, ...next]))).toEqual(fits)
  },
)

it('fits if a call without steps waits', async () => {
  expect(await judgeJournal(journalOf([], ['wait']))).toEqual(fits)
})

it('fits if a canceled call ends with an error', async () => {
  expect(await judgeJournal(journalOf(['a'], ['a', 'fail'], { hasFailure: true }))).toEqual(fits)
})

it.each([
  [['a', 'scan'], 'differs', 2, 'step 2 was a sleep, and is now the run "scan"'],
  [['a', 'get'], 'differs', 2, 'step 2 was a sleep, and is now a state read'],
  [['b'], 'differs', 1, 'step 1 was the run "a", and is now the run "b"'],
  [['a'], 'differs', 2, 'step 2 was a sleep, and now the handler returns or fails before it'],
  [
    ['a', 'sleep', 'wait'],
    'waits',
    3,
    'step 3 was the run "c", and now the code waits for something else first',
  ],
  [
    ['a', 'sleep', 'c', 'd', 'wait'],
    'waits',
    5,
    'step 5 was the run "e", and now the code waits for something else first',
  ],
  [['throw'], 'throws', 1, 'the code throws TypeError before step 1'],
  [['a', 'retry'], 'throws', 2, 'the code throws TypeError after step 1, the run "a"'],
  [[...recorded, 'throw'], 'throws', 6, 'the code throws TypeError after step 5, the run "e"'],
  [
    [...recorded, 'fail'],
    'fails',
    6,
    'the code ends the call with a terminal error after step 5, the run "e"',
  ],
])('does not fit %j', async (code, cause, step, reason) => {
  expect(await judgeJournal(journalOf(recorded, code))).toEqual({
    verdict: 'does-not-fit',
    cause,
    step,
    reason,
  })
})

it.each([
  ['timeout', true, 'fits'],
  ['timeout', false, 'does-not-fit'],
  ['fail', true, 'unknown'],
])('judges the end "%s" by whether a timer has fired (%s)', async (end, hasFiredTimer, verdict) => {
  expect(await judgeJournal(journalOf(['sleep'], ['sleep', end], { hasFiredTimer }))).toMatchObject({
    verdict,
  })
})

it.each([
  ['throw', fits],
  ['b', { verdict: 'unknown', cause: 'differs' }],
])('does not blame the seed if only the first attempt does "%s"', async (first, expected) => {
  const attempts = [[first]]
  expect(await judgeJournal(journalOf(['a'], () => attempts.shift() ?? ['a', 'wait']))).toMatchObject(
    expected,
  )
})

it('names the parts of a step that differ', () => {
  const fields = ['service_name', 'handler_name', 'parameter']
  const answer = {
    kind: 'differs',
    index: 3,
    now: { kind: 'call', name: null },
    fields,
    isFailure: false,
  } as const
  expect(changedStepText({ kind: 'call', name: 'Stock/take' }, answer)).toBe(
    'step 3, a call to Stock/take, now differs in its target and input',
  )
})

describe('code with random numbers', () => {
  const fitsWith = (right: bigint) => (seed: bigint) => (seed === right ? ['a', 'wait'] : ['b'])

  it.each([
    ['fits', { likely: [1n, 3n], unlikely: [], isComplete: false }],
    ['unknown', { likely: [1n], unlikely: [3n], isComplete: true }],
    ['unknown', { likely: [1n], unlikely: [2n], isComplete: false }],
    ['does-not-fit', { likely: [1n], unlikely: [2n], isComplete: true }],
  ])('that needs the seed 3 is %s with %o', async (verdict, seeds) => {
    expect(await judgeJournal(journalOf(['a'], fitsWith(3n), { seeds }))).toMatchObject({ verdict })
  })
})
