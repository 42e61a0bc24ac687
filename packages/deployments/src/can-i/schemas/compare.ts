import { isDeepStrictEqual } from 'node:util'
import type { Decoder } from '@restate-preflight/core/host'
import type { Json } from '@restate-preflight/core/model'
import {
  type Alternative,
  alternativesOf,
  readProperties,
  hasTypeOf,
  hasValue,
  isSame,
  listOf,
  objectOf,
  opaqueKeywords,
  toList,
  type Schema,
  showJson,
} from './alternatives.ts'
import { canBe, tighterBounds } from './bounds.ts'

/** What a change of a schema means for the values that callers send or expect. */
export interface SchemaChange {
  readonly verdict: (typeof verdicts)[number]
  /** Clauses about the differences that have this verdict. */
  readonly clauses: readonly string[]
  /** Clauses that must be true for the verdict to be right. */
  readonly assumptions: readonly string[]
}

const verdicts = ['compatible', 'not-compared', 'breaking'] as const

/** Whether the decoder of the new code accepts all inputs of the old JSON schema. */
export const compareInputs = (before: Json, after: Json, decoder: Decoder): SchemaChange => {
  if ((before === null) === (after === null)) return compare(before, after, inputs, decoder)
  return notCompared(`the input ${after === null ? 'no longer has a' : 'has its first'} schema`)
}

/** Whether a decoder that expects the old JSON schema accepts all outputs of the new one. */
export const compareOutputs = (before: Json, after: Json, decoder: Decoder): SchemaChange =>
  before !== null && after === null
    ? notCompared('the output no longer has a schema')
    : compare(after, before, outputs, decoder)

export const notCompared = (clause: string): SchemaChange => ({
  verdict: 'not-compared',
  clauses: [clause],
  assumptions: [],
})

export const breaking = (clause: string): SchemaChange => ({ ...notCompared(clause), verdict: 'breaking' })

const assuming = (assumption: string, change: SchemaChange = compatible): SchemaChange => ({
  ...change,
  assumptions: [assumption],
})

export const compatible: SchemaChange = { verdict: 'compatible', clauses: [], assumptions: [] }

/** What to say about a value that the schema of the sender allows, and that of the receiver does not. */
interface Words {
  readonly subject: string
  readonly type: (sent: string, received: string) => string
  readonly value: (value: string) => string
  readonly anyValue: (values: string) => string
  readonly limit: (limit: string) => string
  readonly missing: string
  readonly extra: string
}

const inputs: Words = {
  subject: 'the input',
  type: (sent, received) => `must be ${received} instead of ${sent}`,
  value: (value) => `can no longer be ${value}`,
  anyValue: (values) => `must now be ${values}`,
  limit: (limit) => `now has the limit ${limit}`,
  missing: 'is now required',
  extra: 'is no longer allowed',
}

const outputs: Words = {
  subject: 'the output',
  type: (sent, received) => `is ${sent} instead of ${received}`,
  value: (value) => `can now be ${value}`,
  anyValue: (values) => `is no longer always ${values}`,
  limit: (limit) => `no longer has the limit ${limit}`,
  missing: 'can now be missing',
  extra: 'is new',
}

/** A place in two schemas that are being compared. */
interface Place {
  readonly path: readonly string[]
  /** The whole schemas, for `$ref`. */
  readonly roots: readonly [sent: Json, received: Json]
  readonly words: Words
  readonly decoder: Decoder
  /** The pairs that were compared. Schemas can be recursive, so a pair counts as compatible while it is being compared. */
  readonly seen: Map<Json, Map<Json, SchemaChange>>
  /** Forgets the pairs that were compatible, in their order. */
  readonly undo: (() => void)[]
}

const maxDepth = 32
const maxClauses = 100

const compare = (sent: Json, received: Json, words: Words, decoder: Decoder): SchemaChange =>
  received === null || isDeepStrictEqual(sent, received)
    ? compatible
    : changeAt(
        { path: [], roots: [sent, received], words, decoder, seen: new Map(), undo: [] },
        sent,
        received,
      )

const changeAt = (place: Place, sent: Json = true, received: Json = true): SchemaChange => {
  const { path, roots, seen, undo } = place
  const results = seen.get(sent) ?? new Map<Json, SchemaChange>()
  const known = results.get(received)
  if (known !== undefined || received === true || isSame(sent, received, roots)) return known ?? compatible
  if (path.length > maxDepth) return notCompared(`${nameOf(place)} is nested too deeply`)
  seen.set(sent, results.set(received, compatible))
  const earlier = undo.length
  const accepted = alternativesOf(received, roots[1])
  const change = worstOf(alternativesOf(sent, roots[0]).map((one) => closestChange(place, one, accepted)))
  results.set(received, change)
  // The pairs within this one may have relied on it.
  if (change.verdict === 'compatible') undo.push(() => results.delete(received))
  else for (const forget of undo.splice(earlier)) forget()
  return change
}

const worstOf = (changes: readonly SchemaChange[]): SchemaChange => {
  const verdict = verdicts.findLast((one) => changes.some((change) => change.verdict === one)) ?? 'compatible'
  const all = (texts: 'clauses' | 'assumptions') =>
    [...new Set(changes.flatMap((change) => (change.verdict === verdict ? change[texts] : [])))].slice(
      0,
      maxClauses,
    )
  return { verdict, clauses: all('clauses'), assumptions: all('assumptions') }
}

/** Each alternative of the sender needs one of the receiver that accepts it. If there is none, the closest one is described. */
const closestChange = (place: Place, sent: Alternative, accepted: readonly Alternative[]): SchemaChange => {
  const ofType = accepted.filter((other) => hasTypeOf(other, sent))
  const values = toList(sent['enum'])
  if (ofType.length > 1 && values.length > 1)
    return worstOf(values.map((value) => closestChange(place, { ...sent, enum: [value] }, ofType)))
  const [closest] = ofType
    .map((other) => changeInType(place, sent, other))
    .sort(
      (a, b) =>
        verdicts.indexOf(a.verdict) - verdicts.indexOf(b.verdict) || a.clauses.length - b.clauses.length,
    )
  if (closest !== undefined) return closest
  if (sent.$inexact !== undefined) return otherKeyword(place, sent.$inexact)
  const types = [...new Set(accepted.flatMap(({ type }) => listOf(type)))].join(' or ') || 'absent'
  const { type, value } = place.words
  return breaking(
    `${nameOf(place)} ${values.length > 0 ? value(listOf(values).join(' or ')) : type(showJson(sent['type'] ?? 'any value'), types)}`,
  )
}

const otherKeyword = (place: Place, keyword: string): SchemaChange =>
  notCompared(`${nameOf(place)} differs in the keyword ${keyword}`)

/** Limits that have no order, with the type that they apply to. */
const unorderedLimits = { pattern: 'string', multipleOf: 'number', uniqueItems: 'array' }
/** Decoders differ in whether they enforce these. */
const textFormats = ['format', 'contentEncoding', 'contentMediaType', 'contentSchema']

const changeInType = (place: Place, sent: Alternative, received: Alternative): SchemaChange => {
  const { words, roots } = place
  const differs = (keyword: string) => !isSame(sent[keyword], received[keyword], roots)
  const isNew = (keyword: string, type: string) =>
    canBe(sent, type) && (received[keyword] ?? false) !== false && differs(keyword)
  const limits = Object.entries(unorderedLimits).flatMap(([keyword, type]) =>
    isNew(keyword, type) ? keyword : [],
  )
  const added = limits.filter((keyword) => (sent[keyword] ?? sent['enum'] ?? false) === false)
  const tighter = [
    ...tighterBounds(sent, received),
    ...added.map((keyword) => `${keyword} ${showJson(received[keyword] ?? '')}`),
  ]
  const opaque = [
    ...limits,
    ...textFormats.filter((keyword) => isNew(keyword, 'string')),
    ...opaqueKeywords.filter(
      (keyword) => differs(keyword) || (keyword.startsWith('unevaluated') && keyword in received),
    ),
    ...listOf(sent.$inexact ?? received.$inexact),
  ]
  return worstOf([
    ...[...valueWords(sent, received, words), ...tighter.map(words.limit)].map((clause) =>
      breaking(`${nameOf(place)} ${clause}`),
    ),
    ...opaque.map((keyword) => otherKeyword(place, keyword)),
    ...(canBe(sent, 'object') ? fieldChanges(place, sent, received) : []),
    ...(canBe(sent, 'array') ? [changeAt(inside(place, '[]'), sent['items'], received['items'])] : []),
  ])
}

const valueWords = (sent: Schema, received: Schema, words: Words): readonly string[] => {
  if (received['enum'] === undefined || sent['type'] === 'null') return []
  const allowed = toList(received['enum'])
  return sent['enum'] === undefined
    ? [words.anyValue(listOf(allowed).join(' or '))]
    : toList(sent['enum']).flatMap((value) => (hasValue(allowed, value) ? [] : words.value(showJson(value))))
}

const fieldChanges = (place: Place, sent: Schema, received: Schema): readonly SchemaChange[] => {
  const [from, to] = [fieldsAt(place, sent), fieldsAt(place, received)]
  const [sentOthers, others] = [sent['additionalProperties'], received['additionalProperties']]
  const extra = [...from].flatMap(([key, field]) => (to.has(key) ? [] : field))
  const absent = [...to].flatMap(([key, field]) => (from.has(key) ? [] : field))
  const fillsIn = place.words === inputs && place.decoder.missingFields === 'zero'
  const isOpen = sentOthers !== false || 'patternProperties' in sent
  return [
    ...[...to].flatMap(([key, { at, isRequired }]) => {
      if (!isRequired || from.get(key)?.isRequired === true) return []
      return fillsIn
        ? assuming(`the code can handle the zero value of a missing ${nameOf(at)}`)
        : breaking(`${nameOf(at)} ${place.words.missing}`)
    }),
    ...[...from].map(([key, { at, schema }]) => {
      if (to.has(key)) return changeAt(at, schema, to.get(key)?.schema)
      return isMap(received) ? changeAt(at, schema, others) : unknownField(at, received)
    }),
    // No call fails when such a field is renamed, but its value is lost.
    ...(fillsIn ? absent : []).flatMap(({ at }) =>
      extra
        .slice(0, 1)
        .map((old) => breaking(`${nameOf(old.at)} is dropped while ${nameOf(at)} stays empty`)),
    ),
    ...absent.map(({ at, schema }) => {
      if (isMap(sent)) return changeAt(at, sentOthers, schema)
      if (place.words === inputs)
        return isOpen ? assuming(`no caller sends ${nameOf(at)} with another type`) : compatible
      return place.decoder.missingFields === 'unmarked'
        ? notCompared(`${nameOf(at)} is gone, and the schema does not show whether it was optional`)
        : compatible
    }),
    others !== false
      ? changeAt(inside(place, '*'), sentOthers, others)
      : sentOthers === false || place.decoder.unknownFields === 'ignored'
        ? compatible
        : otherKeyword(place, 'additionalProperties'),
  ]
}

/** Whether a schema allows further fields on purpose. Generators leave the keyword out for records. */
const isMap = ({ additionalProperties: others = false }: Schema): boolean => others !== false

const unknownField = (place: Place, received: Schema): SchemaChange => {
  const { name, unknownFields } = place.decoder
  const refusal = breaking(`${nameOf(place)} ${place.words.extra}`)
  if (unknownFields === 'ignored') return assuming(`${name} ignores unknown fields`)
  if (unknownFields === 'refused' && received['type'] === 'object')
    return assuming(`${name} refuses unknown fields, as it does by default`, refusal)
  if (received['additionalProperties'] !== false) return compatible
  return unknownFields === 'undeclared'
    ? notCompared(`${nameOf(place)} is gone, and the schema does not show whether it is refused or dropped`)
    : refusal
}

interface Field {
  readonly at: Place
  readonly schema: Json | undefined
  readonly isRequired: boolean
}

/** Generators describe a value as it is written. So they list input fields as required that have a default or are computed. */
const fieldsAt = (place: Place, object: Schema): ReadonlyMap<string, Field> => {
  const [declared, required] = [readProperties(object), new Set(listOf(object['required']))]
  return new Map(
    [...new Set([...declared.keys(), ...required])].map((name) => {
      const schema = declared.get(name) ?? object['additionalProperties']
      const isFilledIn =
        place.words === inputs && ('default' in objectOf(schema) || objectOf(schema)['readOnly'] === true)
      return [
        place.decoder.ignoresCase === true ? name.toLowerCase() : name,
        { at: inside(place, name), schema, isRequired: required.has(name) && !isFilledIn },
      ]
    }),
  )
}

const inside = (place: Place, name: string): Place => ({ ...place, path: [...place.path, name] })

const nameOf = ({ path, words }: Place): string =>
  path.length === 0 ? words.subject : path.join('.').replaceAll('.[]', '[]')
