import { describe, expect, it } from 'vitest'
import { hasRisen, pValueOf } from './shares.ts'
import { thresholds } from './thresholds.ts'

const share = (failed: number, calls: number) => ({ failed, calls })

describe('pValueOf', () => {
  it.each([
    // 17 of the 70 ways to choose 4 of 8, as in Fisher's experiment with tea.
    [share(1, 4), share(3, 4), 17 / 70],
    [share(0, 4), share(4, 4), 1 / 70],
    [share(0, 99), share(1, 1), 1 / 100],
    [share(0, 10), share(0, 10), 1],
    [share(10, 10), share(10, 10), 1],
    [share(10, 10), share(0, 10), 1],
    [share(0, 0), share(5, 5), 1],
    [share(0, 1_000_000), share(1_000, 1_000), 0],
  ])('is exact for %j and %j', (before, after, expected) => {
    expect(pValueOf(before, after)).toBeCloseTo(expected, 12)
  })

  it('is about a half for equal shares of many calls', () => {
    expect(pValueOf(share(200_000, 1_000_000), share(200_000, 1_000_000))).toBeCloseTo(0.5, 2)
  })
})

describe('hasRisen', () => {
  it.each([
    [true, share(0, 900), share(3, 3)],
    [true, share(0, 1_000), share(3, 20)],
    [false, share(200, 1_000), share(5, 5)],
    [true, share(200, 1_000), share(6, 6)],
    [false, share(200, 1_000), share(8, 20)],
    [true, share(200, 1_000), share(40, 100)],
    [true, share(900, 1_000), share(200, 200)],
    [false, share(200_000, 1_000_000), share(220_000, 1_000_000)],
    [false, share(0, 1_000_000), share(50, 10_000)],
    [false, share(0, 0), share(20, 20)],
  ])('is %s from %j to %j', (expected, before, after) => {
    expect(hasRisen(before, after, thresholds.clearChance)).toBe(expected)
  })

  it('is wrong in less than 1% of runs that test an unchanged handler 120 times', () => {
    let state = 1
    const fails = (): number => Number((state = (state * 48_271) % 2_147_483_647) % 5 === 0)
    const count = (calls: number): number => Array.from({ length: calls }, fails).filter(Boolean).length
    const alarms = Array.from({ length: 300 }, () => {
      const before = share(count(300), 300)
      let failed = 0
      return Array.from({ length: 120 }).some((_, second) =>
        hasRisen(before, share((failed += count(5)), 5 * second + 5), thresholds.clearChance),
      )
    })
    expect(alarms.filter(Boolean).length).toBeLessThan(3)
  })
})
