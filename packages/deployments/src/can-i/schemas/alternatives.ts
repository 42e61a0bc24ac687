import { isDeepStrictEqual } from 'node:util'
import { isRecord } from '@restate-preflight/core/host'
import type { Json } from '@restate-preflight/core/model'

export type Schema = Readonly<Record<string, Json | undefined>>

/** A schema with at most one type, and no `$ref`, `allOf`, `anyOf`, `oneOf` or `const`. `$inexact` names one of these that it only approximates. */
export type Alternative = Schema & { readonly $inexact?: string }

/** Keywords that are only compared for equality, and that depend on the keywords next to them. */
export const opaqueKeywords: readonly string[] =
  `prefixItems additionalItems unevaluatedItems contains minContains maxContains
  patternProperties propertyNames unevaluatedProperties dependencies dependentRequired dependentSchemas
  if then else not $dynamicRef $recursiveRef`.split(/\s+/)

/** These limit the work for unions of unions. */
const maxAlternatives = 200
const maxRefs = 4

/** Alternatives that together allow the same values as a schema. */
export const alternativesOf = (
  schema: Json | undefined,
  root: Json,
  refs: readonly string[] = [],
): readonly Alternative[] => {
  if (schema === false) return []
  const { $ref: ref, allOf, anyOf, oneOf, type, const: only, enum: values, items, ...own } = objectOf(schema)
  const each = (parts: Json | undefined) => toList(parts).map((part) => alternativesOf(part, root, refs))
  const choices: readonly (readonly Alternative[] | false)[] = [
    type !== undefined && toList(type).map((name) => ({ type: name })),
    values !== undefined && byType(toList(values)),
    only !== undefined && byType([only]),
    typeof ref === 'string' && referredTo(ref, root, refs),
    ...each(allOf),
    anyOf !== undefined && each(anyOf).flat(),
    oneOf !== undefined && ('discriminator' in own ? each(oneOf).flat() : exactlyOne(each(oneOf))),
  ]
  return choices
    .filter((choice) => choice !== false)
    .reduce(
      (all, next) =>
        all.length * next.length > maxAlternatives
          ? [{ $inexact: 'anyOf' }]
          : all.flatMap((one) => next.flatMap((other) => merged(one, other))),
      // Before 2020, the items of a tuple were a list.
      [items === undefined ? own : { ...own, [Array.isArray(items) ? 'prefixItems' : 'items']: items }],
    )
}

const byType = (values: readonly Json[]): readonly Alternative[] =>
  [...Map.groupBy(values, typeOf)].map(([type, own]) => ({ type, enum: own }))

const referredTo = (ref: string, root: Json, refs: readonly string[]): readonly Alternative[] => {
  const target = targetOf(ref, root)
  return target === undefined || refs.includes(ref) || refs.length >= maxRefs
    ? [{ $inexact: '$ref' }]
    : alternativesOf(target, root, [...refs, ref])
}

/** `oneOf` refuses a value that two branches allow. */
const exactlyOne = (branches: readonly (readonly Alternative[])[]): readonly Alternative[] =>
  branches.flat().length > maxAlternatives
    ? [{ $inexact: 'oneOf' }]
    : branches.flatMap((branch, index) => {
        const others = branches.toSpliced(index, 1).flat()
        return branch.map((one) =>
          others.every((other) => merged(one, other).length === 0 || hasOtherTag(one, other))
            ? one
            : { ...one, $inexact: 'oneOf' },
        )
      })

/** Whether an object needs a field that the other schema forbids, or gives another constant value. */
const hasOtherTag = (one: Schema, other: Schema): boolean =>
  one['type'] === 'object' &&
  listOf(one['required']).some((name) => {
    const [own, others] = [readProperties(one).get(name), readProperties(other).get(name)]
    if (others === undefined)
      return other['additionalProperties'] === false && !('patternProperties' in other)
    const [a = [], b = []] = [own, others]
      .map(objectOf)
      .map((tag) => (tag['const'] === undefined ? toList(tag['enum']) : [tag['const']]))
    return a.length > 0 && b.length > 0 && !a.some((value) => hasValue(b, value))
  })

const mergedKeywords = new Set([
  'type',
  'enum',
  'required',
  'properties',
  'title',
  'description',
  'default',
  'examples',
])
const dependentKeywords = ['additionalProperties', ...opaqueKeywords]

/** What both allow; empty if that is nothing. */
const merged = (a: Alternative, b: Alternative): readonly Alternative[] => {
  const type = hasTypeOf(a, b) ? b['type'] : a['type']
  const [values, more] = [a['enum'], b['enum']].filter((one) => one !== undefined).map(toList)
  const common = values?.filter(
    (value) => hasValue(more ?? [value], value) && hasTypeOf({ type }, { type: typeOf(value) }),
  )
  if (!hasTypeOf(b, { type }) || common?.length === 0) return []
  const properties = [...readProperties(a), ...readProperties(b)]
  const isInexact =
    dependsOn(a, b) ||
    dependsOn(b, a) ||
    new Map(properties).size < properties.length ||
    Object.keys(a).some((key) => key in b && !mergedKeywords.has(key) && !isDeepStrictEqual(a[key], b[key]))
  return [
    {
      ...a,
      ...b,
      type,
      enum: common,
      required: [...listOf(a['required']), ...listOf(b['required'])],
      ...(properties.length > 0 && { properties: Object.fromEntries(properties) }),
      ...(isInexact && { $inexact: 'allOf' }),
    },
  ]
}

const dependsOn = (a: Schema, b: Schema): boolean =>
  dependentKeywords.some((key) => key in a) &&
  ['properties', 'items', ...dependentKeywords].some((key) => key in b)

/** Whether two parts of schemas are equal, and so is all that they refer to. */
export const isSame = (a: Json | undefined, b: Json | undefined, roots: readonly [Json, Json]): boolean => {
  if (!isDeepStrictEqual(a, b)) return false
  const refs = new Set(refsIn(a))
  for (const ref of refs) {
    const [one, other] = roots.map((root) => targetOf(ref, root))
    if (one === undefined || !isDeepStrictEqual(one, other)) return false
    for (const next of refsIn(one)) refs.add(next)
  }
  return true
}

const refsIn = (part: Json | undefined): readonly string[] =>
  JSON.stringify(part ?? null).match(/(?<="\$(?:ref|dynamicRef|recursiveRef)":")[^"]*/g) ?? []

/** The part that a JSON pointer such as `#/$defs/Line` names. Some generators write the root as `#/`. */
const targetOf = (ref: string, root: Json): Json | undefined => {
  const [start, ...names] = ref.replace(/^#\/$/, '#').split('/')
  return names.reduce<Json | undefined>(
    (part, name) => (Object(part) as Schema)[name.replaceAll('~1', '/').replaceAll('~0', '~')],
    start === '#' ? root : undefined,
  )
}

export const hasTypeOf = ({ type: wide }: Schema, { type: narrow }: Schema): boolean =>
  wide === undefined || wide === narrow || (wide === 'number' && narrow === 'integer')

const typeOf = (value: Json): string => {
  if (value === null) return 'null'
  if (Array.isArray(value)) return 'array'
  return Number.isInteger(value) ? 'integer' : typeof value
}

export const hasValue = (values: readonly Json[], value: Json): boolean =>
  values.includes(value) || (typeof value === 'object' && values.some((one) => isDeepStrictEqual(one, value)))

export const readProperties = ({ properties }: Schema): ReadonlyMap<string, Json> =>
  new Map(Object.entries(objectOf(properties)) as [string, Json][])

export const objectOf = (value: Json | undefined): Schema => (isRecord(value) ? value : {})

export const toList = (value: Json | undefined): readonly Json[] =>
  value === undefined ? [] : Array.isArray(value) ? (value as readonly Json[]) : [value]

export const showJson = (value: Json): string => (typeof value === 'string' ? value : JSON.stringify(value))

export const listOf = (value: Json | undefined): readonly string[] => toList(value).map(showJson)
