import { expect, it } from 'vitest'
import type { Trend } from '../trend.ts'
import { alignedTrends } from './trends.ts'

const measuredAt = (...minutes: number[]): Trend => ({
  id: 'fsync-time',
  title: 'Time of an fsync',
  unit: 'milliseconds',
  points: minutes.map((minute) => ({ at: `2026-12-01T10:${minute}:00Z`, value: minute })),
})

it('distinguishes a current value from an earlier one and from none', () => {
  const page = alignedTrends([measuredAt(10, 20, 30), measuredAt(10, 20), measuredAt()], [], []).markup
  expect(page.match(/(?<=<strong>)[^<]*/g)).toEqual(['30 ms', 'was 20 ms', 'no data'])
})
