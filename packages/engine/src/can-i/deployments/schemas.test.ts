import type { Json } from '@restate-preflight/core/model'
import { expect, it } from 'vitest'
import { rejectedInputs, unexpectedOutputs } from './schemas.ts'

const lines = (sku: Json): Json => ({ properties: { lines: { items: { properties: { sku } } } } })

const tree = (value: Json): Json => ({
  $ref: '#/$defs/Node',
  $defs: { Node: { type: 'object', properties: { value, children: { items: { $ref: '#/$defs/Node' } } } } },
})
const event = (kind: string, ...required: string[]): Json => ({
  properties: { kind: { const: kind } },
  required,
})
const [text, nothing] = [{ type: 'string' }, { type: 'null' }]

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
  [null, { required: ['a'] }, ['a is now required']],
  [null, text, ['the input must be string instead of any value']],
  [text, null, []],
  [{}, { properties: { a: { default: 1 } }, required: ['a'] }, []],
  [{ properties: { a: { default: 1 } }, required: ['a'] }, { required: ['a'] }, ['a is now required']],
  [{ properties: {} }, { properties: { added: text } }, []],
  [text, { enum: ['a', 'b'] }, ['the input must now be a or b']],
  [{ enum: ['a', null] }, { anyOf: [text, nothing] }, []],
  [{ anyOf: [text, nothing] }, { type: ['string', 'null'] }, []],
  [{ anyOf: [text, nothing] }, text, ['the input must be string instead of null']],
  [{ oneOf: [event('a'), event('b')] }, { oneOf: [event('c'), event('b'), event('a')] }, []],
  [{ oneOf: [event('a'), event('b')] }, { oneOf: [event('a')] }, ['kind can no longer be b']],
  [{ allOf: [{ required: ['a'] }, { required: ['b'] }] }, { required: ['a', 'b'] }, []],
  [tree({ type: 'integer' }), tree({ type: 'number' }), []],
  [{ $ref: '#' }, { $ref: '#', required: ['a'] }, ['a is now required']],
  [{ maxLength: 9, minimum: 1 }, { maxLength: 8, minimum: 0 }, ['the input now has the limit maxLength 8']],
  [text, { ...text, pattern: '^a', description: 'new' }, ['the input now has the limit pattern ^a']],
  [{ additionalProperties: text }, { additionalProperties: nothing }, ['* must be null instead of string']],
])('compares %j with %j', (before, after, expected) => {
  expect(rejectedInputs(before, after)).toEqual(expected)
})

it('follows references into a recursive schema', () => {
  expect(rejectedInputs(tree(text), tree(nothing))).toEqual(['value must be null instead of string'])
})

it.each<[Json, Json, readonly string[]]>([
  [{ required: ['a', 'b'] }, { required: ['a'] }, ['b can now be missing']],
  [{ required: ['a'] }, { required: ['a', 'b'] }, []],
  [text, { type: ['string', 'null'] }, ['the output is null instead of string']],
  [{ enum: ['a'] }, { enum: ['a', 'b'] }, ['the output can now be b']],
  [{ additionalProperties: false }, { properties: { added: text } }, []],
  [null, text, []],
  [text, null, []],
])('compares the output %j with %j', (before, after, expected) => {
  expect(unexpectedOutputs(before, after)).toEqual(expected)
})
