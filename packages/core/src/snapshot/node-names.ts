/**
 * How nodes are shown: `n1 (N2)`.
 * @packageDocumentation
 */

import { derived } from '../facts/derived.ts'
import { compareText } from '../words/compare-text.ts'
import { list, type NameOf } from '../words/words.ts'

/** `n1 (N2)`. The name and the ID are both shown, because the node named n1 need not be N1. */
export const nodeName = ({ id, name }: { readonly id: string; readonly name: string | null }): string =>
  name === null || name === id ? id : `${name} (${id})`

/** A node with its ID (or its address if it has none), and its name, if known. */
export interface NamedNode {
  readonly key: string
  readonly name: string | null
}

/** Creates a `NameOf` for these nodes. */
export const nodeNames = derived((nodes: readonly NamedNode[]): NameOf => {
  const names = new Map(nodes.map(({ key, name }) => [key, name]))
  return (node) => {
    const id = typeof node === 'number' ? `N${node}` : node
    const [, key = ''] = /^(N\d+)(?::\d+)?$/.exec(id) ?? []
    const name = names.get(key) ?? null
    return name === key ? id : nodeName({ id, name })
  }
})

/** `n1 (N2) and n2 (N1)`. Nodes are sorted by name, because operators know them by name and IDs are assigned by chance. */
export const listNodes = (
  nodes: Iterable<string | number>,
  nameOf: NameOf,
  conjunction: 'and' | 'or' = 'and',
): string => list(Array.from(nodes, (node) => nameOf(node)).sort(compareText), conjunction)
