import {
  agree,
  componentsOf,
  derived,
  type Finding,
  nodeKey,
  preflight,
  type Snapshot,
  type Target,
  without,
} from '@restate-preflight/core'
import { isSilent } from '@restate-preflight/core/helpers'
import {
  isCounted,
  isDown,
  lifecycleOf,
  listNodes,
  partsOf,
  type ServerStep,
  toAction,
} from '@restate-preflight/core/host'
import type { JudgedCheck } from './judged-check.ts'
import type { ClusterReport } from './report.ts'
import type { Examinations } from './scope/scope.ts'

/** The first lines and the next steps of a report in which a finding forbids restarts. The usual steps of a state can include a restart. */
export const withRestartWarning = (
  cluster: ClusterReport,
  findings: readonly Finding[],
  judged: readonly JudgedCheck[],
  { calls }: Examinations,
): ClusterReport => {
  // Caches lag for seconds after each write, which a single read cannot tell from damage.
  const mayPass = ({ check: id, confirmation }: Finding): boolean =>
    confirmation === 'unconfirmed' && judged.some(({ check }) => check.id === id && check.transitional)
  const danger = findings.find(
    (finding) => finding.keepNodesRunning === true && isCounted(finding) && !mayPass(finding),
  )
  if (danger === undefined) return cluster
  const { impact, lifecycle } = cluster
  const warning = `Do not restart any node (${danger.check}).`
  // Without an outage, the usual text says that a node may be lost.
  const effect = impact.problem === null ? (calls.summary ?? '') : impact.effect
  const repair = toAction({ text: 'Keep all nodes running. For the repair:', command: preflight('check') })
  return {
    ...cluster,
    impact: { ...impact, effect: `${warning} ${effect}`.trim(), warning },
    lifecycle: { ...lifecycle, nextSteps: [repair] },
  }
}

/** What else the steps of a finding depend on. */
interface Circumstances {
  readonly snapshot: Snapshot
  /** The targets of the finding. A step that names no node is about the nodes among them, or else about all nodes. */
  readonly targets: readonly Target[]
  /** The ID of another check that has found that a node may not start again. */
  readonly forbiddenBy: string | undefined
}

/** Tries the steps that restart nodes on the model of `can-i`. The first one that is not safe is preceded by what it needs. While restarts are forbidden, the steps end there. */
export const withSafeRestarts = (
  steps: readonly ServerStep[],
  circumstances: Circumstances,
): readonly ServerStep[] => {
  for (const [index, { tasks = [], nodes }] of steps.entries()) {
    if (!tasks.includes('restart') && !tasks.includes('configure')) continue
    const text = conditionFor(nodes, circumstances)
    const withheld = circumstances.forbiddenBy === undefined ? 0 : steps.length
    if (text !== null) return steps.toSpliced(index, withheld, { action: { text }, tasks: [], nodes })
  }
  return steps
}

const conditionFor = (
  named: readonly string[] | undefined,
  { snapshot, targets, forbiddenBy }: Circumstances,
): string | null => {
  const refusal =
    forbiddenBy === undefined
      ? null
      : `Keep all nodes running, and solve the finding of ${forbiddenBy} first. Then check again for the remaining steps.`
  const model = modelOf(snapshot)
  if (model === null) return refusal
  const { components, running, down, nameOf } = model
  const meant = named ?? targets.flatMap(({ kind, id }) => (kind === 'node' ? id : []))
  const stopped = running.filter((id) => meant.length === 0 || meant.includes(nodeKey(id)))
  if (stopped.length > 0 && refusal !== null) return refusal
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
