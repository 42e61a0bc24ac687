import { expect, it } from 'vitest'
import { chooseSample } from './sample.ts'

const openCalls = (count: number, first = 0) =>
  Array.from({ length: count }, (_, index) => ({ id: `inv_${first + index}` }))

/** A server without ended calls, whose open calls change between two queries. */
const sampleWith = (...lists: readonly object[][]) => {
  const left = [...lists]
  return chooseSample(async (sql) => (sql.includes('sys_vqueues') ? left.shift() : []) as never, {
    services: 1,
    focus: [],
    isDeeper: false,
  })
}

it('reads the calls that only one of the two lists has', async () => {
  expect((await sampleWith(openCalls(2), openCalls(2, 1)))?.openIds).toEqual(['inv_0', 'inv_1', 'inv_2'])
})

it.each([
  [10_001, 1],
  [1, 10_001],
])('takes no sample if a list is cut off: %i, then %i open calls', async (first, second) => {
  expect(await sampleWith(openCalls(first), openCalls(second))).toBeUndefined()
})
