import { expect, it } from 'vitest'
import { toLogletTails } from './loglet-tails.ts'

it('reads the rows of the log servers, and notes those that did not answer', () => {
  const rows = [['7_2', 'N1', '124', '123', 'false', '14']]
  expect(toLogletTails({ rows, warnings: [{ node: 'N3', message: 'connect throttled' }] })).toEqual({
    copies: [
      { logId: 7, segment: 2, node: 1, tail: 124, globalTail: 123, isSealed: false, silentSeconds: 14 },
    ],
    unanswered: [3],
  })
})

it('counts a log server with an unreadable row as unanswered', () => {
  const rows = [['7_2', 'N2', null, '123', 'false', null]]
  expect(toLogletTails({ rows, warnings: [] })).toEqual({ copies: [], unanswered: [2] })
})

it('does not count a warning without a node as a log server', () => {
  expect(toLogletTails({ rows: [], warnings: [{ node: '', message: 'timed out' }] }).unanswered).toEqual([])
})
