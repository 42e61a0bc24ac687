import { expect, it } from 'vitest'
import { risesOf } from './counts.ts'

it.each([
  ['node', [0, 2, 5, 15]],
  ['cluster', [0, 2, 2, 3]],
] as const)('counts the rises of a total of a %s that falls in between', (per, expected) => {
  const totals = [10, 12, 3, 13].map((value, at) => ({ at, value }))
  expect(risesOf(totals, per).map(({ value }) => value)).toEqual(expected)
})
