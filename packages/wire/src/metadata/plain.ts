import type { Json } from '@restate-preflight/core/model'
import { isList, isMap, type FlexValue } from './flex-value.ts'

/** A value as plain JSON. Integers beyond 2⁵³ become decimal strings, and blobs become lists of numbers. */
export const flexToJson = (value: FlexValue): Json => {
  if (typeof value === 'bigint') return value.toString()
  if (typeof value === 'number') return Number.isFinite(value) ? value : String(value)
  if (value instanceof Uint8Array) return [...value]
  if (isList(value)) return value.map(flexToJson)
  if (isMap(value)) return Object.fromEntries(Array.from(value, ([key, item]) => [key, flexToJson(item)]))
  return value
}
