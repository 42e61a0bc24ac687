import { expect, it } from 'vitest'
import { matchesPattern } from './matches-pattern.ts'

it.each([
  ['health/node-alive', true],
  ['health/*', true],
  ['*/*e*e', true],
  ['h*h/**-?live', true],
  ['*', false],
  ['*alive', false],
  ['health/*e*e*e', false],
  ['health/node.alive', false],
])('the pattern %s matches health/node-alive: %s', (pattern, matches) => {
  expect(matchesPattern(pattern, 'health/node-alive')).toBe(matches)
})

it('answers for patterns that have many ways to match', () => {
  expect(matchesPattern(`a/${'*?'.repeat(30)}x`, `a/${'b'.repeat(60)}`)).toBe(false)
  expect(matchesPattern(`a/${'?'.repeat(500_000)}`, 'a/b')).toBe(false)
})
