import { logServerStatusOf, roleReadiness } from './role-readiness.ts'
import type { Loglet, NodesConfiguration } from '../model/index.ts'
import { type QuorumState, sealMajority, writeQuorum } from '../cluster/quorum.ts'
import { agree } from '../words/words.ts'
import type { Component, Failure, NodeSet, Readiness } from './component.ts'
import { lastNodesetOf, type NextSegment, segmentAfter } from './next-segment.ts'
import type { ClusterParts } from './parts-of.ts'
import { nodesInRole, readinessOf } from './readiness.ts'
import { isReplicated, type ReplicatedLoglet } from './replay.ts'

/**
 * Two components for each kind of tail segment. It must be possible to seal it, because a new leader seals the segment of its predecessor. And
 * it must be possible to write to it, and to the next segment if its sequencer stops, which takes 4 to 10 s.
 */
export const logComponents = (parts: ClusterParts): readonly Component[] => {
  const { logs, configuration } = parts
  const tails = logs.logs.flatMap((log) => {
    const loglet = log.chain.at(-1)?.loglet
    return loglet === undefined ? [] : [{ id: String(log.id), log, loglet }]
  })
  const idsOf = (has: (loglet: Loglet) => boolean) =>
    tails.flatMap(({ id, loglet }) => (has(loglet) ? [id] : []))
  const servers = nodesInRole(parts, 'log-server', logServerStatusOf)
  const impairedFor = impairedSequencers(parts, servers)
  const groups = Map.groupBy(
    tails.filter(({ loglet }) => isReplicated(loglet) || (loglet.kind === 'sealed' && !loglet.permanent)),
    ({ log, loglet }) =>
      JSON.stringify([
        lastNodesetOf(log),
        impairedFor(log.id),
        ...(isReplicated(loglet) ? [loglet.replication, loglet.sequencer] : []),
      ]),
  )
  return [
    ...[...groups.values()].flatMap((group): readonly Component[] => {
      const [first] = group
      if (first === undefined) return []
      const { log, loglet } = first
      const ids = group.map(({ id }) => id)
      const segment = segmentAfter(log, logs, configuration)
      const next = segment && withAnySequencer(segment, impairedFor(log.id))
      if (!isReplicated(loglet)) return next === null ? [] : [extendable(ids, servers, next)]
      const nodes = withSequencer(servers, loglet, parts)
      return [sealable(ids, loglet, configuration, nodes), writable(ids, loglet, parts, nodes, next)]
    }),
    ...unreadable(
      idsOf(({ kind }) => kind === 'unreadable'),
      servers,
    ),
    ...onOneNode(
      idsOf(({ kind }) => kind === 'local' || kind === 'in-memory'),
      parts,
    ),
  ]
}

/**
 * For the ID of a log, the worker nodes that could become its sequencer although their own log server does not store. These are the replicas of its
 * partition, or any worker if the partition has no second replica.
 */
const impairedSequencers = (
  parts: ClusterParts,
  servers: ReadonlyMap<number, Readiness>,
): ((log: number) => readonly number[]) => {
  const workers = nodesInRole(parts, 'worker', ({ workerStatus }) => roleReadiness(workerStatus))
  const impaired = [...servers].flatMap(([id, own]) =>
    own !== 'ready' && (workers.get(id) ?? 'down') !== 'down' ? [id] : [],
  )
  const epochs = new Map(parts.table.partitions.map(({ id, logId }) => [logId, parts.epochs.get(String(id))]))
  return (log) => {
    const epoch = epochs.get(log)
    const replicas = [...(epoch?.current.replicaSet ?? []), ...(epoch?.next?.replicaSet ?? [])]
    const spared = replicas.filter((id) => workers.get(id) === 'ready')
    return spared.length < 2 ? impaired : impaired.filter((id) => replicas.includes(id))
  }
}

/** A segment that can only be written to if it can with each of these sequencers. Their log servers take the place of one that works. */
const withAnySequencer = (next: NextSegment, sequencers: readonly number[]): NextSegment => ({
  ...next,
  quorumOf: (up) =>
    sequencers.map((id) => next.quorumOf(up, id)).find(({ reached }) => !reached) ?? next.quorumOf(up),
})

/** The log servers, and the node of the sequencer, which can be a worker without a log server. */
const withSequencer = (
  servers: ReadonlyMap<number, Readiness>,
  { sequencer: { id } }: ReplicatedLoglet,
  parts: ClusterParts,
): ReadonlyMap<number, Readiness> =>
  servers.has(id) ? servers : new Map([...servers, [id, readinessOf(parts, id, () => 'ready')]])

const sealable = (
  ids: readonly string[],
  { nodeset, replication, sequencer }: ReplicatedLoglet,
  nodesConfiguration: NodesConfiguration,
  nodes: ReadonlyMap<number, Readiness>,
): Component => ({
  subsystem: 'logs',
  ids,
  nodes,
  uses: new Set([...nodeset, sequencer.id]),
  fails: (ready) => {
    const state = sealMajority({ nodesConfiguration, nodeset, replication, ready })
    return state.reached ? null : tooFew(state)
  },
})

/**
 * While the sequencer runs, it waits for missing log servers, and no new segment starts because of them. Source: `SequencerAppender::run`.
 */
const writable = (
  ids: readonly string[],
  { nodeset, replication, sequencer }: ReplicatedLoglet,
  { configuration: nodesConfiguration }: ClusterParts,
  nodes: ReadonlyMap<number, Readiness>,
  next: NextSegment | null,
): Component => {
  const quorumOf = (ready: NodeSet) => writeQuorum({ nodesConfiguration, nodeset, replication, ready })
  const registered = nodesConfiguration.nodes.find(({ id }) => id === sequencer.id)
  const hasRestarted = registered?.currentGeneration.generation !== sequencer.generation
  const hasSequencer = (up: NodeSet) => !hasRestarted && up.has(sequencer.id)
  const ready: NodeSet = { has: (id) => nodes.get(id) === 'ready' }
  return {
    subsystem: 'logs',
    ids,
    nodes,
    // If it needs a new segment, any log server can be part of it.
    uses: quorumOf(ready).reached && hasSequencer(ready) ? new Set([...nodeset, sequencer.id]) : nodes,
    fails: (up) => {
      const own = quorumOf(up)
      // Without its sequencer, the end of a log can only be found with a quorum of its last segment. Source: `find_tail.rs`.
      if (!own.reached) return tooFew(own)
      if (hasSequencer(up)) return null
      const following = next?.quorumOf(up)
      return following?.reached === true ? null : tooFew(following ?? own)
    },
  }
}

/** Logs whose last segment is sealed. The next record needs a new segment. */
const extendable = (
  ids: readonly string[],
  servers: ReadonlyMap<number, Readiness>,
  next: NextSegment,
): Component => ({
  subsystem: 'logs',
  ids,
  nodes: servers,
  uses: servers,
  fails: (up) => {
    const state = next.quorumOf(up)
    return state.reached ? null : tooFew(state)
  },
})

/** Logs whose last segment this version cannot read. It is not known which nodes they need. */
const unreadable = (
  ids: readonly string[],
  servers: ReadonlyMap<number, Readiness>,
): readonly Component[] => {
  if (ids.length === 0) return []
  const nodes = new Map([...servers.keys()].map((id): [number, Readiness] => [id, 'unknown']))
  return [
    {
      subsystem: 'logs',
      ids,
      nodes,
      uses: nodes,
      fails: (up) =>
        [...nodes.keys()].some((id) => up.has(id)) ? null : tooFew({ has: 0, needs: 1, scope: 'node' }),
    },
  ]
}

const tooFew = ({ has, needs, scope }: Omit<QuorumState, 'reached'>): Failure => ({
  kind: 'too-few-log-servers',
  detail: `${has} ${scope === 'node' ? '' : `${scope}${agree(has, '', 's')} `}left, ${needs} needed`,
})

/** Logs that are not replicated. The metadata does not say on which node they are, so they need all of them. */
const onOneNode = (ids: readonly string[], parts: ClusterParts): readonly Component[] => {
  if (ids.length === 0) return []
  const workers = nodesInRole(parts, 'worker', ({ workerStatus }) => roleReadiness(workerStatus))
  return [
    {
      subsystem: 'logs',
      ids,
      nodes: workers,
      uses: workers,
      fails: (up) =>
        [...workers.keys()].every((id) => up.has(id)) ? null : { kind: 'log-on-one-node', detail: '' },
    },
  ]
}
