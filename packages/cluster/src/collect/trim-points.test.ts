import { describe, expect, it } from 'vitest'
import { trimPointOf } from './trim-points.ts'

describe('the trim point of a log in the table of loglets', () => {
  it.each<[string, Record<string, string | null>, string | null]>([
    ['is the one of the first segment', { '7_1': '5', '7_2': '0' }, '15'],
    ['is in a later segment if the first one has no records left', { '7_1': '30', '7_2': '2' }, '42'],
    ['is before the first segment if nothing else was trimmed', { '7_1': '0', '7_2': '0' }, '10'],
    ['does not depend on segments after one with records', { '7_1': '5' }, '15'],
    [
      'is unknown if the log servers have not used the first segment since they started',
      { '7_2': '0' },
      null,
    ],
    ['is unknown if a row has no offset', { '7_1': null }, null],
    ['is unknown if they have not used a segment that can be trimmed', { '7_1': '30' }, null],
  ])('%s', (_, offsets, trimPoint) => {
    const chain = [
      { index: 1, baseLsn: '11' },
      { index: 2, baseLsn: '41' },
    ]
    expect(trimPointOf(7, chain, new Map(Object.entries(offsets)))).toBe(trimPoint)
  })
})
