import {
  type ClusterParts,
  type Component,
  componentsOf,
  type Effect,
  type ErrorRecord,
  facts,
  nodeKey,
  type Snapshot,
  valuesOf,
  without,
} from '@restate-preflight/core'
import { beforeStep, disputesIn, factOf, lifecycleOf, partsOf, isDown } from '@restate-preflight/core/host'
import type { RestartAnswer, StepResults } from '@restate-preflight/engine/parts'
import { answerRestarts, type ClusterReading } from './danger.ts'
import type { Question } from './question.ts'
import { componentsForRemoval } from './removal-components.ts'
import { markStalledAsWorking } from './seen-alive.ts'

/** A question about the latest read. */
export interface Asking extends ClusterReading {
  readonly question: Question
  /** What custom checks have against the step. */
  readonly custom?: StepResults | undefined
  /** The reads just before, oldest first; null for a recording, which has only one. */
  readonly earlier: readonly EarlierReading[] | null
  /** When the first of these reads began, in milliseconds since the epoch. */
  readonly startedMs: number
  /** Whether `--wait` is over. An accepted pause then also covers what would usually be ready soon. */
  readonly hasWaited: boolean
}

export interface EarlierReading extends Pick<ClusterReading, 'snapshot' | 'lifecycle'> {
  /** How long before the latest read it ended, in milliseconds. */
  readonly agoMs: number
}

/** With what is left against restarts, after all that the question accepts. */
interface Answered extends Asking {
  readonly restarts: RestartAnswer
}

/** Everything that the rules of `can-i` may look at. */
export type NodeSituation = KnownSituation | (Answered & { readonly unread: ErrorRecord })

/** A question about a cluster whose metadata could be read. */
export interface KnownSituation extends Answered {
  readonly parts: ClusterParts
  readonly components: readonly Component[]
  /** What would stop without the nodes. */
  readonly effect: Effect
  /** The components, and what would stop, if no snapshot repository answers. Restate has no request that shows whether one does. */
  readonly withoutRepository: { readonly components: readonly Component[]; readonly effect: Effect }
  /** Whether something would stop, but continues when the nodes are back. */
  readonly isOnlyPause: boolean
  /** Whether the step stops nothing, because none of the nodes answers. */
  readonly areDown: boolean
}

export const situationOf = (asking: Asking): NodeSituation => {
  const { question, earlier } = asking
  const restarts = answerRestarts(asking, question)
  // The steps of a removal restart other nodes, so they must not count on a node that may hang.
  const snapshot =
    question.step === 'remove' ? asking.snapshot : markStalledAsWorking(asking.snapshot, question.nodes)
  const known = partsOf(snapshot, snapshot === asking.snapshot ? asking.lifecycle : lifecycleOf(snapshot))
  if ('unread' in known) return { ...asking, restarts, unread: known.unread }
  const [oldest] = earlier ?? []
  const previous = earlier?.at(-1)
  const parts = beforeStep({
    ...known,
    // A node can be counted as dead and alive in turns.
    disputes: new Map([
      ...(previous === undefined ? [] : disputesIn(previous.snapshot)),
      ...(known.disputes ?? []),
    ]),
    alreadyDown: question.alreadyDown,
    earlierViews: oldest && valuesOf(oldest.snapshot, facts.clusterState),
  })
  const modelOf = (assumed: ClusterParts) => {
    const components =
      question.step === 'remove' ? componentsForRemoval(assumed, question.nodes) : componentsOf(assumed)
    return { components, effect: without(components, question.nodes) }
  }
  const withoutRepository = modelOf({ ...parts, isRepositoryDown: true })
  return {
    ...asking,
    ...modelOf(parts),
    restarts,
    parts,
    withoutRepository,
    isOnlyPause: isOnlyPause(parts, withoutRepository.effect, asking),
    areDown: question.nodes.size > 0 && [...question.nodes].every((id) => isSilentIn(snapshot, id)),
  }
}

/** Whether something would stop, and continue with all data when the nodes are back. */
const isOnlyPause = (
  { logs }: ClusterParts,
  { answer, blockers }: Effect,
  { question: { step }, hasWaited }: Asking,
): boolean =>
  // A replica may never catch up, for example because it lacks a partition snapshot.
  (answer === 'no' || (answer === 'not-now' && hasWaited)) &&
  (step === 'restart' || step === 'upgrade') &&
  // Such logs are lost when their node stops.
  !logs.logs.some(({ chain }) => chain.some(({ loglet }) => loglet.kind === 'in-memory')) &&
  // A frozen partition gets no leader when its node is back.
  !blockers.some(({ kind }) => kind === 'election-frozen')

const isSilentIn = (snapshot: Snapshot, id: number): boolean =>
  isDown(factOf(snapshot, facts.ident, nodeKey(id)))
