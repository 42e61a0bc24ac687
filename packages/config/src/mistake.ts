import { list } from '@restate-preflight/core'
import { nearestWord } from '@restate-preflight/core/host'

/** Names and indexes from the root of the configuration to a value. */
export type ConfigPath = readonly (string | number)[]

export interface Mistake {
  readonly path: ConfigPath
  /** The problem and the allowed values. */
  readonly reason: string
  /** Whether the value uses an environment variable that is not set. */
  readonly isUnset?: boolean
}

/** A value, formatted for a message. */
export const shown = (value: unknown): string => {
  if (typeof value === 'function') return 'a function'
  const text =
    typeof value === 'number' ? String(value) : jsonOf(value).replaceAll(/(?<=:\/\/)[^"]{0,1000}@/g, '***@')
  return text.length > 60 ? `${text.slice(0, 60)}…` : text
}

/** A module can export values that are not JSON, such as a BigInt or an object that contains itself. */
const jsonOf = (value: unknown): string => {
  try {
    return JSON.stringify(value) ?? String(value)
  } catch {
    return `this ${typeof value}`
  }
}

/** ` (did you mean "high"?)`, or an empty string. */
export const suggestion = (word: unknown, words: Iterable<string>): string => {
  const nearest = typeof word === 'string' ? nearestWord(word, words) : null
  return nearest === null ? '' : ` (did you mean "${nearest}"?)`
}

/** `"hgih" is not low or high (did you mean "high"?)`. */
export const notOneOf = (value: unknown, words: readonly string[]): string =>
  `${shown(value)} is not ${list(words, 'or')}${suggestion(value, words)}`
