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

const findSubsystemTolerance = (
  subsystem: Subsystem,
  components: readonly Component[],
  running: readonly number[],
  broken: readonly BrokenConnection[],
): SubsystemTolerance => {
  for (let size = 1; size <= running.length; size++) {
    if (size > 1 && countOfSubsets(running.length, size) * components.length > maxTrials)
      return { subsystem, survives: size - 1, stoppedBy: [] }
    const stoppedBy = subsetsOf(running, size).filter(
      (nodes) => !workWithout(components, new Set(nodes), broken),
    )
    if (stoppedBy.length > 0) {
      return {
        subsystem,
        survives: size - 1,
        stoppedBy: stoppedBy.slice(0, maxListed).map((nodes) => nodes.map(nodeKey)),
      }
    }
  }
  return { subsystem, survives: running.length, stoppedBy: [] }
}

const countOfSubsets = (of: number, size: number): number =>
  size === 0 ? 1 : (countOfSubsets(of - 1, size - 1) * of) / size

/** All subsets of this size, in order. */
const subsetsOf = (nodes: readonly number[], size: number): readonly (readonly number[])[] =>
  size === 0
    ? [[]]
    : nodes.flatMap((node, index) =>
        subsetsOf(nodes.slice(index + 1), size - 1).map((others) => [node, ...others]),
      )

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
