import { list } from '@restate-preflight/core'
import { firstOf } from '@restate-preflight/core/helpers'

/** The first three names, and the number of further ones. */
export const firstNames = (names: readonly string[]): string => {
  const distinct = [...new Set(names)]
  return distinct.length > 3 ? list(firstOf(distinct, 3)) : distinct.join(', ')
}

/** The first three distinct clauses, which may contain commas: `a; b; c; and 2 more`. */
export const firstReasons = (reasons: readonly string[]): string =>
  firstOf([...new Set(reasons)], 3)
    .map((reason, index) => (index === 3 ? `and ${reason}` : reason))
    .join('; ')
