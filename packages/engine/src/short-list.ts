import { list } from '@restate-preflight/core'
import { firstOf } from '@restate-preflight/core/helpers'

const maxListed = 3

/** `a, b, c and 2 more`. */
export const shortList = (words: readonly string[]): string =>
  list(words.length > maxListed + 1 ? firstOf(words, maxListed) : words)
