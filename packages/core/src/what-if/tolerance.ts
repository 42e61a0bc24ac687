import { derived } from '../facts/derived.ts'
import { nodeKey } from '../snapshot/snapshot.ts'
import type { BrokenConnection } from './connections.ts'
import { type Component, type Readiness, type Subsystem, subsystems } from './component.ts'
import { working, workWithout } from './without.ts'

/** How many nodes a subsystem can lose. */
export interface SubsystemTolerance {
  readonly subsystem: Subsystem
  /** It keeps working if any nodes up to this number stop together. */
  readonly survives: number
  /** The smallest sets of nodes whose loss stops it, at most 10. Empty if the search ended before one was found. */
  readonly stoppedBy: readonly (readonly string[])[]
}

/** What the next failures would stop. What is already down or broken does not count. */
export interface Tolerance {
  /** The cluster keeps working if any nodes up to this number stop together. */
  readonly survives: number
  /** False if the cluster is too large to try all sets of nodes. `survives` can then be higher. */
  readonly exact: boolean
  readonly subsystems: readonly SubsystemTolerance[]
}

const maxListed = 10
/** Limits the search in large clusters: number of sets of nodes times number of components. */
const maxTrials = 200_000

/** How many of the running nodes a cluster can lose. */
export const toleranceOf = (
  components: readonly Component[],
  broken: readonly BrokenConnection[] = [],
): Tolerance => {
  const running = runningNodes(components)
  const able = working(components)
  const tolerances = subsystems.flatMap((subsystem) => {
    const own = able.filter((component) => component.subsystem === subsystem)
    return own.length === 0 ? [] : [findSubsystemTolerance(subsystem, own, running, broken)]
  })
  const survives = Math.min(running.length, ...tolerances.map((tolerance) => tolerance.survives))
  return {
    survives,
    exact: tolerances.some(({ stoppedBy }) => stoppedBy[0]?.length === survives + 1),
    subsystems: tolerances,
  }
}

/** The nodes that can do their part in any component, by ID. */
export const runningNodes = (components: readonly Component[]): readonly number[] =>
  [
    ...new Set(
      [...new Set(components.map(({ nodes }) => nodes))].flatMap((nodes) =>
        [...nodes].flatMap(([id, readiness]) => (readiness === 'ready' ? [id] : [])),
      ),
    ),
  ].sort((a, b) => a - b)

/**
 * What survives any nodes of one number also survives fewer. So the search closes in from both ends, and skips the sizes in the middle, which
 * have most of the sets. With broken connections it only goes up, because `separations` does not try every way around them.
 */
const findSubsystemTolerance = (
  subsystem: Subsystem,
  components: readonly Component[],
  running: readonly number[],
  broken: readonly BrokenConnection[],
): SubsystemTolerance => {
  const countSets = (size: number): number => countOfSubsets(running.length, size)
  const isAffordable = (size: number): boolean =>
    size === 1 || countSets(size) * components.length <= maxTrials
  let survives = 0
  /** The smallest size that stops it, or that is not tried. */
  let upper = 1
  while (upper <= running.length && isAffordable(upper)) upper++
  let stoppedBy: readonly (readonly number[])[] = []
  while (survives + 1 < upper) {
    const isDownCheaper = broken.length === 0 && countSets(upper - 1) < countSets(survives + 1)
    const size = isDownCheaper ? upper - 1 : survives + 1
    const found = subsetsOf(running, size)
      .filter((nodes) => !workWithout(components, new Set(nodes), broken))
      .take(maxListed)
      .toArray()
    if (found.length === 0) survives = size
    else [upper, stoppedBy] = [size, found]
  }
  return { subsystem, survives, stoppedBy: stoppedBy.map((nodes) => nodes.map(nodeKey)) }
}

const countOfSubsets = (of: number, size: number): number =>
  size === 0 ? 1 : (countOfSubsets(of - 1, size - 1) * of) / size

/** All subsets of this size, in order, each after the nodes that are already `taken`. */
function* subsetsOf(
  nodes: readonly number[],
  size: number,
  taken: readonly number[] = [],
): Generator<readonly number[]> {
  if (size === 0) yield taken
  else
    for (const [index, node] of nodes.slice(0, nodes.length - size + 1).entries())
      yield* subsetsOf(nodes.slice(index + 1), size - 1, [...taken, node])
}

/** The same components if these nodes had another state, for example `down`. */
export const assuming = (
  components: readonly Component[],
  nodes: ReadonlySet<number>,
  state: Readiness,
): readonly Component[] => {
  // Thousands of components share the same nodes.
  const changed = derived(
    (before: Component['nodes']) =>
      new Map([...before].map(([id, readiness]) => [id, nodes.has(id) ? state : readiness] as const)),
  )
  return components.map((component) => ({ ...component, nodes: changed(component.nodes) }))
}
