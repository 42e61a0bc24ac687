import { compareText } from '@restate-preflight/core'
import type { Json } from '@restate-preflight/core/model'
import {
  changesOf,
  isRecord,
  type MetadataChange,
  type Property,
  uncomparedFields,
  unorderedLists,
} from '@restate-preflight/core/host'

/** Values can have any number of leaves. For more differences, compare the values directly. */
const maxChanges = 200
const maxLeaf = 120

/** A value without a typed decoder, compared by the paths of its leaves. The items of an unordered list are matched by their ID or name. */
export const diffPlain = (key: string, before: Json, after: Json): readonly MetadataChange[] => {
  const found: Property[] = []
  walk('$', '', [before, after], found)
  // The version is compared separately.
  const properties = found.filter(([path]) => path !== '$.version')
  return changesOf(key, { kind: 'metadata-key', id: key }, properties.slice(0, maxChanges))
}

type Container = readonly Json[] | { readonly [key: string]: Json }

const walk = (
  path: string,
  field: string,
  [before, after]: readonly (Json | undefined)[],
  found: Property[],
): void => {
  if (before === after || found.length > maxChanges) return
  if (!isContainer(before) || !isContainer(after) || Array.isArray(before) !== Array.isArray(after)) {
    found.push([path, shorten(before), shorten(after)])
    return
  }
  const [old, now] = [listParts(before, field), listParts(after, field)]
  for (const name of [...new Set([...old.keys(), ...now.keys()])].sort(compareText)) {
    const pair = [old.get(name), now.get(name)]
    if (Array.isArray(after)) walk(`${path}[${name}]`, '', pair, found)
    else walk(`${path}.${name}`, name, pair, found)
  }
}

/** The fields or items by what identifies them. */
const listParts = (value: Container, field: string): ReadonlyMap<string, Json> => {
  if (!Array.isArray(value))
    return new Map(
      Object.entries(value).filter(([name, item]) => item !== null && !uncomparedFields.has(name)),
    )
  const items = value as readonly Json[]
  if (!unorderedLists.has(field)) return new Map(Object.entries(items))
  const parts = new Map<string, Json>()
  for (const [name, same] of Map.groupBy(items, identify)) {
    const ordered = same.length > 1 ? same.toSorted((a, b) => compareText(write(a), write(b))) : same
    for (const [index, item] of ordered.entries())
      parts.set(index === 0 ? name : `${name} #${index + 1}`, item)
  }
  return parts
}

/** A map is stored as a list of pairs, or as a list of values that contain their key. */
const identify = (item: Json): string => {
  let name: unknown = item
  if (Array.isArray(item)) name = item[0]
  else if (isRecord(item)) name = item['id'] ?? item['name'] ?? item['pattern']
  return typeof name === 'string' || typeof name === 'number' ? String(name) : write(item)
}

/** Equal content gives the same text. */
const write = (value: Json, field = ''): string => {
  if (!isContainer(value)) return JSON.stringify(value)
  const parts = [...listParts(value, field)].sort(([a], [b]) => compareText(a, b))
  if (Array.isArray(value)) return `[${parts.map(([, item]) => write(item)).join()}]`
  return `{${parts.map(([name, item]) => `${JSON.stringify(name)}:${write(item, name)}`).join()}}`
}

const isContainer = (value: Json | undefined): value is Container =>
  typeof value === 'object' && value !== null

const shorten = (value: Json | undefined): string | null => {
  if (value === undefined) return null
  const text = write(value)
  return text.length > maxLeaf ? `${text.slice(0, maxLeaf)}…` : text
}
