import type { Json } from '@restate-preflight/core/model'
import Ajv from 'ajv'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { compareInputs } from './compare.ts'

const scalars: readonly Json[] = [
  null,
  true,
  -1,
  0,
  0.5,
  1,
  1.5,
  2,
  3,
  '',
  '1',
  'a',
  'ab',
  'bcd',
  '2026-01-01',
]
const parts: readonly Json[] = [...scalars, [], [1], {}, { a: 1 }, { b: 'a' }]
const values: readonly Json[] = parts.flatMap((x) => [
  x,
  [x],
  [x, x],
  ['a', x],
  { a: x },
  { b: x },
  { c: x },
  { a: x, b: 1 },
  { a: 'a', b: x },
])

type Keyword = readonly [string, Json]

const having = (names: string, value: fc.Arbitrary<Json>): fc.Arbitrary<Keyword> =>
  fc.tuple(fc.constantFrom(...names.split(' ')), value)

const simple = fc.oneof(
  having(
    'type',
    fc.subarray(['null', 'integer', 'number', 'string', 'array', 'object'], { minLength: 1, maxLength: 2 }),
  ),
  having('enum', fc.subarray([...parts], { minLength: 1, maxLength: 3 })),
  having('minimum maximum exclusiveMinimum exclusiveMaximum', fc.constantFrom(0, 0.5, 1, 2)),
  having(
    'minLength maxLength minItems maxItems minProperties maxProperties multipleOf const',
    fc.constantFrom(1, 2),
  ),
  having('required', fc.subarray(['a', 'b'])),
  fc.constantFrom<Keyword>(
    ['pattern', '^a'],
    ['format', 'date'],
    ['uniqueItems', true],
    ['additionalProperties', false],
  ),
)

type Revisions = readonly [before: Json, after: Json]

/** Two schemas that share most of their keywords, because unrelated ones are rarely compatible. */
const revisions = (depth: number): fc.Arbitrary<Revisions> => {
  const nested = (inner: fc.Arbitrary<Revisions>) =>
    fc
      .tuple(fc.constantFrom(...nestings), inner, inner)
      .map(([nest, x, y]) => [nest(x[0], y[0]), nest(x[1], y[1])])
  const keyword = fc.oneof(
    simple.map((one) => [one, one]),
    fc.tuple(simple, simple),
    ...(depth === 0 ? [] : [{ weight: 3, arbitrary: nested(revisions(depth - 1)) }]),
  )
  return fc.array(fc.tuple(keyword, fc.nat(5)), { maxLength: 3 }).map((all) => {
    const side = (index: number): Json =>
      Object.fromEntries(
        all.flatMap(([pair, lacking]) => (lacking === index ? [] : pair.slice(index, index + 1))),
      )
    return [side(0), side(1)]
  })
}

const nestings: readonly ((a: Json, b: Json) => Keyword)[] = [
  ...['allOf', 'anyOf', 'oneOf', 'items'].map((name) => (a: Json, b: Json): Keyword => [name, [a, b]]),
  ...['items', 'additionalProperties', 'not', 'contains', 'propertyNames'].map(
    (name) =>
      (a: Json): Keyword => [name, a],
  ),
  (a, b) => ['properties', { a, b }],
  (a) => ['properties', { a }],
  (b) => ['properties', { a: { $ref: '#' }, b }],
  (a) => ['patternProperties', { '^a': a }],
]

it('never calls a change compatible after which Ajv refuses a value', { timeout: 120_000 }, async () => {
  const ajv = new Ajv({ validateSchema: false })
  const decoder = { name: 'Ajv', unknownFields: 'as-declared', missingFields: 'as-declared' } as const
  let tested = 0
  await fc.assert(
    fc.property(revisions(2), ([before, after]) => {
      const { verdict, assumptions } = compareInputs(before, after, decoder)
      if (verdict !== 'compatible' || JSON.stringify(before) === JSON.stringify(after)) return
      tested++
      // The answer says that it does not cover callers that already send a new field.
      const newFields = assumptions.flatMap((text) => /^no caller sends \S*([ab]) /.exec(text)?.[1] ?? [])
      const covered = values.filter(
        (value) => !newFields.some((name) => JSON.stringify(value).includes(`"${name}":`)),
      )
      const [accepted, accepts] = [ajv.compile(before as object), ajv.compile(after as object)]
      expect(covered.filter((value) => accepted(value) === true && accepts(value) === false)).toEqual([])
    }),
    { numRuns: 4_000 },
  )
  expect(tested).toBeGreaterThan(400)
})
