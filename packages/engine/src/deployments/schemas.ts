import type { Json } from '@restate-preflight/core/model'

type Schema = Readonly<Record<string, Json | undefined>>

/** Schemas can be nested deeply, and the first levels are what a reader needs. */
const maxDepth = 8

/**
 * Clauses that describe which inputs of the old JSON schema the new one rejects. It compares types, enums, required and forbidden
 * properties, in properties and items. It does not follow `$ref` or `anyOf`, so an empty result does not prove compatibility.
 */
export const rejectedInputs = (before: Json, after: Json): readonly string[] =>
  before === null || after === null ? [] : differences(objectOf(before), objectOf(after), [])

const differences = (before: Schema, after: Schema, path: readonly string[]): readonly string[] => {
  if (path.length > maxDepth) return []
  const nameOf = (...more: readonly string[]) => {
    const name = [...path, ...more].join('.').replaceAll('.[]', '[]')
    return name === '' ? 'the input' : name
  }
  const [oldTypes, newTypes] = [listOf(before['type']), listOf(after['type'])]
  const fits = (type: string) =>
    newTypes.includes(type) || (type === 'integer' && newTypes.includes('number'))
  if (newTypes.length > 0 && !oldTypes.every(fits))
    return [`${nameOf()} must be ${newTypes.join(' or ')} instead of ${oldTypes.join(' or ')}`]
  const [oldProperties, newProperties] = [objectOf(before['properties']), objectOf(after['properties'])]
  const isKept = (name: string) => Object.hasOwn(newProperties, name)
  const names = Object.keys(oldProperties)
  return [
    ...without(listOf(after['required']), listOf(before['required'])).map(
      (name) => `${nameOf(name)} is now required`,
    ),
    ...(after['enum'] === undefined ? [] : without(listOf(before['enum']), listOf(after['enum']))).map(
      (value) => `${nameOf()} can no longer be ${value}`,
    ),
    ...names
      .filter((name) => !isKept(name) && after['additionalProperties'] === false)
      .map((name) => `${nameOf(name)} is no longer allowed`),
    ...names
      .filter(isKept)
      .flatMap((name) =>
        differences(objectOf(oldProperties[name]), objectOf(newProperties[name]), [...path, name]),
      ),
    ...(after['items'] === undefined
      ? []
      : differences(objectOf(before['items']), objectOf(after['items']), [...path, '[]'])),
  ]
}

const objectOf = (value: Json | undefined): Schema =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Schema) : {}

const listOf = (value: Json | undefined): readonly string[] =>
  ([value ?? []].flat() as readonly unknown[]).map((one) =>
    typeof one === 'string' ? one : JSON.stringify(one),
  )

const without = (all: readonly string[], others: readonly string[]): readonly string[] => [
  ...new Set(all).difference(new Set(others)),
]
