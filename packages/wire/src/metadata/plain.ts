import type { Json } from '@restate-preflight/core/model'
import { isList, isMap, type FlexValue } from './flex-value.ts'

/** A value as plain JSON. Integers beyond 2⁵³ become decimal strings, and by default, blobs become lists of numbers. */
export const flexToJson = (tree: FlexValue, convertBlob = (blob: Uint8Array): Json => [...blob]): Json => {
  const convert = (value: FlexValue): Json => {
    if (typeof value === 'bigint') return value.toString()
    if (typeof value === 'number') return Number.isFinite(value) ? value : String(value)
    if (value instanceof Uint8Array) return convertBlob(value)
    if (isList(value)) return value.map(convert)
    if (!isMap(value)) return value
    // `Object.fromEntries` takes several times as long, but only it keeps a field of this name.
    if (value.has('__proto__'))
      return Object.fromEntries(Array.from(value, ([key, item]) => [key, convert(item)]))
    const fields: Record<string, Json> = {}
    for (const [key, item] of value) fields[key] = convert(item)
    return fields
  }
  return convert(tree)
}
