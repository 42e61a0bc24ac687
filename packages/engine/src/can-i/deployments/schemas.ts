import { isDeepStrictEqual } from 'node:util'
import { isRecord } from '@restate-preflight/core/host'
import type { Json } from '@restate-preflight/core/model'

/** Clauses that describe which inputs of the old JSON schema the new one rejects. Without a schema, every input is allowed. */
export const rejectedInputs = (before: Json, after: Json): readonly string[] =>
  compare(before, after, 'the input', inputWords)

/** Clauses that describe which outputs of the new JSON schema the old one did not allow. Without a new schema, nothing is known. */
export const unexpectedOutputs = (before: Json, after: Json): readonly string[] =>
  after === null ? [] : compare(after, before, 'the output', outputWords)

type Schema = Readonly<Record<string, Json | undefined>>

/** What to say about a value that the schema of the sender allows, and that of the receiver does not. Null if it does no harm. */
interface Words {
  readonly type: (sent: string, received: string) => string
  readonly value: (value: string) => string
  readonly anyValue: (values: string) => string
  readonly limit: (limit: string) => string
  readonly missing: string
  readonly extra: string | null
  /** Whether a property with a default may be left out. The TypeScript SDK lists it as required, although its parser fills it in. */
  readonly hasDefaults: boolean
}

const inputWords: Words = {
  type: (sent, received) => `must be ${received} instead of ${sent}`,
  value: (value) => `can no longer be ${value}`,
  anyValue: (values) => `must now be ${values}`,
  limit: (limit) => `now has the limit ${limit}`,
  missing: 'is now required',
  extra: 'is no longer allowed',
  hasDefaults: true,
}

const outputWords: Words = {
  type: (sent, received) => `is ${sent} instead of ${received}`,
  value: (value) => `can now be ${value}`,
  anyValue: (values) => `is no longer always ${values}`,
  limit: (limit) => `no longer has the limit ${limit}`,
  missing: 'can now be missing',
  // Generators forbid further properties by default, but callers ignore them.
  extra: null,
  hasDefaults: false,
}

interface SchemaComparison {
  /** The whole schemas, for `$ref`. */
  readonly roots: { readonly sent: Json; readonly received: Json }
  readonly subject: string
  readonly words: Words
  /** The pairs that were compared, or are being compared. Schemas can be recursive. */
  readonly seen: Map<Json | undefined, Map<Json | undefined, readonly string[]>>
}

const maxDepth = 32
const maxClauses = 100

const compare = (sent: Json, received: Json, subject: string, words: Words): readonly string[] =>
  isDeepStrictEqual(sent, received)
    ? []
    : differences(sent, received, [], { roots: { sent, received }, subject, words, seen: new Map() })

/** Each alternative of the sender needs one of the receiver that accepts it. If there is none, the closest one is described. */
const differences = (
  sent: Json | undefined,
  received: Json | undefined,
  path: readonly string[],
  comparison: SchemaComparison,
): readonly string[] => {
  const { roots, seen } = comparison
  const results = seen.get(sent) ?? new Map<Json | undefined, readonly string[]>()
  const known = results.get(received)
  if (known !== undefined || received === undefined || path.length > maxDepth) return known ?? []
  seen.set(sent, results.set(received, []))
  const accepted = alternativesOf(received, roots.received)
  const clauses = alternativesOf(sent, roots.sent).flatMap((one) => {
    const ofType = accepted.filter((other) => hasTypeOf(other, one))
    if (ofType.length === 0) return `${nameOf(path, comparison)} ${typeWords(one, accepted, comparison)}`
    return ofType
      .map((other) => differencesInType(one, other, path, comparison))
      .reduce((closest, next) => (next.length < closest.length ? next : closest))
  })
  const distinct = [...new Set(clauses)].slice(0, maxClauses)
  results.set(received, distinct)
  return distinct
}

const hasTypeOf = ({ type: received }: Schema, { type: sent }: Schema): boolean =>
  received === undefined || received === sent || (received === 'number' && sent === 'integer')

const typeWords = (sent: Schema, accepted: readonly Schema[], { words }: SchemaComparison): string => {
  if (sent['enum'] !== undefined) return words.value(listOf(sent['enum']).join(' or '))
  const types = new Set(accepted.flatMap(({ type }) => listOf(type)))
  return words.type(textOf(sent['type'] ?? 'any value'), [...types].join(' or ') || 'absent')
}

const differencesInType = (
  sent: Schema,
  received: Schema,
  path: readonly string[],
  comparison: SchemaComparison,
): readonly string[] => {
  const { words } = comparison
  const about = (clause: string, ...more: readonly string[]) =>
    `${nameOf([...path, ...more], comparison)} ${clause}`
  const inside = (name: string, from: Json | undefined, to: Json | undefined) =>
    differences(from ?? true, to, [...path, name], comparison)
  const [sentProperties, receivedProperties] = [
    objectOf(sent['properties']),
    objectOf(received['properties']),
  ]
  const { additionalProperties: others } = received
  const canHave = (type: string) => (sent['type'] ?? type) === type
  return [
    ...valueWords(sent, received, words).map((clause) => about(clause)),
    ...tighterLimits(sent, received).map((limit) => about(words.limit(limit))),
    ...without(requiredIn(received, words), requiredIn(sent, words))
      .filter(() => canHave('object'))
      .map((name) => about(words.missing, name)),
    ...Object.entries(sentProperties).flatMap(([name, schema]) => {
      if (Object.hasOwn(receivedProperties, name)) return inside(name, schema, receivedProperties[name])
      if (others !== false) return inside(name, schema, others)
      return words.extra === null ? [] : about(words.extra, name)
    }),
    ...(typeof sent['additionalProperties'] === 'object' && others !== false
      ? inside('*', sent['additionalProperties'], others)
      : []),
    ...(canHave('array') ? inside('[]', sent['items'], received['items']) : []),
  ]
}

const requiredIn = ({ required, properties }: Schema, { hasDefaults }: Words): readonly string[] =>
  listOf(required).filter((name) => !hasDefaults || !('default' in objectOf(objectOf(properties)[name])))

const valueWords = (sent: Schema, received: Schema, words: Words): readonly string[] => {
  if (received['enum'] === undefined) return []
  const allowed = listOf(received['enum'])
  return sent['enum'] === undefined
    ? [words.anyValue(allowed.join(' or '))]
    : without(listOf(sent['enum']), allowed).map(words.value)
}

const lowerLimits = ['minimum', 'exclusiveMinimum', 'minLength', 'minItems', 'minProperties']
const upperLimits = ['maximum', 'exclusiveMaximum', 'maxLength', 'maxItems', 'maxProperties']
const otherLimits = ['pattern', 'multipleOf', 'uniqueItems']

/** `maxLength 10`. A limit that the sender lacks is not a number, so each comparison with it is false. */
const tighterLimits = (sent: Schema, received: Schema): readonly string[] =>
  [
    ...lowerLimits.filter((name) => !(Number(sent[name]) >= Number(received[name]))),
    ...upperLimits.filter((name) => !(Number(sent[name]) <= Number(received[name]))),
    ...otherLimits.filter((name) => sent[name] !== received[name]),
  ].flatMap((name) => {
    const limit = received[name] ?? false
    return limit === false ? [] : `${name} ${textOf(limit)}`
  })

/** These limit the work for unions of unions. */
const maxAlternatives = 200
const maxRefs = 4

/** Schemas that together allow the same values. Each has at most one type, and no `$ref`, `allOf`, `anyOf`, `oneOf` or `const`. */
const alternativesOf = (
  schema: Json | undefined,
  root: Json,
  refs: readonly string[] = [],
): readonly Schema[] => {
  if (schema === false) return []
  const { $ref: ref, allOf, anyOf, oneOf, type, const: only, ...own } = objectOf(schema)
  const values = only === undefined ? own['enum'] : [only]
  const anyIn = (parts: Json | undefined) =>
    partsOf(parts).flatMap((part) => alternativesOf(part, root, refs))
  const types = type === undefined ? [...new Set(partsOf(values).map(typeOf))] : listOf(type)
  const valuesOf = (name: string) =>
    partsOf(values).filter((value) => hasTypeOf({ type: name }, { type: typeOf(value) }))
  const choices: readonly (readonly Schema[])[] = [
    ...(types.length === 0
      ? []
      : [types.map((name) => ({ type: name, ...(values !== undefined && { enum: valuesOf(name) }) }))]),
    ...(typeof ref === 'string' && !refs.includes(ref) && refs.length < maxRefs
      ? [alternativesOf(targetOf(ref, root), root, [...refs, ref])]
      : []),
    ...partsOf(allOf).map((part) => alternativesOf(part, root, refs)),
    ...[anyOf, oneOf].filter((parts) => parts !== undefined).map(anyIn),
  ]
  return choices.reduce(
    (all, next) => all.flatMap((one) => next.map((other) => merged(one, other))).slice(0, maxAlternatives),
    [own],
  )
}

const merged = (a: Schema, b: Schema): Schema => ({
  ...a,
  ...b,
  required: [...listOf(a['required']), ...listOf(b['required'])],
  properties: { ...objectOf(a['properties']), ...objectOf(b['properties']) } as Json,
})

/** The part that a JSON pointer such as `#/$defs/Line` names. Other references allow everything. */
const targetOf = (ref: string, root: Json): Json | undefined =>
  /^#(?:\/|$)/.test(ref)
    ? ref
        .split('/')
        .slice(1)
        .reduce<Json | undefined>(
          (part, name) => (Object(part) as Schema)[name.replaceAll('~1', '/').replaceAll('~0', '~')],
          root,
        )
    : undefined

const nameOf = (path: readonly string[], { subject }: SchemaComparison): string =>
  path.length === 0 ? subject : path.join('.').replaceAll('.[]', '[]')

const typeOf = (value: Json): string => {
  if (value === null) return 'null'
  if (Array.isArray(value)) return 'array'
  return Number.isInteger(value) ? 'integer' : typeof value
}

const objectOf = (value: Json | undefined): Schema => (isRecord(value) ? value : {})

const partsOf = (value: Json | undefined): readonly Json[] =>
  value === undefined ? [] : Array.isArray(value) ? (value as readonly Json[]) : [value]

const textOf = (value: Json): string => (typeof value === 'string' ? value : JSON.stringify(value))

const listOf = (value: Json | undefined): readonly string[] => partsOf(value).map(textOf)

const without = (all: readonly string[], others: readonly string[]): readonly string[] => [
  ...new Set(all).difference(new Set(others)),
]
