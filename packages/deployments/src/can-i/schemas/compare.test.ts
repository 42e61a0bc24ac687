import { decoderOf, sdkOf } from '@restate-preflight/core/host'
import type { Json } from '@restate-preflight/core/model'
import { expect, it } from 'vitest'
import { compareInputs, compareOutputs, type SchemaChange } from './compare.ts'

const validator = { name: 'Ajv', unknownFields: 'as-declared', missingFields: 'as-declared' } as const
const clausesOf = ({ verdict, clauses }: SchemaChange) =>
  clauses.map((clause) => (verdict === 'breaking' ? clause : `? ${clause}`))
const rejectedInputs = (before: Json, after: Json) => clausesOf(compareInputs(before, after, validator))
const unexpectedOutputs = (before: Json, after: Json) =>
  clausesOf(compareOutputs(before, after, { ...validator, unknownFields: 'ignored' }))

const lines = (sku: Json): Json => ({ properties: { lines: { items: { properties: { sku } } } } })

const tree = (value: Json): Json => ({
  $ref: '#/$defs/Node',
  $defs: { Node: { type: 'object', properties: { value, children: { items: { $ref: '#/$defs/Node' } } } } },
})
const event = (kind: string): Json => ({
  type: 'object',
  properties: { kind: { const: kind } },
  required: ['kind'],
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
  [null, text, ['? the input has its first schema']],
  [text, null, ['? the input no longer has a schema']],
  [null, null, []],
  [{}, text, ['the input must be string instead of any value']],
  [text, { ...text, format: 'uuid' }, ['? the input differs in the keyword format']],
  [{ ...text, format: 'uuid' }, text, []],
  [{ pattern: '^a' }, { pattern: '^[ab]' }, ['? the input differs in the keyword pattern']],
  [{ prefixItems: [text] }, { prefixItems: [nothing] }, ['? the input differs in the keyword prefixItems']],
  [
    { additionalProperties: true },
    { additionalProperties: false },
    ['? the input differs in the keyword additionalProperties'],
  ],
  [text, { $ref: 'other.json' }, ['? the input differs in the keyword $ref']],
  [text, { oneOf: [text, { maxLength: 1 }] }, ['? the input differs in the keyword oneOf']],
  [{ exclusiveMinimum: 0 }, { minimum: 0 }, []],
  [{ minimum: 0 }, { exclusiveMinimum: 0 }, ['the input now has the limit exclusiveMinimum 0']],
  [{ type: 'integer', exclusiveMinimum: 0 }, { minimum: 1 }, []],
  [{ enum: ['a', 'bc'] }, { ...text, minLength: 1, maxLength: 2 }, []],
  [{ enum: ['a', 'b'] }, { oneOf: [{ const: 'a' }, { const: 'b' }] }, []],
  [{ type: 'integer', format: 'uint8' }, { format: 'int32' }, []],
  [{ format: 'int64' }, { format: 'int32' }, ['the input now has the limit format int32']],
  [{}, { properties: { a: { readOnly: true } }, required: ['a'] }, []],
  [{ items: { $ref: '#/' }, maxItems: 1 }, { items: { $ref: '#/' } }, []],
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
  [text, null, ['? the output no longer has a schema']],
])('compares the output %j with %j', (before, after, expected) => {
  expect(unexpectedOutputs(before, after)).toEqual(expected)
})

it.each([
  ['Order', 'compatible'],
  ['shop.v1.Order', 'breaking'],
])('finds the decoder of a Go type named %s that loses a field', (name, verdict) => {
  const having = (properties: Json): Json => ({
    $ref: `#/$defs/${name}`,
    $defs: { [name]: { type: 'object', properties, additionalProperties: false } },
  })
  const decoder = decoderOf(sdkOf('restate-sdk-go/unknown'), having({}))
  expect(compareInputs(having({ note: text }), having({}), decoder).verdict).toBe(verdict)
})
