import {
  agree,
  componentsOf,
  facts,
  list,
  nodeKey,
  nodeName,
  type Snapshot,
  valueOf,
} from '@restate-preflight/core'
import { lifecycleOf, partsOf } from '@restate-preflight/core/host'
import type { RegisteredNode } from '@restate-preflight/core/model'
import {
  type Decide,
  done,
  type ReadRequest,
  repeatUntil,
  whyCallsWait,
} from '@restate-preflight/engine/parts'
import { isBuildOf } from '../upgrade/path.ts'
import type { PlannedNode } from './rolling-plan.ts'

/** What a wait during a rolling restart has found. */
export interface Awaited {
  readonly snapshot: Snapshot
  /** What was still missing at the end of the time; null if nothing is. */
  readonly missing: string | null
}

export interface Wait {
  readonly request: ReadRequest
  readonly missingIn: (snapshot: Snapshot, before: Snapshot | undefined) => string | null
  readonly startedMs: number
  readonly maxMs: number
}

/** Reads until nothing is missing, or the time is over. */
export const untilNothingMissing = ({
  request,
  missingIn,
  startedMs,
  maxMs,
}: Wait): Decide<Awaited, { readonly because: string; readonly leftMs: number }> =>
  repeatUntil({
    attempt:
      (previous) =>
      ({ reads: [read] }) =>
        read === undefined
          ? { kind: 'read', request }
          : done({ snapshot: read.snapshot, missing: missingIn(read.snapshot, previous?.result.snapshot) }),
    isDone: ({ missing }) => missing === null,
    untilMs: startedMs + maxMs,
    progressOf: ({ missing }, { leftMs }) => ({ because: missing ?? '', leftMs }),
  })

/** Why a node is not back in a generation after `before`, with the version `to`; null if it is. */
export const whyNotBack = (
  snapshot: Snapshot,
  node: PlannedNode,
  { before, to }: { readonly before: number; readonly to: string | undefined },
): string | null => {
  const name = nodeName(node)
  const own = lifecycleOf(snapshot).nodes.get(node.id)
  const version = registeredIn(snapshot, node.id)?.binaryVersion
  if (own === undefined) return `${name} is missing`
  if (own.state !== 'serving') return `${name} is ${own.state}: ${own.because}`
  if (generationOf(snapshot, node) <= before) return `${name} has not restarted`
  return to === undefined || isBuildOf(version, to)
    ? null
    : `${name} still runs ${version ?? 'another version'}`
}

/**
 * Why these nodes are not ready to serve; null if they are. A node reports that it is alive before it has joined the metadata store and its
 * replicas have caught up. Between two restarts, `can-i` waits for that.
 */
export const whyNodesNotReady = (
  snapshot: Snapshot,
  nodes: readonly PlannedNode[],
  before?: Snapshot,
): string | null => {
  const lifecycle = lifecycleOf(snapshot)
  const parts = partsOf(snapshot, lifecycle)
  if ('unread' in parts) return `the metadata could not be read: ${parts.unread.message}`
  const components = componentsOf(parts)
  const late = nodes.filter(({ plainId: id }) =>
    components.some((own) => own.uses.has(id) && ['arriving', 'down'].includes(own.nodes.get(id) ?? '')),
  )
  if (late.length > 0)
    return `${list(late.map(nodeName))} ${agree(late.length, 'is', 'are')} not ready to serve`
  return whyCallsWait(snapshot, lifecycle, before)
}

/** From the node itself, or from nodes_config if this machine cannot reach it. */
export const generationOf = (snapshot: Snapshot, { id }: PlannedNode): number =>
  valueOf(snapshot, facts.ident, id)?.nodeId?.generation ??
  registeredIn(snapshot, id)?.currentGeneration.generation ??
  0

const registeredIn = (snapshot: Snapshot, id: string): RegisteredNode | undefined =>
  valueOf(snapshot, facts.nodesConfiguration)?.nodes.find((node) => nodeKey(node.id) === id)
