import { expect, it } from 'vitest'
import { availabilityOf } from './availability.ts'

const readings = (...all: readonly (readonly [seconds: number, isAvailable: boolean])[]) =>
  all.map(([seconds, isAvailable]) => ({ at: seconds * 1_000, isAvailable }))

it('weighs each run by the time until the next one, and leaves out pauses', () => {
  const runs = readings([0, true], [90, false], [100, true], [1_000, true])
  expect(availabilityOf(runs, [{ since: 100_000, until: 1_000_000 }])).toEqual({
    percent: 90,
    checkedSeconds: 100,
    unavailableSeconds: 10,
  })
})

it('never rounds an outage away', () => {
  expect(availabilityOf(readings([0, false], [1, true], [1_000_000, true]), [])?.percent).toBe(99.99)
  expect(availabilityOf(readings([0, true], [60, false]), [])?.percent).toBe(99.99)
})

it('is unknown after a single run', () => {
  expect(availabilityOf(readings([0, true]), [])).toBeNull()
})
