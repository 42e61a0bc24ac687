import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { parseMetrics } from './parse-metrics.ts'

/** `npm run proof -- fuzz` sets another seed and more runs. */
const fuzz = JSON.parse(process.env['FUZZ'] ?? '{ "seed": 1 }') as fc.Parameters<unknown>

const wanted = new Set(['a'])

it('any text gives samples with numbers, or is not metrics', async () => {
  const piece = fc.oneof(
    fc.constantFrom(
      '\na ',
      '\na{',
      'x="',
      '"',
      '\\',
      ',',
      '} ',
      ' ',
      '\r',
      '#',
      '1',
      '.',
      'e',
      '-',
      'Inf',
      'constructor',
    ),
    fc.string({ unit: 'binary', maxLength: 2 }),
  )
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 30, size: 'max' }), (pieces) => {
      for (const sample of parseMetrics(`#${pieces.join('')}`, wanted) ?? [])
        expect(sample).toEqual({ name: 'a', labels: expect.any(Map), value: expect.any(Number) })
    }),
    { numRuns: 2_000, ...fuzz },
  )
})

it.each([
  ['digits', `a ${'1'.repeat(4 << 20)}x`],
  ['spaces', `a 1${' '.repeat(4 << 20)}x`],
  ['spaces between labels', `a{${' '.repeat(4 << 20)}`],
  ['a label without an end', `a{x="${'y'.repeat(4 << 20)}`],
  ['escapes', `a{x="${'\\n'.repeat(2 << 20)}`],
])('an invalid line with 4 MiB of %s is left out', (_, line) => {
  expect(parseMetrics(`#\n${line}`, wanted)).toEqual([])
})
