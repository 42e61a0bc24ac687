import { uncomparedFields, unorderedLists } from '@restate-preflight/core/host'
import { isList, isMap, type FlexMap, type FlexValue } from './flex-value.ts'

/**
 * The tree as a JSON text that is equal for equal contents. Keys and unordered lists are sorted.
 * Null and empty feature lists are omitted, because some versions of Restate write them instead of leaving out the field.
 * So are unknown fields, because a node that does not know them drops them from its cache.
 */
export const canonical = (value: FlexValue, knownFields: KnownFields = new Map()): string =>
  new Writer(knownFields).whole(value)

/** For each map with unknown fields, the known ones. */
type KnownFields = ReadonlyMap<FlexMap, ReadonlySet<string>>

/** Collects parts and joins them at the end. For a large table, string concatenation would take a third of the time. */
class Writer {
  private readonly parts: string[] = []
  /** The quoted field names. A large table has few names, but each one occurs a hundred thousand times. */
  private readonly names: Map<string, string>
  private readonly knownFields: KnownFields

  constructor(knownFields: KnownFields, names = new Map<string, string>()) {
    this.knownFields = knownFields
    this.names = names
  }

  whole(value: FlexValue): string {
    this.value(value, false)
    return this.parts.join('')
  }

  private value(value: FlexValue, isUnordered: boolean): void {
    if (isMap(value)) this.map(value)
    else if (isList(value)) this.list(value, isUnordered)
    else this.parts.push(scalar(value))
  }

  private list(list: readonly FlexValue[], isUnordered: boolean): void {
    if (isUnordered) {
      const items = list.map((item) => new Writer(this.knownFields, this.names).whole(item))
      this.parts.push('[', items.sort().join(','), ']')
      return
    }
    let separator = '['
    for (const item of list) {
      this.parts.push(separator)
      this.value(item, false)
      separator = ','
    }
    this.parts.push(list.length === 0 ? '[]' : ']')
  }

  private map(map: FlexMap): void {
    const known = this.knownFields.get(map)
    let separator = '{'
    for (const [key, value] of inOrder(map)) {
      if (value === null || uncomparedFields.has(key) || known?.has(key) === false) continue
      if (key === 'features' && isList(value) && value.length === 0) continue
      this.parts.push(separator, this.name(key))
      this.value(value, unorderedLists.has(key))
      separator = ','
    }
    this.parts.push(separator === '{' ? '{}' : '}')
  }

  private name(key: string): string {
    const known = this.names.get(key)
    if (known !== undefined) return known
    const text = `${JSON.stringify(key)}:`
    if (this.names.size < maxNames) this.names.set(key, text)
    return text
  }
}

const scalar = (value: Exclude<FlexValue, FlexMap | readonly FlexValue[]>): string => {
  if (typeof value === 'string') return JSON.stringify(value)
  if (value instanceof Uint8Array) return `{"$blob":[${value.join(',')}]}`
  if (typeof value === 'number' && !Number.isFinite(value)) return `{"$float":"${value}"}`
  return String(value)
}

/** Flexbuffers are stored in the order of their keys, so they rarely need to be sorted. */
const inOrder = (map: FlexMap): Iterable<readonly [string, FlexValue]> => {
  let last = ''
  for (const key of map.keys()) {
    if (key < last) return [...map].sort(([a], [b]) => (a < b ? -1 : 1))
    last = key
  }
  return map
}

/** A malicious value can have millions of names. */
const maxNames = 1_000
