import { unescape } from 'node:querystring'
import * as z from 'zod/mini'
import { hasAbility } from '@restate-preflight/core/helpers'
import { isRecord } from '@restate-preflight/core/host'
import { isEcmaPattern, isPattern } from './patterns.ts'

/**
 * Why a version of Restate refuses a JSON schema, as clauses. It checks all keywords against the draft, and resolves the references and patterns that
 * can be reached from the root.
 */
export const schemaMistakes = (root: unknown, version: string): readonly string[] => {
  const { $schema: dialect = 'https://json-schema.org/draft/2020-12/schema' } = objectIn(root)
  const [, name = ''] =
    /^https?:\/\/json-schema\.org\/draft[-/]([\d-]+)\/schema#*$/.exec(String(dialect)) ?? []
  const draft = drafts.get(name)
  if (draft === undefined) return [`$schema names the unknown draft ${JSON.stringify(dialect)}`]
  const parts = partsOf({ schema: root, path: '#' }, draft)
  const isValid = hasAbility(version, 'strict-patterns') ? isEcmaPattern : isPattern
  const invalid = parts.flatMap((part) =>
    // Before 2019, a pattern must be valid even if it is not used.
    draft < 2019 && !patternsIn(part.schema).every(isValid)
      ? `${part.path} has an invalid pattern`
      : invalidKeywords(part, draft),
  )
  return invalid.length > 0 ? invalid : unresolved(parts, draft)
}

const drafts = new Map(Object.entries({ '04': 4, '06': 6, '07': 7, '2019-09': 2019, '2020-12': 2020 }))

/** A schema within another one, with its JSON pointer. */
interface Part {
  readonly schema: unknown
  readonly path: string
}

interface Keyword {
  readonly value: z.ZodMiniType
  /** How it holds further schemas. */
  readonly holds?: 'schemas' | 'named-schemas'
  /** The first and the last draft that has it. */
  readonly since?: number
  readonly until?: number
}

const anyObject = z.record(z.string(), z.unknown())
const anySchema = z.union([z.boolean(), anyObject])
const schemas = z.array(z.unknown()).check(z.minLength(1))
const distinct = z.refine<readonly unknown[]>((all) => new Set(all).size === all.length)
const names = z.array(z.string()).check(distinct)
const type = z.enum(['array', 'boolean', 'integer', 'null', 'number', 'object', 'string'])

const table: readonly (readonly [string, Keyword])[] = [
  ['type', { value: z.union([type, z.array(type).check(z.minLength(1), distinct)]) }],
  ['required', { value: names.check(z.minLength(1)), until: 4 }],
  ['required', { value: names, since: 6 }],
  ['enum', { value: z.array(z.unknown()) }],
  ['examples', { value: z.array(z.unknown()), since: 6 }],
  ['minimum maximum', { value: z.number() }],
  ['exclusiveMinimum exclusiveMaximum', { value: z.boolean(), until: 4 }],
  ['exclusiveMinimum exclusiveMaximum', { value: z.number(), since: 6 }],
  ['multipleOf', { value: z.number().check(z.positive()) }],
  [
    'minLength maxLength minItems maxItems minProperties maxProperties',
    { value: z.number().check(z.nonnegative(), z.refine(Number.isInteger)) },
  ],
  ['title description pattern format $ref', { value: z.string() }],
  ['$id', { value: z.string(), since: 6 }],
  ['$comment', { value: z.string(), since: 7 }],
  ['uniqueItems', { value: z.boolean() }],
  ['readOnly', { value: z.boolean(), since: 7 }],
  ['writeOnly deprecated', { value: z.boolean(), since: 2019 }],
  ['dependentRequired', { value: z.record(z.string(), names), since: 2019 }],
  ['additionalProperties not', { value: anySchema, holds: 'schemas' }],
  ['contains propertyNames', { value: anySchema, holds: 'schemas', since: 6 }],
  ['if then else', { value: anySchema, holds: 'schemas', since: 7 }],
  ['unevaluatedItems unevaluatedProperties', { value: anySchema, holds: 'schemas', since: 2019 }],
  ['items', { value: z.union([anySchema, schemas]), holds: 'schemas', until: 2019 }],
  ['items', { value: anySchema, holds: 'schemas', since: 2020 }],
  ['prefixItems', { value: schemas, holds: 'schemas', since: 2020 }],
  ['allOf anyOf oneOf', { value: schemas, holds: 'schemas' }],
  ['properties patternProperties definitions', { value: anyObject, holds: 'named-schemas' }],
  ['$defs dependentSchemas', { value: anyObject, holds: 'named-schemas', since: 2019 }],
]

const keywords = Map.groupBy(
  table.flatMap(([words, keyword]) => words.split(' ').map((word) => ({ word, ...keyword }))),
  ({ word }) => word,
)

const keywordOf = (word: string, draft: number): Keyword | undefined =>
  keywords.get(word)?.find(({ since = 0, until = Infinity }) => since <= draft && draft <= until)

const childrenOf = ({ schema, path }: Part, draft: number, except: readonly string[] = []): readonly Part[] =>
  Object.entries(objectIn(schema)).flatMap(([word, value]) => {
    const holds = except.includes(word) ? undefined : keywordOf(word, draft)?.holds
    if (holds === undefined) return []
    if (holds === 'schemas' && !Array.isArray(value)) return { schema: value, path: `${path}/${word}` }
    const children = holds === 'schemas' ? (Object(value) as object) : objectIn(value)
    return Object.entries<unknown>({ ...children }).map(([name, child]) => ({
      schema: child,
      path: `${path}/${word}/${name}`,
    }))
  })

const partsOf = (part: Part, draft: number): readonly Part[] => [
  part,
  ...childrenOf(part, draft).flatMap((child) => partsOf(child, draft)),
]

const invalidKeywords = ({ schema, path }: Part, draft: number): readonly string[] => {
  const canBeBoolean = draft > 4 || path.endsWith('/additionalProperties')
  if (!(canBeBoolean ? anySchema : anyObject).safeParse(schema).success) return [`${path} is not a schema`]
  return Object.entries(objectIn(schema))
    .filter(([word, value]) => keywordOf(word, draft)?.value.safeParse(value).success === false)
    .map(([word]) => `${path}/${word} has an invalid value`)
}

/** A schema within the schema that has its own `$id` changes what references mean, so these are not judged. */
const unresolved = (parts: readonly Part[], draft: number): readonly string[] => {
  const [root = { schema: true, path: '#' }, ...inner] = parts
  const hasScopes = inner.some(({ schema }) => '$id' in objectIn(schema))
  const { $id: id } = objectIn(root.schema)
  const base = typeof id === 'string' ? id.replace(/#$/, '') : ''
  const refOf = ({ schema }: Part): string | undefined => {
    const { $ref: ref } = objectIn(schema)
    if (typeof ref !== 'string' || hasScopes || /^https?:\/\/json-schema\.org\/draft/.test(ref))
      return undefined
    return ref.replace(/^[^#]*#?/, (start) => (['', base].includes(start.replace(/#$/, '')) ? '#' : start))
  }
  const mistakes = parts.flatMap((part) =>
    refOf(part)?.startsWith('#') === false ? `${part.path}/$ref names another document` : [],
  )
  const anchors = new Map(parts.map((part) => [`#${String(objectIn(part.schema)['$anchor'])}`, part.schema]))
  const reached = new Map([[root.schema, root]])
  for (const part of reached.values()) {
    const ref = refOf(part)
    const target = ref?.startsWith('#') === true ? (anchors.get(ref) ?? pointedAt(ref, root.schema)) : true
    if (target === undefined) mistakes.push(`${part.path}/$ref names ${ref ?? ''}, which does not exist`)
    // The names of generic types can have brackets, which a URI must escape.
    else if (/[[\]]/.test(ref ?? '')) mistakes.push(`${part.path}/$ref is not a valid URI`)
    // Before 2019, the keywords next to a reference are ignored.
    const isIgnored = draft < 2019 && '$ref' in objectIn(part.schema)
    if (!isIgnored && !patternsIn(part.schema).every(isPattern))
      mistakes.push(`${part.path} has an invalid pattern`)
    const next = [
      { schema: target, path: ref ?? '' },
      ...(isIgnored ? [] : childrenOf(part, draft, ['$defs', 'definitions'])),
    ]
    for (const one of next) if (!reached.has(one.schema)) reached.set(one.schema, one)
  }
  return mistakes
}

const pointedAt = (ref: string, root: unknown): unknown => {
  const [first, ...names] = ref.split('/')
  if (first !== '#') return undefined
  return names
    .map((name) => unescape(name).replaceAll('~1', '/').replaceAll('~0', '~'))
    .reduce<unknown>((part, name) => Object.getOwnPropertyDescriptor(Object(part), name)?.value, root)
}

const patternsIn = (schema: unknown): readonly string[] => {
  const { pattern, patternProperties } = objectIn(schema)
  return [...(typeof pattern === 'string' ? [pattern] : []), ...Object.keys(objectIn(patternProperties))]
}

const objectIn = (value: unknown): Readonly<Record<string, unknown>> => (isRecord(value) ? value : {})
