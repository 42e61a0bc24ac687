import { freshness, freshViews } from '../cluster/fresh-views.ts'
import { isSilent } from '../cluster/states-in.ts'
import { nodeKey } from '../snapshot/snapshot.ts'
import type { ClusterParts } from './parts-of.ts'

/** Two running nodes, of which the first one cannot reach the second one. */
export type BrokenConnection = readonly [from: number, to: number]

/** Each admin node polls all nodes. */
export const brokenConnections = ({
  views,
  lifecycle: { nodes },
}: Pick<ClusterParts, 'views' | 'lifecycle'>): readonly BrokenConnection[] => {
  const isRunning = (id: number) => !isSilent(nodes.get(nodeKey(id))?.state)
  return [...freshViews(views, freshness.maxAgeMs.default)].flatMap(([admin, view]) => {
    const from = view.nodes.find(({ id }) => nodeKey(id) === admin)?.id
    return view.nodes.flatMap(({ id, state }): readonly BrokenConnection[] =>
      from !== undefined && state === 'dead' && isRunning(from) && isRunning(id) ? [[from, id]] : [],
    )
  })
}

/** Sets of nodes without which all others reach each other. One empty set if no connection is broken. */
export const separations = (broken: readonly BrokenConnection[]): readonly ReadonlySet<number>[] =>
  broken.length === 0 ? [new Set()] : [...new Set(broken.flat())].map((id) => endsOf(broken, id))

/** This node, and one end of each other connection. */
const endsOf = (broken: readonly BrokenConnection[], start: number): ReadonlySet<number> => {
  const ends = new Set([start])
  for (;;) {
    const left = broken.filter((pair) => !pair.some((id) => ends.has(id)))
    const countOf = (id: number) => left.filter((pair) => pair.includes(id)).length
    const [worst] = left.flat().toSorted((a, b) => countOf(b) - countOf(a))
    if (worst === undefined) return ends
    ends.add(worst)
  }
}
