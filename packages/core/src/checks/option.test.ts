import type { StandardSchemaV1 } from '@standard-schema/spec'
import { type } from 'arktype'
import * as v from 'valibot'
import { describe, expect, expectTypeOf, it } from 'vitest'
import { z } from 'zod'
import { defineCheck } from './check.ts'
import { facts } from '../facts/facts.ts'
import { resolveOptions, type OptionValues } from './option.ts'
import type { StandardSchema } from './standard-schema.ts'

/** The same settings in three schema libraries. */
const schemas = {
  zod: z.object({ limit: z.number().int().min(1).default(5), names: z.array(z.string()).default([]) }),
  valibot: v.object({
    limit: v.optional(v.pipe(v.number(), v.integer(), v.minValue(1)), 5),
    names: v.optional(v.array(v.string()), []),
  }),
  arktype: type({ limit: 'number.integer >= 1 = 5', names: type('string[]').default(() => []) }),
}

describe.each(Object.entries<StandardSchema>(schemas))('options by a schema of %s', (_, schema) => {
  it('have its defaults', () => {
    expect(resolveOptions(schema, {})).toEqual({ values: { limit: 5, names: [] }, problems: [] })
  })

  it('accept the configured values', () => {
    expect(resolveOptions(schema, { limit: 7, names: ['a'] })).toEqual({
      values: { limit: 7, names: ['a'] },
      problems: [],
    })
  })

  it('are refused with the path of the invalid value', () => {
    const { problems } = resolveOptions(schema, { limit: 0, names: ['a', 3] })
    expect(problems.map(({ path }) => path).sort()).toEqual([['limit'], ['names', 1]])
    expect(problems.every(({ reason }) => reason !== '')).toBe(true)
  })
})

describe('a schema that cannot be used', () => {
  const standard = (validate: (value: unknown) => unknown): StandardSchema => ({
    '~standard': {
      version: 1,
      vendor: 'test',
      validate: validate as StandardSchema['~standard']['validate'],
    },
  })

  it.each([
    ['is asynchronous', z.object({}).refine(async () => true), /asynchronous|Promise/],
    ['is asynchronous and fails', standard(() => Promise.reject(new Error('later'))), /is asynchronous$/],
    [
      'throws',
      standard(() => {
        throw new Error('boom')
      }),
      /threw an exception: boom$/,
    ],
    ['returns nothing', standard(() => undefined), /neither a value nor issues$/],
  ])('%s', (_, schema, message) => {
    expect(() => resolveOptions(schema, {})).toThrow(
      expect.objectContaining({ code: 'RP1107', message: expect.stringMatching(message) }),
    )
  })
})

describe('options that are declared by their defaults', () => {
  const declared = { node: 'n3', from: 9, strict: false }

  it('have the default values unless others are configured', () => {
    expect(resolveOptions(declared, {})).toEqual({ values: declared, problems: [] })
    expect(resolveOptions(declared, { node: 'n1', from: 2.5, strict: true })).toEqual({
      values: { node: 'n1', from: 2.5, strict: true },
      problems: [],
    })
  })

  it('are refused if they have another type or name', () => {
    const { values, problems } = resolveOptions(declared, { node: 3, from: '9', strict: 1, to: 10 })
    expect(values).toEqual(declared)
    expect(problems).toEqual([
      { path: ['node'], reason: 'it must be a string' },
      { path: ['from'], reason: 'it must be a number' },
      { path: ['strict'], reason: 'it must be a boolean' },
      { path: ['to'], reason: 'unknown option' },
    ])
  })
})

describe('the types of options', () => {
  it('are those that the published specification has', () => {
    expectTypeOf<StandardSchemaV1<unknown, number>>().toExtend<StandardSchema<number>>()
    expectTypeOf<StandardSchema<number>>().toExtend<StandardSchemaV1<unknown, number>>()
  })

  it('reach the check, however they are declared', () => {
    expectTypeOf<OptionValues<typeof schemas.zod>>().toEqualTypeOf<{ limit: number; names: string[] }>()
    expectTypeOf<OptionValues<typeof schemas.valibot>>().toEqualTypeOf<{ limit: number; names: string[] }>()
    expectTypeOf<OptionValues<typeof schemas.arktype>>().toEqualTypeOf<{ limit: number; names: string[] }>()
    const check = defineCheck({
      id: 'acme/typed',
      should: 'options are typed',
      facts: { ident: facts.ident },
      options: { prefix: { type: 'string', default: 'restate-', summary: 'of names' }, from: 9, all: true },
      run: ({ options }) => {
        expectTypeOf(options).toEqualTypeOf<{
          readonly prefix: string
          readonly from: number
          readonly all: boolean
        }>()
      },
    })
    expect(check.id).toBe('acme/typed')
  })
})

it('takes the type of a list from its default', () => {
  const lists = { names: [], ports: [80] } as const
  expect(resolveOptions(lists, { names: ['Cart'] })).toEqual({
    values: { names: ['Cart'], ports: [80] },
    problems: [],
  })
  expect(resolveOptions(lists, { names: 'Cart', ports: ['80'] }).problems).toEqual([
    { path: ['names'], reason: 'it must be a list of strings' },
    { path: ['ports'], reason: 'it must be a list of numbers' },
  ])
})
