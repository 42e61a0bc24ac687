import {
  counted,
  derived,
  logWithId,
  nodeKey,
  type Cause,
  type Fact,
  type Lifecycle,
  type NodesetView,
  type QuorumState,
  type Target,
  type NameOf,
} from '@restate-preflight/core'
import { listNodes, logServerReadiness } from '@restate-preflight/core/helpers'
import type {
  Ident,
  Log,
  Logs,
  Loglet,
  NodesConfiguration,
  RegisteredNode,
  StorageState,
} from '@restate-preflight/core/model'
import { nodeIsDown, nodeWasRemoved, roleIsNotReady, storageIsLost } from './causes.ts'
import type { Endings } from './silence.ts'

type ReplicatedLoglet = Extract<Loglet, { kind: 'replicated' }>

/** The part of a check's context that the evaluation of a tail uses. */
interface TailContext extends Endings {
  readonly target: Target
  readonly lifecycle: Lifecycle
  readonly facts: { readonly logs: Logs; readonly configuration: NodesConfiguration }
  look(fact: 'idents', node: string): Fact<Ident>
}

/** A quorum that the tail of a log does not have, even if all nodes with an unknown state were ready. */
interface MissedQuorum {
  readonly data: {
    readonly log: number
    readonly has: string
    readonly needs: string
    readonly missing: readonly string[]
  }
  readonly magnitude: number
  readonly follows: readonly Cause[]
}

/**
 * Evaluates whether the tail of the target log has a quorum; null if it has. `hindering`: the storage states that exclude a node from this
 * quorum even if it answers.
 */
export const missedQuorum = (
  context: TailContext,
  quorum: (view: NodesetView) => QuorumState,
  hindering: readonly StorageState[],
): MissedQuorum | null => {
  const { target, lifecycle, facts, look, nameOf, unknown, notApplicable } = context
  const { logs, configuration } = facts
  const log = logWithId(logs, target.id)
  if (log === undefined) return notApplicable('it no longer exists')
  const tail = replicatedTail(log, context)
  const servers = logServersOf(tail.nodeset, (node) => look('idents', node), lifecycle)
  const verdict = judgeQuorum(quorum, tail, configuration, servers)
  if (verdict.kind === 'unknown')
    return unknown(`it depends on ${listNodes(verdict.uncertain, nameOf)}, which could not be read`)
  if (verdict.kind === 'reached') return null
  const { has, needs } = verdict.state
  return {
    data: {
      log: log.id,
      has: counted(has, verdict.state.scope),
      needs: counted(needs, verdict.state.scope),
      missing: describeUnusable(tail, configuration, servers, hindering, nameOf),
    },
    magnitude: needs - has,
    follows: causesOfMiss(quorum, tail, configuration, servers),
  }
}

/** The segment that is written to. If it has no nodeset, the evaluation ends. */
const replicatedTail = (log: Log, { unknown, notApplicable }: Endings): ReplicatedLoglet => {
  const tail = log.chain.at(-1)?.loglet
  switch (tail?.kind) {
    case 'replicated':
      return tail
    case 'local':
    case 'in-memory':
      return notApplicable(`its last segment is ${tail.kind}: it is on one node and has no quorum`)
    case 'sealed':
      return notApplicable(
        'its last segment is sealed: the log is being reconfigured, or was sealed permanently',
      )
    case 'unreadable':
      return unknown(`its last segment, of kind ${tail.name}, cannot be read: ${tail.reason}`)
    case undefined:
      return unknown('the log has no segment')
  }
}

/** The state of the log servers of a nodeset. */
interface LogServers {
  readonly ready: ReadonlySet<number>
  /** Definitely not ready, with the reason. */
  readonly unusable: ReadonlyMap<number, string>
  /** The cause for each of them. */
  readonly causes: ReadonlyMap<number, Cause>
  /** It is not known whether they are ready. */
  readonly uncertain: ReadonlySet<number>
  /** Whether every node of the cluster serves. */
  readonly allServe: boolean
}

const logServersOf = (
  nodeset: readonly number[],
  identOf: (node: string) => Fact<Ident>,
  lifecycle: Lifecycle,
): LogServers => {
  const ready = new Set<number>()
  const unusable = new Map<number, string>()
  const causes = new Map<number, Cause>()
  const rule = (id: number, reason: string, cause: Cause) => {
    unusable.set(id, reason)
    causes.set(id, cause)
  }
  const uncertain = new Set<number>()
  for (const id of nodeset) {
    const state = lifecycle.nodes.get(nodeKey(id))?.state
    const fact = identOf(nodeKey(id))
    const readiness = logServerReadiness(fact, state)
    if (readiness === 'ready') ready.add(id)
    else if (readiness === 'unknown') uncertain.add(id)
    else if (fact.status === 'unavailable') rule(id, state ?? 'unreachable', nodeIsDown(nodeKey(id)))
    else if (fact.value.nodeId === null || state === 'zombie' || state === 'shutting-down')
      rule(id, state ?? 'not joined', nodeIsDown(nodeKey(id)))
    else rule(id, `not ready as a log server (${fact.value.logServerStatus})`, roleIsNotReady(nodeKey(id)))
  }
  return { ready, unusable, causes, uncertain, allServe: allServe(lifecycle) }
}

const allServe = derived(({ nodes }: Lifecycle): boolean =>
  [...nodes.values()].every(({ state }) => state === 'serving'),
)

type TailVerdict =
  | { readonly kind: 'reached' }
  /** Even if all uncertain nodes were ready. */
  | { readonly kind: 'missed'; readonly state: QuorumState }
  | { readonly kind: 'unknown'; readonly uncertain: readonly string[] }

/** Evaluates a quorum without the uncertain nodes, and with them. */
const judgeQuorum = (
  quorum: (view: NodesetView) => QuorumState,
  { nodeset, replication }: ReplicatedLoglet,
  nodesConfiguration: NodesConfiguration,
  { ready, uncertain }: LogServers,
): TailVerdict => {
  const view = { nodesConfiguration, nodeset, replication }
  if (quorum({ ...view, ready }).reached) return { kind: 'reached' }
  const atBest = quorum({ ...view, ready: ready.union(uncertain) })
  if (!atBest.reached) return { kind: 'missed', state: atBest }
  return { kind: 'unknown', uncertain: [...uncertain].map(nodeKey) }
}

/**
 * The causes of a missed quorum: nodes that are down or removed, and lost storage. None if the quorum would still be missed after all of them
 * are fixed, because then there is another reason.
 */
const causesOfMiss = (
  quorum: (view: NodesetView) => QuorumState,
  { nodeset, replication }: ReplicatedLoglet,
  configuration: NodesConfiguration,
  { causes, allServe }: LogServers,
): readonly Cause[] => {
  const lost = nodesWithDataLoss(configuration)
  // A removed node does not come back. If all other nodes serve, they replace it in a new segment.
  const removed = allServe ? nodeset.filter((id) => configuration.tombstones.includes(id)) : []
  const repaired =
    lost.length + removed.length === 0 ? configuration : repairedConfiguration(configuration, lost, removed)
  if (!quorum({ nodesConfiguration: repaired, nodeset, replication, ready: new Set(nodeset) }).reached)
    return []
  return nodeset.flatMap((id) => {
    if (removed.includes(id)) return nodeWasRemoved(nodeKey(id))
    return lost.includes(id) ? storageIsLost(nodeKey(id)) : (causes.get(id) ?? [])
  })
}

export const nodesWithDataLoss = derived(({ nodes }: NodesConfiguration): readonly number[] =>
  nodes.filter(({ storageState }) => storageState === 'data-loss').map(({ id }) => id),
)

/** The configuration as if lost storage was repaired, and removed nodes were registered again. */
export const repairedConfiguration = (
  configuration: NodesConfiguration,
  lost: readonly number[],
  removed: readonly number[],
): NodesConfiguration => ({
  ...configuration,
  tombstones: configuration.tombstones.filter((id) => !removed.includes(id)),
  nodes: [
    ...configuration.nodes.map((node): RegisteredNode =>
      lost.includes(node.id) ? { ...node, storageState: 'read-write' } : node,
    ),
    ...removed.map(registeredAgain),
  ],
})

/** A removed node, as if it were still registered. Its location is not known, so it counts for no zone or region. */
const registeredAgain = (id: number): RegisteredNode => ({
  id,
  name: nodeKey(id),
  currentGeneration: { id, generation: 1 },
  address: '',
  roles: ['log-server'],
  location: '',
  storageState: 'read-write',
  metadataServerState: 'unknown',
  workerState: 'unknown',
  binaryVersion: null,
})

/** The log servers that are missing for a quorum, with the reason: `n2 (N2) does not answer`. */
const describeUnusable = (
  { nodeset }: ReplicatedLoglet,
  { nodes, tombstones }: NodesConfiguration,
  { unusable }: LogServers,
  hindering: readonly StorageState[],
  nameOf: NameOf,
): readonly string[] =>
  nodeset.flatMap((id) => {
    const storage = nodes.find((node) => node.id === id)?.storageState
    const hindered = storage !== undefined && hindering.includes(storage) ? storage : undefined
    const reason = tombstones.includes(id) ? 'removed' : (hindered ?? unusable.get(id))
    return reason === undefined ? [] : [`${nameOf(id)} ${clauses.get(reason) ?? `is ${reason}`}`]
  })

/** Lifecycle and storage states of a log server, as clauses. */
const clauses: ReadonlyMap<string, string> = new Map([
  ['unreachable', 'does not answer'],
  ['hung', 'hangs'],
  ['zombie', 'is considered dead by the other nodes'],
  ['shutting-down', 'is shutting down'],
  ['not joined', 'has not joined the cluster'],
  ['removed', 'was removed'],
  ['provisioning', 'has no log storage yet'],
  ['disabled', 'is disabled as a log server'],
  ['gone', 'has given up its log storage'],
  ['data-loss', 'has lost its log data'],
  ['unknown', 'has an unknown storage state'],
])
