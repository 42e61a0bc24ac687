/**
 * The one filter for the steps of findings, states and answers.
 * @packageDocumentation
 */

import { isDrained } from '../what-if/holdings.ts'
import { findAllPartitionSnapshotsAhead } from '../cluster/partition-snapshots-ahead.ts'
import { isDown } from '../facts/silence.ts'
import { derived } from '../facts/derived.ts'
import { facts } from '../facts/facts.ts'
import { factOf, nodeKey, type Snapshot, valueOf, valuesOf } from '../snapshot/snapshot.ts'
import { partsOf } from '../what-if/parts-of.ts'
import { listNodes, nodeNames } from '../snapshot/node-names.ts'
import { agree } from '../words/words.ts'
import { type ActionDraft, type ActionText, commandOf, draftOf } from '../steps/action.ts'
import { isWrite, listEffects, listRestatectlCalls } from './command-effects.ts'
import { preflight } from '../steps/command.ts'
import { type Basis, cautionFor, withoutDanger } from './dangerous-steps.ts'
import { delayTrims } from './delayed-trims.ts'
import { askAboutUnknownState } from './unknown-states.ts'

/** What some steps are for. */
export interface Purpose {
  readonly finding?: Basis
  /** The nodes that the steps remove. */
  readonly leaving?: ReadonlySet<number> | undefined
  /** Set while no node may start. It takes the place of the step that brings nodes back. */
  readonly insteadOfStart?: ActionDraft | undefined
}

/**
 * The steps that may be printed. This depends on the snapshot and not on other findings, so that it also holds if their checks are skipped or
 * waived.
 */
export const keepSafeSteps = (
  steps: readonly ActionText[],
  snapshot: Snapshot,
  purpose: Purpose = {},
): readonly ActionText[] => {
  const cautious = withoutDanger(steps, cautionFor(snapshot, purpose.finding))
  const before = findPrerequisite(cautious, snapshot, purpose)
  if (before === null) return delayTrims(cautious, snapshot, purpose.leaving ?? new Set())
  // Steps build on the writes before them.
  const firstWrite = cautious.findIndex(isWrite)
  return [before, ...cautious.filter((step, index) => index < firstWrite || isQuestion(step))]
}

/** The registered nodes that do not answer, or that all other admin nodes count as dead. */
export const findDownNodes = derived((snapshot: Snapshot): ReadonlySet<number> => {
  const views = [...valuesOf(snapshot, facts.clusterState)]
  const down = new Set<number>()
  for (const { id } of valueOf(snapshot, facts.nodesConfiguration)?.nodes ?? []) {
    const others = views.filter(([admin]) => admin !== nodeKey(id))
    const states = others.flatMap(([, { nodes }]) => nodes.find((node) => node.id === id)?.state ?? [])
    const isDead = states.length > 0 && !states.includes('alive')
    if (isDead || isDown(factOf(snapshot, facts.ident, nodeKey(id)))) down.add(id)
  }
  return down
})

/** A setting can be set back, but the segments and replicas that follow from it cannot. */
const findPrerequisite = (
  steps: readonly ActionText[],
  snapshot: Snapshot,
  { leaving = new Set(), insteadOfStart }: Purpose,
): ActionDraft | null => {
  const unknownState = steps.some(isWrite) ? askAboutUnknownState(snapshot) : null
  if (unknownState !== null) return unknownState
  const effects = steps.filter((step) => !letsNodeStart(step, snapshot)).flatMap(listEffects)
  const changes = effects.map((effect) => effect.changes)
  const movesCopies = changes.some((one) =>
    ['replication', 'placement', 'membership', 'unknown'].includes(one),
  )
  if ((movesCopies || changes.includes('logs')) && findAllPartitionSnapshotsAhead(snapshot).size > 0)
    return replacePartitionSnapshots
  const bringBack = movesCopies ? askForMissingNodes(snapshot, leaving) : null
  return bringBack && (insteadOfStart ?? bringBack)
}

/** Null if the steps remove all missing nodes, and no node that runs. */
const askForMissingNodes = (snapshot: Snapshot, leaving: ReadonlySet<number>): ActionDraft | null => {
  const down = findDownNodes(snapshot)
  const parts = partsOf(snapshot, { nodes: new Map() })
  const missing = [...down].filter((id) => 'unread' in parts || !isDrained(parts, id))
  const isRepair = leaving.isSubsetOf(down) && missing.every((id) => leaving.has(id))
  if (missing.length === 0 || isRepair) return null
  const ifGone = agree(
    missing.length,
    'it is permanently gone, remove it',
    'they are permanently gone, remove them together',
  )
  return {
    text: `Bring ${listNodes(missing, nodeNames(snapshot.nodes))} back first, because changing the cluster while a node is down can stop calls. If ${ifGone}:`,
    command: preflight('can-i', 'remove', ...missing.map(nodeKey)),
  }
}

/** A log server exits at its start in these states, so changing them is the only way to bring it back. */
const letsNodeStart = (step: ActionText, snapshot: Snapshot): boolean => {
  const [call = [], ...others] = listRestatectlCalls(step)
  const args = call.flatMap((arg) => arg.split(','))
  if (others.length > 0 || !args.includes('read-write')) return false
  const registered = valueOf(snapshot, facts.nodesConfiguration)?.nodes ?? []
  const named = registered.filter(({ id }) => args.includes(nodeKey(id)))
  return (
    named.length > 0 && named.every(({ storageState }) => ['data-loss', 'disabled'].includes(storageState))
  )
}

/** New replicas start from such a partition snapshot and break. Restate also discards new snapshots, so a trim would lose records. */
const replacePartitionSnapshots: ActionDraft = {
  text: 'Do not trim logs, move replicas, or add or remove nodes yet, because the latest snapshots are ahead of their logs. Solve that first:',
  command: preflight('explain', 'recover'),
}

const isQuestion = (step: ActionText): boolean => {
  const command = commandOf(draftOf(step))
  return typeof command === 'object' && ['can-i', 'plan'].includes(command.args[0] ?? '')
}
