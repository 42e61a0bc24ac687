import { expect, it } from 'vitest'
import { parseSince } from '../src/flags/since.ts'

const nowMs = Date.UTC(2026, 0, 31, 14, 40)

it.each([
  '2026-01-31T14:30:00Z',
  '2026-01-31 15:30:00 +0100',
  '2026-01-31T09:30:00,000000000-05:00',
  '2026-01-31 14:30 UTC',
  '1769869800\n',
  '10m',
])('reads --since %j', (text) => {
  expect(parseSince(text, nowMs)).toBe('2026-01-31T14:30:00.000Z')
})

it.each([
  ['', 'Use a time such as'],
  ['10', 'Use a time such as'],
  ['2026-13-01T00:00Z', 'Use a time such as'],
  ['2026-01-31T14:30:00', 'Add its zone'],
  ['2026-01-31T15:30:00Z', 'in the future'],
])('refuses --since %j', (text, advice) => {
  expect(() => parseSince(text, nowMs)).toThrow(advice)
})
