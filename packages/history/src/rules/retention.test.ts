import { hourMs } from '@restate-preflight/core/host'
import { expect, it } from 'vitest'
import { expiryOf } from './retention.ts'

/** This many hours with runs, which end with hour 0. */
const hours = (count: number) => Array.from({ length: count }, (_, index) => -index)

it('keeps the reports of 14 days, and the numbers of a year', () => {
  expect(expiryOf(hours(336))).toEqual({ reportsBefore: null, numbersBefore: null })
  expect(expiryOf(hours(9_000))).toEqual({ reportsBefore: -335 * hourMs, numbersBefore: -8_759 * hourMs })
})

it('counts a jump of the clock as one day', () => {
  expect(expiryOf([400 * 24, ...hours(400)])).toEqual({ reportsBefore: -311 * hourMs, numbersBefore: null })
})
