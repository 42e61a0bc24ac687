import type { Finding } from '@restate-preflight/core'
import { describe, expect, it } from 'vitest'
import { findingHistoryText } from '../src/finding-history.ts'

const now = '2026-12-12T05:24:00.000Z'
const textOf = (since: string, timesInWeek: number) =>
  findingHistoryText({ history: { since, timesInWeek } } as Finding, now)

describe('the history of a finding', () => {
  it.each([
    [now, 1, ''],
    [now, 2, 'second time this week'],
    ['2026-12-12T05:23:25.000Z', 1, 'for 35 s'],
    ['2026-12-12T05:19:10.000Z', 1, 'for 4 min'],
    ['2026-12-12T03:10:00.000Z', 3, 'for 2 h 14 min, third time this week'],
    ['2026-12-10T05:24:00.000Z', 12, 'for 2 d, 12 times this week'],
  ])('since %s, %i times, is shown as "%s"', (since, times, text) => {
    expect(textOf(since, times)).toBe(text)
  })

  it('is not shown if the run was not recorded', () => {
    expect(findingHistoryText({} as Finding, now)).toBe('')
  })
})
