import { expect, it } from 'vitest'
import { type Demand, demandOn, mistakeOf, type SeenCall } from './demand.ts'

/** One call a second: `.` is good, `e` gets an error, `s` takes 8 s, and `h` hangs. */
const callsOf = (text: string): readonly SeenCall[] =>
  text.split('').map((letter, second) => ({
    beganMs: second * 1_000,
    answer:
      letter === 'h'
        ? null
        : { atMs: second * 1_000 + (letter === 's' ? 8_000 : 50), isExpected: letter !== 'e' },
  }))

const good = (count: number): string => '.'.repeat(count)
const unclear = 'too little to tell'

it.each<[string, string, string, Demand, Demand]>([
  ['a fifth of 100 calls fails', good(100), '....e'.repeat(20), 'fail', 'fail'],
  ['a fifth is slow, as in an incident', `${good(60)}sssss${good(40)}`, '....s'.repeat(20), 'fail', 'fail'],
  ['a fifth hangs after a short past', good(20), '....h'.repeat(20), 'no pass', 'no pass'],
  ['one error is new', good(4), '..e', 'no pass', 'no pass'],
  ['most first calls fail', '', 'ee.ee', 'no pass', 'no pass'],
  ['a few first calls fail', '', '....e', unclear, unclear],
  ['all first calls hang', '', 'hhhhh', unclear, 'no pass'],
  ['some first calls are slow', '', '.s'.repeat(50), unclear, unclear],
  ['an incident is over', `${good(20)}eeeee`, good(40), 'no alarm', 'pass'],
  ['an incident has just ended', `${good(20)}eeeee`, good(5), unclear, 'no alarm'],
])('%s', (_, past, after, ofCheck, ofVerify) => {
  const endedMs = (past.length + after.length + 15) * 1_000
  const demands = (['check', 'verify'] as const).map((command) =>
    demandOn(
      { command, beganMs: endedMs, endedMs, result: 'pass' },
      callsOf(past + after),
      past.length * 1_000,
    ),
  )
  expect(demands).toEqual([ofCheck, ofVerify])
})

it('never counts an inconclusive result as a false pass', () => {
  expect(mistakeOf('no pass', { result: 'inconclusive' })).toBeNull()
  expect(mistakeOf('fail', { result: 'inconclusive' })).toBe('not caught')
})
