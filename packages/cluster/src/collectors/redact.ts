import { type DeclaredFields, mask, maskData, maskText } from '@restate-preflight/core/host'
import type { Json } from '@restate-preflight/core/model'

/** Removes secrets from a value: those that the client has sent, and all that `maskData` recognizes. */
export const redact = (value: Json, fields: DeclaredFields, sent: Iterable<string>): Json => {
  const secrets = sortByLength(sent)
  const walk = (part: Json): Json => {
    if (typeof part === 'string') return without(part, secrets)
    if (typeof part !== 'object' || part === null) return part
    if (isList(part)) return part.map(walk)
    return Object.fromEntries(
      Object.entries(part).map(([name, item]) => [without(name, secrets), walk(item)]),
    )
  }
  return maskData(walk(value), fields)
}

/** The same for a text. */
export const redactText = (text: string, sent: Iterable<string>): string =>
  maskText(without(text, sortByLength(sent)))

/** The longest come first, so that no part of one remains. */
const sortByLength = (secrets: Iterable<string>): readonly string[] =>
  [...secrets].toSorted((a, b) => b.length - a.length)

const without = (text: string, secrets: readonly string[]): string =>
  secrets.reduce((rest, secret) => rest.replaceAll(secret, mask), text)

const isList = (value: Json): value is readonly Json[] => Array.isArray(value)
