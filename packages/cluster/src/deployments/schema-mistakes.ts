import { unescape } from 'node:querystring'
import { hasAbility } from '@restate-preflight/core/helpers'
import { isRecord } from '@restate-preflight/core/host'
import { type Draft, invalidPathIn } from './meta-schemas.ts'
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
  const invalid = invalidPathIn(root, draft)
  if (invalid !== undefined) return [`${invalid} has an invalid value`]
  const parts = partsOf({ schema: root, path: '#' }, draft)
  const isValid = hasAbility(version, 'strict-patterns') ? isEcmaPattern : isPattern
  // Before 2019, a pattern must be valid even if it is not used.
  const refused = parts.find(({ schema }) => draft < 2019 && !patternsIn(schema).every(isValid))
  return refused === undefined ? unresolved(parts, draft) : [`${refused.path} has an invalid pattern`]
}

const drafts = new Map(Object.entries<Draft>({ '04': 4, '06': 6, '07': 7, '2019-09': 2019, '2020-12': 2020 }))

/** A schema within another one, with its JSON pointer. */
interface Part {
  readonly schema: unknown
  readonly path: string
}

/** The keywords that hold further schemas, with the first draft that has them. */
const applicators = [
  { since: 4, words: ['additionalProperties', 'not', 'items', 'allOf', 'anyOf', 'oneOf'] },
  { since: 4, words: ['properties', 'patternProperties', 'definitions'], areNamed: true },
  { since: 6, words: ['contains', 'propertyNames'] },
  { since: 7, words: ['if', 'then', 'else'] },
  { since: 2019, words: ['unevaluatedItems', 'unevaluatedProperties'] },
  { since: 2019, words: ['$defs', 'dependentSchemas'], areNamed: true },
  { since: 2020, words: ['prefixItems'] },
]

const childrenOf = ({ schema, path }: Part, draft: number, except: readonly string[] = []): readonly Part[] =>
  Object.entries(objectIn(schema)).flatMap(([word, value]) => {
    const applicator = applicators.find(({ since, words }) => since <= draft && words.includes(word))
    if (applicator === undefined || except.includes(word)) return []
    if (applicator.areNamed !== true && !Array.isArray(value))
      return { schema: value, path: `${path}/${word}` }
    return Object.entries<unknown>({ ...(value as object) }).map(([name, child]) => ({
      schema: child,
      path: `${path}/${word}/${name}`,
    }))
  })

const partsOf = (part: Part, draft: number): readonly Part[] => [
  part,
  ...childrenOf(part, draft).flatMap((child) => partsOf(child, draft)),
]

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
