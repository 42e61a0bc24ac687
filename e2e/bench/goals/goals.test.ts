import { expect, it } from 'vitest'
import { isRegression } from './goals.ts'

it.each([
  [{ value: 4.5, goal: 3, recorded: 4.3 }, false],
  [{ value: 5.5, goal: 3, recorded: 4.3 }, true],
  [{ value: 2, goal: 2.5, recorded: 1 }, true],
  [{ value: 2.1, goal: 2, recorded: 1.9 }, true],
  [{ value: 5.7, goal: 3, earlier: 5 }, false],
  [{ value: 5.8, goal: 30, earlier: 5 }, true],
  [{ value: 5.8, goal: 3, earlier: null }, false],
  [{ value: Number.NaN, goal: 3, earlier: null }, true],
  [{ value: 0, goal: 0 }, false],
  [{ value: 31, goal: 30 }, true],
  [{ value: Number.NaN, goal: 30 }, true],
])('%o is a regression: %s', (numbers, expected) => {
  expect(isRegression({ figure: 'ratio', ...numbers })).toBe(expected)
})
