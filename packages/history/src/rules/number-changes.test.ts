import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { numberChangesOf, numberReaderOf } from './number-changes.ts'

const keys = ['findings', 'uptime N1', 'uptime N2', 'log-length 0', 'log-length 12']
const numbers = fc.dictionary(fc.constantFrom(...keys), fc.constantFrom(0, 1, 2.5))

it('restores any numbers from their changes, all at once or only some', async () => {
  await fc.assert(
    fc.property(numbers, numbers, (base, now) => {
      const changes = numberChangesOf(base, now)
      expect(numberReaderOf(base)(JSON.stringify(changes))).toEqual(now)
      for (const key of keys)
        expect(numberReaderOf(base, (one) => one === key)(JSON.stringify(changes))).toEqual({
          [key]: now[key],
        })
    }),
    { seed: 1 },
  )
})
