import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { maxJsonBytesPerCharacter, measureJson } from './json-size.ts'

it('never estimates more than the bound with which short texts go unmeasured', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: fc.constantFrom('[', '{', ',', '"', '}', '1') }), (text) => {
      expect(measureJson(text).memoryBytes).toBeLessThanOrEqual(maxJsonBytesPerCharacter * text.length)
    }),
  )
})
