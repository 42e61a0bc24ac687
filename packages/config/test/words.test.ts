import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { formatDuration, restateDurationMs } from '@restate-preflight/core/host'
import { nearestWord, parseDuration } from '../src/index.ts'
import { asAddresses, asTruth } from '../src/parse-text.ts'

describe('parseDuration', () => {
  it.each([
    ['500ms', 500],
    ['3s', 3_000],
    ['0.3s', 300],
    ['1.5m', 90_000],
    [' 2 m ', 120_000],
    ['24h', 86_400_000],
    ['1h30m', 5_400_000],
    ['1h 30m 0s', 5_400_000],
    ['1 hour, 30 minutes', 5_400_000],
    ['5min', 300_000],
    ['5 min', 300_000],
    ['5\u00a0Mins', 300_000],
    ['3 seconds', 3_000],
    ['.5s', 500],
    ['2d', 172_800_000],
    ['2w', 1_209_600_000],
    ['PT1H30M', 5_400_000],
  ])('reads %j as %i ms', (value, ms) => {
    expect(parseDuration(value)).toBe(ms)
    expect(restateDurationMs(value)).toBe(ms)
  })

  it.each([
    '',
    '3',
    '0s',
    '-1s',
    '15d',
    '1h30',
    '1,5h',
    '1h 5x',
    '5M',
    'P1M',
    'P',
    '1:30',
    'in 5m',
    '0.1ms',
    '1e3ms',
  ])('refuses %j', (value) => {
    expect(parseDuration(value)).toBeNull()
  })

  it('reads the output of formatDuration', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 86_400_000 }), (ms) => {
        expect(parseDuration(formatDuration(ms))).toBe(ms)
      }),
    )
  })
})

describe('formatDuration', () => {
  it.each([
    [500, '500ms'],
    [3_000, '3s'],
    [13_000, '13s'],
    [90_000, '90s'],
    [120_000, '2m'],
    [3_600_000, '1h'],
  ])('writes %i ms as %s', (ms, text) => {
    expect(formatDuration(ms)).toBe(text)
  })
})

describe('nearestWord', () => {
  const words = ['low', 'medium', 'high', 'critical', 'never']

  it.each([
    ['hgih', 'high'],
    ['HIGH', 'high'],
    ['meduim', 'medium'],
    ['critcal', 'critical'],
    ['nver', 'never'],
    ['loww', 'low'],
  ])('finds for %s the word %s', (word, nearest) => {
    expect(nearestWord(word, words)).toBe(nearest)
  })

  it.each(['grave', 'x', '', 'catastrophic'])('finds nothing similar to %j', (word) => {
    expect(nearestWord(word, words)).toBeNull()
  })

  it('finds every word itself', async () => {
    await fc.assert(
      fc.property(
        fc.uniqueArray(fc.string(), { selector: (word) => word.toLowerCase(), minLength: 1 }),
        (all) => {
          for (const word of all) expect(nearestWord(word, all)).toBe(word)
        },
      ),
    )
  })
})

describe('a list of addresses', () => {
  it.each([
    ['n1 restate-b c.example localhost', ['n1', 'restate-b', 'c.example', 'localhost']],
    ['a\r\nb', ['a', 'b']],
    ['not a url', ['not a url']],
    ['error 404 not found', ['error 404 not found']],
    ['http://a http://b', ['http://a', 'http://b']],
    ['http://exa mple:5122', ['http://exa mple:5122']],
    ['a:1 b:2', ['a:1', 'b:2']],
    [' a:1,\n  http://b:2\tc ', ['a:1', 'http://b:2', 'c']],
    ['unix:/my data/a.sock unix:/b.sock,c', ['unix:/my data/a.sock', 'unix:/b.sock', 'c']],
  ])('may be %j', (text, value) => {
    expect(asAddresses(text)).toEqual({ ok: true, value })
  })
})

it.each([
  ['True', true],
  ['ON', true],
  ['False', false],
])('a variable with the value %s is %s', (text, value) => {
  expect(asTruth(text)).toEqual({ ok: true, value })
})

it.each([
  ['2w', 1_209_600_000],
  ['30d 1ms', 2_592_000_001],
  ['1.1h', 3_960_000],
  ['1ms 500µs 20ns', 1.50002],
  ['0s', 0],
  ['0', 0],
  ['14', NaN],
  ['1M', NaN],
  ['', NaN],
])('the helper for checks reads the duration "%s" as %d ms', (text, ms) => {
  expect(restateDurationMs(text)).toBe(ms)
})
