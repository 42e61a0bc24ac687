import { expect, it } from 'vitest'
import { measureShareWithoutOutages } from './availability.ts'

const seconds = (since: number, until: number) => ({ since: since * 1_000, until: until * 1_000 })

it('counts overlapping outages once, and leaves out pauses', () => {
  const outages = [seconds(95, 500), seconds(90, 98)]
  expect(measureShareWithoutOutages(seconds(0, 1_000), outages, [seconds(100, 1_000)])).toEqual({
    percent: 90,
    checkedSeconds: 100,
    unavailableSeconds: 10,
  })
})

it('never rounds an outage away', () => {
  expect(measureShareWithoutOutages(seconds(0, 1_000_000), [seconds(0, 1)], [])?.percent).toBe(99.99)
  expect(measureShareWithoutOutages(seconds(0, 60), [seconds(60, 60)], [])?.percent).toBe(99.99)
})

it('is unknown after a single run', () => {
  expect(measureShareWithoutOutages(seconds(0, 0), [], [])).toBeNull()
})
