import { describe, expect, it } from 'vitest'
import type { Sample } from '../store/history.ts'
import { findMissingData, forecast } from './forecast.ts'

const dayMs = 86_400_000

/** One sample an hour. */
const hourly = (days: number, valueOn: (day: number) => number): readonly Sample[] =>
  Array.from({ length: 24 * days + 1 }, (_, hour) => ({ at: (hour * dayMs) / 24, value: valueOn(hour / 24) }))

/** The forecast in days since the first sample. */
const inDays = (samples: readonly Sample[], limit: number) => {
  const found = forecast(samples, limit)
  if (found === null) return null
  const { perDay, limitReached } = found
  const day = (at: number) => Math.round((10 * at) / dayMs) / 10
  return {
    perDay: Math.round(perDay * 10) / 10,
    reached: limitReached && [
      day(limitReached.earliest),
      day(limitReached.at),
      limitReached.latest === null ? null : day(limitReached.latest),
    ],
  }
}

describe('forecast', () => {
  it('continues steady growth', () => {
    expect(
      inDays(
        hourly(7, (day) => 10 + 2 * day),
        40,
      ),
    ).toEqual({ perDay: 2, reached: [15, 15, 15] })
  })

  it('is not affected by a daily pattern', () => {
    const samples = hourly(7, (day) => 10 + 2 * day + 5 * Math.sin(2 * Math.PI * day))
    expect(inDays(samples, 40)).toMatchObject({ perDay: 2 })
  })

  it('uses only the time after a sudden change', () => {
    const samples = hourly(12, (day) => (day < 5 ? 100 + 9 * day : 2 * day))
    expect(inDays(samples, 40)).toEqual({ perDay: 2, reached: [20, 20, 20] })
  })

  it('needs five days', () => {
    expect(
      inDays(
        hourly(4, (day) => day),
        40,
      ),
    ).toBeNull()
    expect(inDays([], 40)).toBeNull()
  })

  it('needs five days with data, also if there is an older run', () => {
    const irregular = (day: number) => 45 + 4 * Math.sin(day * day) + day
    const samples = hourly(7, irregular)
    expect(inDays(samples, 100)).not.toBeNull()
    expect(
      inDays(
        samples.filter(({ at }, index) => index === 0 || at > 4 * dayMs),
        100,
      ),
    ).toBeNull()
  })

  it('needs five days after a sudden change', () => {
    expect(
      inDays(
        hourly(12, (day) => (day < 9 ? 100 : 0) + 2 * day),
        40,
      ),
    ).toBeNull()
  })

  it('does not reach a limit without growth', () => {
    expect(
      inDays(
        hourly(7, () => 10),
        40,
      ),
    ).toEqual({ perDay: 0, reached: null })
    expect(
      inDays(
        hourly(7, (day) => 10 - day),
        40,
      ),
    ).toEqual({ perDay: -1, reached: null })
  })

  it('has no latest time if the growth may be noise', () => {
    const samples = hourly(7, (day) => [3, 9, 1, 8, 5, 9, 6, 7][Math.floor(day)] ?? 0)
    expect(inDays(samples, 40)?.reached?.[2]).toBeNull()
  })

  it('has reached a limit that was exceeded', () => {
    expect(
      inDays(
        hourly(7, (day) => 10 + 2 * day),
        23,
      )?.reached,
    ).toEqual([7, 7, 7])
  })
})

describe('one run a day, at slightly different times', () => {
  it.each<[string, number, (day: number) => number, object | null]>([
    ['is enough after six runs', 6, (day) => 10 + 2 * day, { perDay: 2, reached: [15, 15, 15] }],
    ['is not enough after five', 5, (day) => 10 + 2 * day, null],
    ['reaches no limit without growth', 7, () => 39, { perDay: 0, reached: null }],
    [
      'starts again after a cleanup',
      13,
      (day) => (day < 4.5 ? 20 : 0) + 2 * day,
      { perDay: 2, reached: [20, 20, 20] },
    ],
  ])('%s', (_, length, valueOn, expected) => {
    const days = Array.from({ length }, (_, day) => day - (day % 2) / 50)
    expect(
      inDays(
        days.map((day) => ({ at: day * dayMs, value: valueOn(day) })),
        40,
      ),
    ).toEqual(expected)
  })
})

describe('a disk of 200 MB that is read every night', () => {
  const nightly = (values: readonly number[]) => values.map((value, day) => ({ at: day * dayMs, value }))

  it.each([
    [[0, 0, 0, 20, 20, 20, 41, 41, 41, 61, 61]],
    [[0, 0, 12, 12, 12, 12, 30, 30, 30, 30, 61]],
    [[0, 0, 0, 0, 30, 30, 30, 30, 61, 61, 61]],
    [[0, 1, 1, 15, 16, 16, 32, 32, 47, 47, 61]],
  ])('has a forecast while it grows in the steps %j', (values) => {
    // At 6.1 MB a day, it is full on day 33.
    const [earliest, , latest] = inDays(nightly(values), 200)?.reached ?? []
    expect(earliest).toBeLessThanOrEqual(33)
    expect(latest ?? Infinity).toBeGreaterThanOrEqual(33)
  })

  it('waits for more runs, or for the days after a sudden change', () => {
    expect(findMissingData(nightly([1, 2, 3, 4]))).toEqual({ days: 2, changedAt: null })
    const cleaned = nightly([50, 52, 54, 56, 58, 60, 62, 64, 5, 7, 9])
    expect(forecast(cleaned, 200)).toBeNull()
    expect(findMissingData(cleaned)).toEqual({ days: 3, changedAt: 8 * dayMs })
  })
})
