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

/**
 * Tries the steps that restart nodes on the model of `can-i`. The first one that is not safe is preceded by what it needs. A step that names
 * no node is about the nodes among the `targets` of its finding, or else about all nodes.
 */
export const withSafeRestarts = (
  steps: readonly ServerStep[],
  snapshot: Snapshot,
  targets: readonly Target[],
): readonly ServerStep[] => {
  const affected = targets.flatMap(({ kind, id }) => (kind === 'node' ? id : []))
  for (const [index, { tasks = [], nodes }] of steps.entries()) {
    if (!tasks.includes('restart') && !tasks.includes('configure')) continue
    const text = conditionFor(nodes ?? affected, snapshot)
    if (text !== null) return steps.toSpliced(index, 0, { action: { text }, tasks: [], nodes })
  }
  return steps
}

const conditionFor = (meant: readonly string[], snapshot: Snapshot): string | null => {
  const model = modelOf(snapshot)
  if (model === null) return null
  const { components, running, down, nameOf } = model
  const stopped = running.filter((id) => meant.length === 0 || meant.includes(nodeKey(id)))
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
