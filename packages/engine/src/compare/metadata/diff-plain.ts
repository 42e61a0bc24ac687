import { compareText } from '@restate-preflight/core'
import type { Json } from '@restate-preflight/core/model'
import {
  changesOf,
  isRecord,
  type MetadataChange,
  type PlainMetadata,
  type Property,
  uncomparedFields,
  unorderedLists,
} from '@restate-preflight/core/host'

/** Values can have any number of leaves. For more differences, compare the values directly. */
const maxChanges = 200
const maxLeafLength = 120

/**
 * A value without a typed decoder, compared by the paths of its leaves. The items of an unordered list are matched by their ID or name.
 * Secrets are compared, but not shown.
 */
export const diffPlain = (
  key: string,
  before: PlainMetadata,
  after: PlainMetadata,
): readonly MetadataChange[] => {
  const found: Property[] = []
  walk('$', '', [openPart(before), openPart(after)], found)
  // The version is compared separately.
  const properties = found.filter(([path]) => path !== '$.version')
  return changesOf(key, { kind: 'metadata-key', id: key }, properties.slice(0, maxChanges))
}

type Container = readonly Json[] | { readonly [key: string]: Json }

/** A part of a value as it may be shown, and as it is stored. Where the first has fields or items, the second has the same. */
interface Part<Shown extends Json = Json> {
  readonly shown: Shown
  readonly stored: Json
}

const openPart = ({ value, reveal }: PlainMetadata): Part => ({ shown: value, stored: reveal?.() ?? value })

const walk = (
  path: string,
  field: string,
  [before, after]: readonly (Part | undefined)[],
  found: Property[],
): void => {
  if (before?.stored === after?.stored || found.length > maxChanges) return
  if (!hasParts(before) || !hasParts(after) || Array.isArray(before.shown) !== Array.isArray(after.shown)) {
    const [old, now] = [shorten(before?.shown), shorten(after?.shown)]
    if (old !== now) found.push([path, old, now])
    else if (before && after && write(before.stored) !== write(after.stored))
      found.push([path, old, `${now} (changed in a part that is not shown)`])
    return
  }
  const [old, now] = [listParts(before, field), listParts(after, field)]
  for (const name of [...new Set([...old.keys(), ...now.keys()])].sort(compareText)) {
    const pair = [old.get(name), now.get(name)]
    if (Array.isArray(after.shown)) walk(`${path}[${name}]`, '', pair, found)
    else walk(`${path}.${name}`, name, pair, found)
  }
}

/** The fields or items by what identifies them. */
const listParts = ({ shown, stored }: Part<Container>, field: string): ReadonlyMap<string, Part> => {
  const all = Object.entries(shown).map(([name, item]): readonly [string, Part] => [
    name,
    { shown: item, stored: (stored as Readonly<Record<string, Json>>)[name] ?? null },
  ])
  if (!Array.isArray(shown))
    return new Map(all.filter(([name, item]) => item.shown !== null && !uncomparedFields.has(name)))
  if (!unorderedLists.has(field)) return new Map(all)
  const parts = new Map<string, Part>()
  for (const [name, same] of Map.groupBy(
    all.map(([, item]) => item),
    (item) => identify(item.shown),
  )) {
    const ordered =
      same.length > 1 ? same.toSorted((a, b) => compareText(write(a.stored), write(b.stored))) : same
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
  const parts = [...listParts({ shown: value, stored: value }, field)].sort(([a], [b]) => compareText(a, b))
  if (Array.isArray(value)) return `[${parts.map(([, item]) => write(item.shown)).join()}]`
  return `{${parts.map(([name, item]) => `${JSON.stringify(name)}:${write(item.shown, name)}`).join()}}`
}

const isContainer = (value: Json | undefined): value is Container =>
  typeof value === 'object' && value !== null

const hasParts = (part: Part | undefined): part is Part<Container> => isContainer(part?.shown)

const shorten = (value: Json | undefined): string | null => {
  if (value === undefined) return null
  const text = write(value)
  return text.length > maxLeafLength ? `${text.slice(0, maxLeafLength)}…` : text
}
