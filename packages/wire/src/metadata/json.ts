import { measureJson } from '@restate-preflight/core/host'
import type { Json } from '@restate-preflight/core/model'
import { Mismatch, type Read } from './cursor.ts'
import type { FlexValue } from './flex-value.ts'
import { flexToJson } from './plain.ts'

/** A value as plain JSON. */
export const toJson: Read<Json> = (value) => flexToJson(value)

/** The nesting depth of real parameters is three. */
const maxJsonDepth = 32
/** Real parameters have one value for each node of a nodeset, and a few more. */
const maxJsonValues = 200_000

/** Parses a JSON text to the tree that the readers use, with exact integers. Throws `Mismatch` if it is invalid. */
export const parseJson = (text: string): FlexValue => {
  if (text.length > maxJsonValues && measureJson(text).values > maxJsonValues)
    throw new Mismatch(`expected JSON with at most ${maxJsonValues} values`)
  try {
    // A reviver is slow, and numbers with fewer digits are always exact.
    return tree(/\d{16}/.test(text) ? JSON.parse(text, exactNumbers) : JSON.parse(text), 0)
  } catch (error) {
    if (error instanceof Mismatch) throw error
    // The message of the engine would contain the text.
    throw new Mismatch('expected JSON')
  }
}

/** A reviver that returns integers beyond 2⁵³ as bigints, based on the source text. */
const exactNumbers = (_key: string, value: unknown, context?: { readonly source?: string }): unknown =>
  typeof value === 'number' &&
  !Number.isSafeInteger(value) &&
  context?.source !== undefined &&
  /^-?\d{1,40}$/.test(context.source)
    ? BigInt(context.source)
    : value

const tree = (value: unknown, depth: number): FlexValue => {
  if (depth > maxJsonDepth) throw new Mismatch(`expected JSON nested at most ${maxJsonDepth} deep`)
  if (Array.isArray(value)) return value.map((item: unknown) => tree(item, depth + 1))
  if (typeof value === 'object' && value !== null) {
    const members = new Map<string, FlexValue>()
    for (const [key, item] of Object.entries(value)) members.set(key, tree(item, depth + 1))
    return members
  }
  if (
    value === null ||
    typeof value === 'boolean' ||
    typeof value === 'number' ||
    typeof value === 'bigint' ||
    typeof value === 'string'
  ) {
    return value
  }
  throw new Mismatch('expected JSON')
}
