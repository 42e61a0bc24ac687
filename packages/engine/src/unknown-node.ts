import { compareText } from '@restate-preflight/core'

/** The error message for a node that is none of these. */
export const unknownNodeText = (word: string, nodes: readonly string[]): string =>
  `Unknown node ${JSON.stringify(word)}. ${choicesText('nodes', nodes)}`

/** A sentence with the names that the user can choose from. */
export const choicesText = (what: string, names: readonly string[]): string =>
  names.length === 0
    ? `No ${what} are known.`
    : `The ${what} are ${[...new Set(names)].toSorted(compareText).slice(0, 20).map(quotedIfOdd).join(', ')}.`

/** A list of plain names needs no quotes. */
const quotedIfOdd = (name: string): string => (/[\s,"\p{C}]/u.test(name) ? JSON.stringify(name) : name)
