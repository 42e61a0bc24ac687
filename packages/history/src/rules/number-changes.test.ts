import fc from 'fast-check'
import { expect, it } from 'vitest'
import { changesOf, readerOf, withChanges } from './number-changes.ts'

const keys = ['findings', 'uptime N1', 'uptime N2', 'log-length 0', 'log-length 12']
const numbers = fc.dictionary(fc.constantFrom(...keys), fc.constantFrom(0, 1, 2.5))

it('restores any numbers from their changes, all at once or one by one', () => {
  fc.assert(
    fc.property(numbers, numbers, (base, now) => {
      const changes = changesOf(base, now)
      expect(withChanges(base, changes)).toEqual(now)
      expect(keys.map((key) => readerOf(base, key)(changes))).toEqual(keys.map((key) => now[key] ?? null))
    }),
    { seed: 1 },
  )
})
