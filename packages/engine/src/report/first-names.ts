import { firstOf, list } from '@restate-preflight/core'

/** The first three names, and the number of further ones. */
export const firstNames = (names: readonly string[]): string => {
  const distinct = [...new Set(names)]
  return distinct.length > 3 ? list(firstOf(distinct, 3)) : distinct.join(', ')
}
