import { mask, maskText } from '@restate-preflight/core/host'
import type { Json } from '@restate-preflight/core/model'
import { redactSchemaRegistry } from '@restate-preflight/wire'

/**
 * Removes secrets from a value: fields that the collector declares as secret, values of sent headers, and texts that look like
 * credentials. @throws Error if a text is too long to be searched.
 */
export const redact = (value: Json, fields: readonly string[], sent: Iterable<string>): Json => {
  const declared = withoutSent(value, fields, sent)
  return withComparable(redactSchemaRegistry(declared), declared)
}

const withoutSent = (value: Json, fields: readonly string[], sent: Iterable<string>): Json => {
  const hidden = new Set(fields.map((field) => field.toLowerCase()))
  const texts = [...sent].toSorted((a, b) => b.length - a.length)
  const walk = (part: Json): Json => {
    if (typeof part === 'string') return without(part, texts)
    if (typeof part !== 'object' || part === null) return part
    if (isList(part)) return part.map(walk)
    return Object.fromEntries(
      Object.entries(part).map(([name, item]) => [
        without(name, texts),
        hidden.has(name.toLowerCase()) && item !== null ? mask : walk(item),
      ]),
    )
  }
  return walk(value)
}

/**
 * The name of a field such as `tokenExpiresInDays` hides its value. Numbers, booleans and times are put back, because `*** < 14` is false, and a
 * check would pass. A number in a field such as `password` stays hidden, and so does one in a list such as `passcodes`. A single number in a field
 * such as `expiredTokens` is a count.
 */
const withComparable = (hidden: Json, value: Json, field = ''): Json => {
  if (hidden === mask) {
    if (typeof value === 'boolean') return value
    if (typeof value === 'number') return secretNumber.test(field) ? hidden : value
    if (typeof value !== 'string') return hidden
    if (value.length > maxText) throw new Error(`a text has more than ${maxText} characters`)
    return time.test(value) ? value : hidden
  }
  if (typeof hidden !== 'object' || hidden === null || typeof value !== 'object' || value === null)
    return hidden
  const parts = new Map(Object.entries(value))
  const restored = Object.entries(hidden).map(([name, part]: [string, Json]) => {
    const original = parts.get(name)
    return [
      name,
      original === undefined
        ? part
        : withComparable(part, original, isList(hidden) ? field.replace(/s$/i, '') : name),
    ] as const
  })
  return isList(hidden) ? restored.map(([, part]) => part) : Object.fromEntries(restored)
}

const secretNumber = /(password|passwd|passphrase|passcode|pwd|pin|secret|token|key)$/i

/** Longer texts would be hidden completely. */
const maxText = 100_000

const time = /^\d{4}-\d\d-\d\d(T[\d:.]+(Z|[+-][\d:]+)?)?$/

/** The same for a text. */
export const redactText = (text: string, sent: Iterable<string>): string =>
  maskText(withoutSent(text, [], sent) as string)

/** Removes secrets from a text. The longest come first, so that no part of one remains. */
const without = (text: string, secrets: readonly string[]): string =>
  secrets.reduce((rest, secret) => rest.replaceAll(secret, mask), text)

const isList = (value: Json): value is readonly Json[] => Array.isArray(value)
