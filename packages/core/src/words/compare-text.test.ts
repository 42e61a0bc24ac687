import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { compareText } from './compare-text.ts'

it('orders names with numbers as a numeric collator does', async () => {
  const { compare } = new Intl.Collator('en', { numeric: true })
  const name = fc.string({ unit: fc.constantFrom('a', 'b', '1', '2', '90') })
  await fc.assert(
    fc.property(name, name, name, (start, left, right) => {
      const [a, b] = [start + left, start + right]
      expect(Math.sign(compareText(a, b))).toBe(compare(a, b))
    }),
  )
})

it('tells apart numbers with leading zeros, and those beyond the precision of a float', () => {
  const sorted = ['N1', 'N01', 'N9007199254740992', 'N9007199254740993']
  expect(sorted.toReversed().sort(compareText)).toEqual(sorted)
})
