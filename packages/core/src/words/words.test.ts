import { expect, it } from 'vitest'
import { percent } from './quantities.ts'
import { codeOf, isRecord, messageOf } from './unknown-values.ts'
import { agree, firstOf, list } from './words.ts'

it('uses the singular only for one', () => {
  expect([0, 1, 2].map((count) => agree(count, 'is', 'are'))).toEqual(['are', 'is', 'are'])
})

it('counts the words past the limit', () => {
  expect(list(firstOf(['a', 'b'], 2))).toBe('a and b')
  expect(list(firstOf(['a', 'b', 'c', 'd'], 2))).toBe('a, b and 2 more')
})

it('never rounds a part up to the whole', () => {
  expect([percent(0.9999), percent(0.9999, 1), percent(1)]).toEqual([99, 99.9, 100])
})

it('reads the message and the code of whatever was thrown', () => {
  const thrown = [Object.assign(new Error('gone'), { code: 'ENOENT' }), new Error('plain'), 'text', null]
  expect(thrown.map(messageOf)).toEqual(['gone', 'plain', 'text', 'null'])
  expect(thrown.map(codeOf)).toEqual(['ENOENT', '', '', ''])
})

it('takes neither null nor an array for a record', () => {
  expect([{}, null, [], 'text'].map(isRecord)).toEqual([true, false, false, false])
})
