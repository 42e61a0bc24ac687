import { expect, it } from 'vitest'
import { measureInTurn } from './compare-builds.ts'
import { describeFigure, isRegression } from './goals.ts'

it.each([
  [{ value: 31, goal: 3 }, false],
  [{ value: 5.7, goal: 3, earlier: 5 }, false],
  [{ value: 5.8, goal: 30, earlier: 5 }, true],
  [{ value: 9, earlier: 5, best: 5.7 }, false],
  [{ value: 9, earlier: 5, best: 5.8 }, true],
  [{ value: 0.04, earlier: 0.01, noise: 0.05 }, false],
  [{ value: 0.07, earlier: 0.01, noise: 0.05 }, true],
  [{ value: 5.8, goal: 3, earlier: null }, false],
  [{ value: Number.NaN, goal: 30 }, true],
])('%o is a regression: %s', (numbers, expected) => {
  expect(isRegression({ figure: 'ratio', ...numbers })).toBe(expected)
})

it.each([
  [{ value: 9, goal: 5 }, 'goal missed  MB: 9 (80% above the goal of 5)'],
  [{ value: 2, goal: 0 }, 'goal missed  MB: 2 (2 above the goal of 0)'],
  [
    { value: 4, goal: 5, earlier: 3 },
    'REGRESSION, goal met  MB: 4 (20% below the goal of 5, earlier package: 3)',
  ],
])('describes %o', (numbers, expected) => {
  expect(describeFigure({ figure: 'MB', ...numbers })).toBe(expected)
})

it('compares the rounds of both builds', async () => {
  const seconds = { own: [3, 1, 2], earlier: [5, 9, 4] }
  const measure = async (build: string) => ({ seconds: seconds[build as 'own'].pop() ?? NaN })
  expect(await measureInTurn(['own', 'earlier'], 3, measure)).toEqual({
    seconds: { value: 2, earlier: 5, best: 1 },
  })
})

it('fails if this build gives a wrong answer, and not if the earlier one does', async () => {
  const measure = async (build: string) =>
    build === 'wrong' ? Promise.reject(new Error('no such page')) : { seconds: 1 }
  expect(await measureInTurn(['right', 'wrong'], 2, measure)).toEqual({
    seconds: { value: 1, earlier: null },
  })
  await expect(measureInTurn(['wrong', 'right'], 2, measure)).rejects.toThrow('no such page')
})
