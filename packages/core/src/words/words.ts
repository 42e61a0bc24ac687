/**
 * Lists, numbers and times in sentences.
 * @packageDocumentation
 */

import type { Instant } from '../model/index.ts'

/** `1 node`, `3 nodes`. */
export const counted = (count: number, noun: string): string => `${count} ${agree(count, noun, `${noun}s`)}`

/** The form that agrees with a number: `agree(nodes.length, 'is', 'are')`. */
export const agree = (count: number, one: string, many: string): string => (count === 1 ? one : many)

/** The first `max` words, followed by the number of the others: `['a', 'b', '3 more']`. Join them with `list`. */
export const firstOf = (words: readonly string[], max: number): readonly string[] =>
  words.length > max ? [...words.slice(0, max), `${words.length - max} more`] : words

/** `a, b and c`, or `a, b or c`. Does not use Intl, because loading its tables takes longer than everything else here. */
export const list = (words: readonly string[], conjunction: 'and' | 'or' = 'and'): string => {
  const last = words.at(-1) ?? ''
  return words.length < 2 ? last : `${words.slice(0, -1).join(', ')} ${conjunction} ${last}`
}

/** A text as the start of a sentence. */
export const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1)

/** Converts milliseconds since 1970 to `2026-12-01T18:00:12.000Z`. */
export const instantOf = (ms: number): Instant => new Date(ms).toISOString()

/** `2026-12-01 18:00 UTC`. */
export const minuteOf = (instant: Instant): string => `${instant.slice(0, 16).replace('T', ' ')} UTC`

/** `2026-12-01 18:00:12 UTC`, for times that are compared with logs. */
export const secondOf = (instant: Instant): string => `${instant.slice(0, 19).replace('T', ' ')} UTC`
