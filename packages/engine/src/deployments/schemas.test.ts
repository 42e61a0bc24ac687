import type { Json } from '@restate-preflight/core/model'
import { expect, it } from 'vitest'
import { rejectedInputs } from './input-schema.ts'

const lines = (sku: Json): Json => ({ properties: { lines: { items: { properties: { sku } } } } })

it.each<[Json, Json, readonly string[]]>([
  [{ required: ['a'] }, { required: ['a', 'b'] }, ['b is now required']],
  [{ required: ['a', 'b'] }, { required: ['a'] }, []],
  [{ type: 'integer' }, { type: ['number', 'null'] }, []],
  [{ type: 'number' }, { type: 'integer' }, ['the input must be integer instead of number']],
  [lines({ enum: ['a', 1] }), lines({ enum: ['a'] }), ['lines[].sku can no longer be 1']],
  [lines({ enum: ['a'] }), lines(true), []],
  [
    { properties: { constructor: {} } },
    { additionalProperties: false },
    ['constructor is no longer allowed'],
  ],
  [{ properties: { a: {} } }, { properties: {} }, []],
  [null, { required: ['a'] }, []],
])('compares %j with %j', (before, after, expected) => {
  expect(rejectedInputs(before, after)).toEqual(expected)
})
