import { nodeKey } from '../snapshot/snapshot.ts'
import { type BrokenConnection, separations } from './connections.ts'
import type { Component, Failure, Readiness, Subsystem } from './component.ts'

/** Whether nodes can stop. `not-now`: only no because something is still starting or catching up. */
export type Answer = 'yes' | 'no' | 'not-now' | 'unknown'

/** Something that does not work without certain nodes. */
export interface Loss extends Failure {
  readonly subsystem: Subsystem
  /** The affected logs or partitions. */
  readonly ids: readonly string[]
}

/** The effect of stopping nodes. */
export interface Effect {
  readonly answer: Answer
  /** What would not work without these nodes. Empty if the answer is yes. */
  readonly blockers: readonly Loss[]
  /** The nodes that must finish starting or catching up if the answer is `not-now`, or that could not be read if it is `unknown`. */
  readonly dependsOn: readonly { readonly subsystem: Subsystem; readonly node: string }[]
}

/** Which nodes count, from the most careful evaluation to the most hopeful one. */
const evaluations: readonly {
  readonly answer: Answer
  readonly counted: ReadonlySet<Readiness>
  readonly added: Readiness | null
}[] = [
  { answer: 'yes', counted: new Set(['ready']), added: null },
  { answer: 'not-now', counted: new Set(['ready', 'arriving']), added: 'arriving' },
  { answer: 'unknown', counted: new Set(['ready', 'arriving', 'unknown']), added: 'unknown' },
]

/**
 * What happens if these nodes stop. Only components that one of them contributes to can prevent it, so a node that is down can always be
 * restarted. More running nodes never turn a yes into a no. Nodes that are `cutOff` run, but nothing may depend on them.
 */
export const without = (
  components: readonly Component[],
  stopped: ReadonlySet<number>,
  cutOff: ReadonlySet<number> = new Set(),
): Effect => {
  const affected = components.filter((component) => isAffected(component, stopped))
  const missing = stopped.union(cutOff)
  let blockers: readonly Loss[] = []
  for (const { answer, counted, added } of evaluations) {
    const losses = lossesOf(affected, counted, missing)
    if (losses.length === 0) {
      if (added === null) return { answer, blockers, dependsOn: [] }
      const dependsOn = affected
        .filter((component) => failureOf(component, careful, missing) !== null)
        .flatMap(({ subsystem, nodes }) =>
          [...nodes]
            .filter(([id, readiness]) => readiness === added && !missing.has(id))
            .map(([id]) => ({ subsystem, node: nodeKey(id) })),
        )
      return { answer, blockers, dependsOn }
    }
    blockers = losses
  }
  return { answer: 'no', blockers, dependsOn: [] }
}

/** What is known not to work already, and does not use these nodes. */
export const brokenBeside = (
  components: readonly Component[],
  stopped: ReadonlySet<number>,
): readonly Loss[] =>
  lossesOf(
    components.filter((component) => !isAffected(component, stopped)),
    new Set(['ready', 'unknown']),
    stopped,
  )

const careful: ReadonlySet<Readiness> = new Set(['ready'])

/** Whether one of the nodes does its part in it now. */
const isAffected = ({ nodes, uses }: Component, stopped: ReadonlySet<number>): boolean => {
  // A loop, because this runs for each pair of a node and a component.
  for (const id of stopped) if (uses.has(id) && (nodes.get(id) ?? 'down') !== 'down') return true
  return false
}

const failureOf = (
  { nodes, fails }: Component,
  counted: ReadonlySet<Readiness>,
  stopped: ReadonlySet<number>,
): Failure | null => fails({ has: (id) => !stopped.has(id) && counted.has(nodes.get(id) ?? 'down') })

/** The losses, with those of the same kind as one. */
const lossesOf = (
  components: readonly Component[],
  counted: ReadonlySet<Readiness>,
  stopped: ReadonlySet<number>,
): readonly Loss[] => {
  const losses = components.flatMap((component): readonly Loss[] => {
    const failure = failureOf(component, counted, stopped)
    return failure === null ? [] : [{ ...failure, subsystem: component.subsystem, ids: component.ids }]
  })
  return [...Map.groupBy(losses, ({ kind }) => kind).values()].flatMap((same) => {
    const [first] = same
    if (first === undefined) return []
    const ids = [...new Set(same.flatMap((loss) => loss.ids))].sort((a, b) => Number(a) - Number(b))
    return [{ ...first, ids }]
  })
}

/** The components that work now. By default, nodes only count if they are known to be ready. */
export const working = (
  components: readonly Component[],
  counted: ReadonlySet<Readiness> = careful,
): readonly Component[] => components.filter((component) => failureOf(component, counted, new Set()) === null)

/** Whether all components that use these nodes also work without them, on nodes that reach each other. */
export const workWithout = (
  components: readonly Component[],
  stopped: ReadonlySet<number>,
  broken: readonly BrokenConnection[] = [],
): boolean => {
  const affected = components.filter((component) => isAffected(component, stopped))
  const left = broken.filter((ends) => !ends.some((id) => stopped.has(id)))
  return separations(left).some((cutOff) => {
    const missing = stopped.union(cutOff)
    return affected.every((component) => failureOf(component, careful, missing) === null)
  })
}
