import { type FactDefinition, facts, nodeName, type Snapshot } from '@restate-preflight/core'
import { lifecycleOf, partsOf, secondsText } from '@restate-preflight/core/host'
import {
  derivedFacts,
  drive,
  everyRunReads,
  fullRequest,
  withMemberReads,
} from '@restate-preflight/engine/parts'
import { type Asked, askCluster, type AskInput } from '../can-i/ask.ts'
import {
  type Awaited,
  generationOf,
  untilNothingMissing,
  type Wait,
  whyNotBack,
  whyNodesNotReady,
} from './node-return.ts'
import { type PlannedNode, planQuestion, restartOrder } from './rolling-plan.ts'
import { isBuildOf, stillNeedsRestart } from '../upgrade/path.ts'

/** What happens during a rolling restart, for people who watch it. */
export type RollEvent =
  | { readonly kind: 'waiting'; readonly because: string; readonly leftMs: number }
  | { readonly kind: 'restarting' | 'restarted'; readonly node: PlannedNode }

export interface RollInput extends Pick<
  AskInput,
  'source' | 'history' | 'checks' | 'signal' | 'clock' | 'onWait'
> {
  /** The new version, for an upgrade. Nodes that run it or a newer one are skipped. */
  readonly to: string | undefined
  /** IDs of nodes that restarted in an earlier run. */
  readonly done: readonly string[]
  /** The ID of the node whose upgrade an earlier run has begun, and not seen end. */
  readonly begun?: string | undefined
  /** How long to wait for each yes, and for each node to come back, in milliseconds. */
  readonly waitMs: number
  /** How long the cluster may pause for each node, in milliseconds. Default: not at all. */
  readonly downtimeMs?: number | undefined
  /** The refusals that the operator overrides. Default: none. */
  readonly accepted?: readonly string[] | undefined
  /** Restarts a node. Resolves to an exit code. */
  restart(node: PlannedNode): Promise<number>
  /** Called after each node that restarted, with all of them. Also called before the upgrade of a node, with its ID. */
  onDone(done: readonly string[], begun?: string): void
  onEvent(event: RollEvent): void
}

/** How a rolling restart ended. */
export interface Rolled {
  readonly done: readonly string[]
  /** Nodes that are left. Empty if all have restarted. */
  readonly left: readonly PlannedNode[]
  /** Why it stopped; null if it is complete. */
  readonly stoppedBy: string | null
  /** The answer of `can-i` that stopped it; null if something else did. */
  readonly asked: Asked | null
}

/**
 * Restarts all nodes, one at a time. Before each one, the cluster must be able to do without it; afterwards, the node must serve again in a new
 * generation. The order is computed again after each node, because leaders have moved. The plan is complete when all restarted nodes are ready.
 */
export const rollThrough = async (input: RollInput): Promise<Rolled> => {
  const { signal, to, waitMs, downtimeMs } = input
  let progress: RollProgress = { done: input.done, left: [], mustServe: [] }
  const end = (stoppedBy: string | null, asked: Asked | null = null): Rolled => ({
    done: progress.done,
    left: progress.left.filter(({ id }) => !progress.done.includes(id)),
    stoppedBy,
    asked,
  })
  const ask = (node: PlannedNode | undefined, maxMs: number): Promise<Asked> =>
    askCluster({
      ...input,
      waitMs: maxMs,
      questionFor: () => planQuestion(node, input),
      onAnswer: ({ because }, leftMs) => input.onEvent({ kind: 'waiting', because, leftMs }),
    })
  for (;;) {
    const { done } = progress
    const turn = await waitUntil(
      input,
      waitMs,
      (snapshot, before) => whyNotNext(snapshot, before, done, input),
      [facts.memberReads],
    )
    // After an interruption, the snapshot is incomplete.
    if (signal.aborted) return end('it was interrupted')
    const found = progressIn(turn.snapshot, done, input)
    // The answer of `can-i` has the advice and the exit code for metadata that cannot be read.
    if (found === null) return end(turn.missing, await ask(undefined, 0))
    progress = found
    const [node] = progress.left
    if (turn.missing !== null || node === undefined) return end(turn.missing)
    const asked = await ask(node, waitMs)
    if (signal.aborted) return end('it was interrupted')
    if (asked.answer !== 'yes') return end(asked.because, asked)
    input.onEvent({ kind: 'restarting', node })
    const before = generationOf(asked.situation.snapshot, node)
    // A node registers its new version before it serves, so a later run could take it for done.
    if (to !== undefined) input.onDone(progress.done, node.id)
    const exitCode = await input.restart(node)
    const { missing } =
      exitCode === 0
        ? await waitUntil(input, downtimeMs ?? waitMs, (snapshot) =>
            whyNotBack(snapshot, node, { before, to }),
          )
        : { missing: `the command for ${nodeName(node)} failed with exit code ${exitCode}` }
    if (missing !== null)
      return end(signal.aborted ? `it was interrupted while ${nodeName(node)} restarted` : missing)
    progress = { ...progress, done: [...progress.done, node.id] }
    input.onDone(progress.done)
    input.onEvent({ kind: 'restarted', node })
  }
}

/** How far a rolling restart has come. */
interface RollProgress extends Pick<Rolled, 'done' | 'left'> {
  /** The nodes that must serve before the plan goes on. */
  readonly mustServe: readonly PlannedNode[]
}

/** Null if the metadata could not be read. */
const progressIn = (
  snapshot: Snapshot,
  earlier: readonly string[],
  { to, downtimeMs, begun }: RollInput,
): RollProgress | null => {
  const parts = partsOf(snapshot, lifecycleOf(snapshot))
  if ('unread' in parts) return null
  const nodes = restartOrder(parts)
  // A node that was upgraded by an earlier run may have been rolled back.
  const done = earlier.filter(
    (id) => to === undefined || isBuildOf(nodes.find((node) => node.id === id)?.version, to),
  )
  const left = nodes.filter(({ id, version }) => !done.includes(id) && stillNeedsRestart(to, version))
  const unfinished = nodes.find(
    ({ id, version }) => id === begun && to !== undefined && isBuildOf(version, to) && !done.includes(id),
  )
  if (unfinished !== undefined) {
    if (whyNotBack(snapshot, unfinished, { before: -1, to }) !== null)
      return { done, left: [unfinished, ...left], mustServe: [unfinished] }
    done.push(unfinished.id)
  }
  // A node that fails after its restart may fail because of it, for example because of the new version. And an accepted pause is only for the
  // next node.
  const mustServe = nodes.filter((node) =>
    downtimeMs === undefined || left.length === 0 ? done.includes(node.id) : !left.includes(node),
  )
  return { done, left, mustServe }
}

/** Why the plan can neither go on to the next node nor end; null if it can. */
const whyNotNext = (
  snapshot: Snapshot,
  before: Snapshot | undefined,
  done: readonly string[],
  input: RollInput,
): string | null => {
  const progress = progressIn(snapshot, done, input)
  if (progress === null) return whyNodesNotReady(snapshot, [])
  const { left, mustServe } = progress
  const [away] = mustServe.flatMap((node) => whyNotBack(snapshot, node, { before: -1, to: input.to }) ?? [])
  return (
    away ?? (left.length === 0 && mustServe.length > 0 ? whyNodesNotReady(snapshot, mustServe, before) : null)
  )
}

const waitUntil = async (
  input: RollInput,
  maxMs: number,
  missingIn: Wait['missingIn'],
  also: readonly FactDefinition<unknown>[] = [],
): Promise<Awaited> => {
  const { snapshot, missing } = await drive(
    untilNothingMissing({
      request: fullRequest([...everyRunReads, ...derivedFacts, ...also]),
      missingIn,
      startedMs: input.clock.now(),
      maxMs,
    }),
    {
      ...input,
      source: withMemberReads(input.source, input.clock),
      onProgress: ({ because, leftMs }) => input.onEvent({ kind: 'waiting', because, leftMs }),
    },
  )
  return { snapshot, missing: missing === null ? null : `${missing} (waited ${secondsText(maxMs)})` }
}
