import {
  agree,
  componentsOf,
  derived,
  nodeKey,
  type Snapshot,
  type Target,
  without,
} from '@restate-preflight/core'
import { isSilent } from '@restate-preflight/core/helpers'
import { isDown, lifecycleOf, listNodes, partsOf, type ServerStep } from '@restate-preflight/core/host'

/** What else the steps of a finding depend on. */
interface Circumstances {
  readonly snapshot: Snapshot
  /** The targets of the finding. A step that names no node is about the nodes among them, or else about all nodes. */
  readonly targets: readonly Target[]
  /** The ID of another check that has found that a node may not start again. */
  readonly forbiddenBy: string | undefined
}

/** Tries the steps that restart nodes on the model of `can-i`. The first one that is not safe is preceded by what it needs. */
export const withSafeRestarts = (
  steps: readonly ServerStep[],
  circumstances: Circumstances,
): readonly ServerStep[] => {
  for (const [index, { tasks = [], nodes }] of steps.entries()) {
    const text =
      tasks.includes('restart') || tasks.includes('configure') ? conditionFor(nodes, circumstances) : null
    if (text !== null) return steps.toSpliced(index, 0, { action: { text }, tasks: [], nodes })
  }
  return steps
}

const conditionFor = (
  named: readonly string[] | undefined,
  { snapshot, targets, forbiddenBy }: Circumstances,
): string | null => {
  const model = modelOf(snapshot)
  if (model === null) return null
  const { components, running, down, nameOf } = model
  const meant = named ?? targets.flatMap(({ kind, id }) => (kind === 'node' ? id : []))
  const stopped = running.filter((id) => meant.length === 0 || meant.includes(nodeKey(id)))
  if (stopped.length > 0 && forbiddenBy !== undefined)
    return `Before the next step, solve the finding of ${forbiddenBy}. Until then, a node that stops may not start again.`
  // Each trial looks at all logs and partitions, so the first refusal ends the search.
  const needed = stopped.find((id) => without(components, new Set([id])).answer !== 'yes')
  if (needed === undefined) return null
  if (down.length > 0)
    return `Before the next step, bring ${listNodes(down, nameOf)} back. Without ${agree(down.length, 'it', 'them')}, the cluster needs ${nameOf(needed)}.`
  return `Before the next step, plan for a pause: no other node is ready to take over all work of ${nameOf(needed)} while it restarts.`
}

const modelOf = derived((snapshot: Snapshot) => {
  const lifecycle = lifecycleOf(snapshot)
  const parts = partsOf(snapshot, lifecycle)
  if ('unread' in parts) return null
  const ids = parts.configuration.nodes.map(({ id }) => id)
  return {
    components: componentsOf(parts),
    running: ids.filter((id) => !isSilent(lifecycle.nodes.get(nodeKey(id))?.state)),
    down: ids.filter((id) => isDown(parts.identOf(nodeKey(id)))),
    nameOf: parts.nameOf,
  }
})
