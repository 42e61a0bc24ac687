import { facts, type Lifecycle, nodeKey, nodeName, type Snapshot, valueOf } from '@restate-preflight/core'
import { partsOf, secondsText } from '@restate-preflight/core/host'
import type { RegisteredNode } from '@restate-preflight/core/model'
import { pauseMs } from '../wait/backoff.ts'
import { type Asked, askCluster, type AskInput, readCluster } from './ask.ts'
import { type PlannedNode, restartOrder } from './rolling-plan.ts'

/** What happens during a rolling restart, for people who watch it. */
export type RollEvent =
  | { readonly kind: 'waiting'; readonly because: string; readonly leftMs: number }
  | { readonly kind: 'restarting' | 'restarted'; readonly node: PlannedNode }

export interface RollInput extends Pick<AskInput, 'source' | 'checks' | 'signal' | 'clock' | 'onWait'> {
  /** The new version, for an upgrade. Nodes that run it already are skipped. */
  readonly to: string | undefined
  /** IDs of nodes that restarted in an earlier run. */
  readonly done: readonly string[]
  /** How long to wait for each yes, and for each node to come back, in milliseconds. */
  readonly waitMs: number
  /** How long the cluster may pause for each node, in milliseconds. Default: not at all. */
  readonly downtimeMs?: number | undefined
  /** Restarts a node. Resolves to an exit code. */
  restart(node: PlannedNode): Promise<number>
  /** Called after each node that restarted, with all of them. */
  onDone(done: readonly string[]): void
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
 * generation. The order is computed again after each node, because leaders have moved.
 */
export const rollThrough = async (input: RollInput): Promise<Rolled> => {
  const { source, checks, signal, clock, onWait, to, waitMs, downtimeMs } = input
  let done = input.done
  let left: readonly PlannedNode[] = []
  const end = (stoppedBy: string | null, asked: Asked | null = null): Rolled => ({
    done,
    left: left.filter(({ id }) => !done.includes(id)),
    stoppedBy,
    asked,
  })
  const ask = (nodes: ReadonlySet<number>): Promise<Asked> =>
    askCluster({
      source,
      checks,
      questionFor: () => ({ step: to === undefined ? 'restart' : 'upgrade', nodes, to, downtimeMs }),
      waitMs,
      signal,
      clock,
      onWait,
      onAnswer: ({ because }, leftMs) => input.onEvent({ kind: 'waiting', because, leftMs }),
    })
  for (;;) {
    const { snapshot, lifecycle } = await readCluster({ ...input, checks: [] })
    // After an interruption, the snapshot is incomplete.
    if (signal.aborted) return end('it was interrupted')
    const parts = partsOf(snapshot, lifecycle)
    if ('unread' in parts) {
      // Without nodes, the answer is yes as soon as the metadata can be read again.
      const asked = await ask(new Set())
      if (asked.answer === 'yes') continue
      return signal.aborted ? end('it was interrupted') : end(asked.because, asked)
    }
    const nodes = restartOrder(parts)
    // A node that was upgraded by an earlier run may have been rolled back.
    if (to !== undefined) done = done.filter((id) => nodes.find((node) => node.id === id)?.version === to)
    left = nodes.filter(({ id, version }) => !done.includes(id) && (to === undefined || version !== to))
    const [node] = left
    // A node that fails after its restart may fail because of it, for example because of the new version. And an accepted pause is only for the
    // next node.
    const finished = nodes.filter((one) =>
      downtimeMs === undefined || node === undefined ? done.includes(one.id) : !left.includes(one),
    )
    for (const earlier of finished.filter(({ id }) => !isServing(lifecycle, id))) {
      const problem = await untilBack(input, earlier, -1)
      if (problem !== null) return end(signal.aborted ? 'it was interrupted' : problem)
    }
    if (node === undefined) return end(null)
    const asked = await ask(new Set([node.plainId]))
    if (signal.aborted) return end('it was interrupted')
    if (asked.answer !== 'yes') return end(asked.because, asked)
    input.onEvent({ kind: 'restarting', node })
    const before = generationOf(asked.snapshot, node)
    const exitCode = await input.restart(node)
    const problem =
      exitCode === 0
        ? await untilBack(input, node, before)
        : `the command for ${nodeName(node)} failed with exit code ${exitCode}`
    if (problem !== null)
      return end(signal.aborted ? `it was interrupted while ${nodeName(node)} restarted` : problem)
    done = [...done, node.id]
    input.onDone(done)
    input.onEvent({ kind: 'restarted', node })
  }
}

const isServing = ({ nodes }: Lifecycle, id: string): boolean => nodes.get(id)?.state === 'serving'

/** From the node itself, or from nodes_config if this machine cannot reach it. */
const generationOf = (snapshot: Snapshot, { id }: PlannedNode): number =>
  valueOf(snapshot, facts.ident, id)?.nodeId?.generation ??
  registeredIn(snapshot, id)?.currentGeneration.generation ??
  0

const registeredIn = (snapshot: Snapshot, id: string): RegisteredNode | undefined =>
  valueOf(snapshot, facts.nodesConfiguration)?.nodes.find((node) => nodeKey(node.id) === id)

/** Waits until the node serves in a new generation. Resolves to what is missing at the end of the time; null if nothing is. */
const untilBack = async (input: RollInput, node: PlannedNode, before: number): Promise<string | null> => {
  const { signal, clock, to } = input
  const maxMs = input.downtimeMs ?? input.waitMs
  const untilMs = clock.now() + maxMs
  const name = nodeName(node)
  for (let unchanged = 0; ; unchanged++) {
    const { snapshot, lifecycle } = await readCluster({ ...input, checks: [] })
    const state = lifecycle.nodes.get(node.id)?.state
    const version = registeredIn(snapshot, node.id)?.binaryVersion
    const missing =
      state !== 'serving'
        ? `${name} is ${state ?? 'missing'}`
        : generationOf(snapshot, node) <= before
          ? `${name} has not restarted`
          : to !== undefined && version !== to
            ? `${name} still runs ${version ?? 'another version'}`
            : null
    if (missing === null) return null
    if (signal.aborted || clock.now() >= untilMs) return `${missing} (waited ${secondsText(maxMs)})`
    await clock.sleep(pauseMs(unchanged, clock.random()), signal)
  }
}
