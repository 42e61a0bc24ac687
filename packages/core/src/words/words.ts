/**
 * Lists, numbers and times in sentences.
 * @packageDocumentation
 */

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

/**
 * Formats a node ID with its name: `2` and `N2` become `n1 (N2)`, and `N2:3` becomes `n1 (N2:3)`. Without a known name, it returns the ID.
 * Anything else, such as an address or a sentence, is returned as it is. Do not use it in commands, which accept only the ID.
 */
export type NameOf = (node: string | number) => string
