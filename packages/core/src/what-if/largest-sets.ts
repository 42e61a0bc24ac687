import { nodeKey } from '../snapshot/snapshot.ts'
import type { BrokenConnection } from './connections.ts'
import type { Component } from './component.ts'
import { runningNodes } from './tolerance.ts'
import { workWithout } from './without.ts'

/** The largest sets of nodes that can stop together. */
export interface LargestSets {
  /** Node IDs, at most 10 sets. One empty set if no node can stop. */
  readonly sets: readonly (readonly string[])[]
  /** Number of all sets of this size. */
  readonly count: number
  /** False for clusters of more than 12 nodes: there may be larger sets. */
  readonly exact: boolean
}

/** Up to this number of nodes, all sets of nodes are tried. */
const exhaustiveNodes = 12
const maxListed = 10

/**
 * The largest sets of running nodes that can stop together. In clusters of more than 12 nodes, nodes are added to a set one after the other as
 * long as everything works, starting from each node.
 */
export const largestSets = (
  components: readonly Component[],
  broken: readonly BrokenConnection[] = [],
): LargestSets => {
  const running = runningNodes(components)
  const canStop = (nodes: readonly number[]) => workWithout(components, new Set(nodes), broken)
  const exact = running.length <= exhaustiveNodes
  const sets = exact ? byTryingAll(running, canStop) : byAdding(running, canStop)
  return { sets: sets.slice(0, maxListed).map((nodes) => nodes.map(nodeKey)), count: sets.length, exact }
}

type CanStop = (nodes: readonly number[]) => boolean

/** A set can only stop if all of its subsets can, so each size starts from the sets of the size before. */
const byTryingAll = (running: readonly number[], canStop: CanStop): readonly (readonly number[])[] => {
  let largest: readonly (readonly number[])[] = [[]]
  for (;;) {
    const larger = largest.flatMap((nodes) =>
      running
        .filter((node) => node > (nodes.at(-1) ?? 0))
        .map((node) => [...nodes, node])
        .filter(canStop),
    )
    if (larger.length === 0) return largest
    largest = larger
  }
}

const byAdding = (running: readonly number[], canStop: CanStop): readonly (readonly number[])[] => {
  const found = running.map((_, start) =>
    [...running.slice(start), ...running.slice(0, start)]
      .reduce<readonly number[]>((nodes, node) => (canStop([...nodes, node]) ? [...nodes, node] : nodes), [])
      .toSorted((a, b) => a - b),
  )
  const size = Math.max(0, ...found.map(({ length }) => length))
  const sets = new Map(found.filter(({ length }) => length === size).map((nodes) => [nodes.join(), nodes]))
  return [...sets.values()]
}
