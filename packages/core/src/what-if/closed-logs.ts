import { logServerReadiness } from './role-readiness.ts'
import { facts } from '../facts/facts.ts'
import type { Lifecycle } from '../model/state.ts'
import type { Log } from '../model/index.ts'
import { writeQuorum } from '../cluster/quorum.ts'
import { factOf, nodeKey, valueOf, type Snapshot } from '../snapshot/snapshot.ts'
import { segmentAfter } from './next-segment.ts'

/** IDs of logs that cannot be written to, whatever the state of nodes that were not asked. */
export const closedLogs = (snapshot: Snapshot, { nodes }: Pick<Lifecycle, 'nodes'>): readonly number[] => {
  const logs = valueOf(snapshot, facts.logs)
  const nodesConfiguration = valueOf(snapshot, facts.nodesConfiguration)
  if (logs === undefined || nodesConfiguration === undefined) return []
  const ready = new Set(
    nodesConfiguration.nodes.map(({ id }) => id).filter((id) => mayTakeRecords(snapshot, nodes, nodeKey(id))),
  )
  const isClosed = (log: Log): boolean => {
    const tail = log.chain.at(-1)?.loglet
    if (tail?.kind === 'replicated') return !writeQuorum({ ...tail, nodesConfiguration, ready }).reached
    if (tail?.kind !== 'sealed') return false
    return tail.permanent || segmentAfter(log, logs, nodesConfiguration)?.quorumOf(ready).reached === false
  }
  return logs.logs.filter(isClosed).map(({ id }) => id)
}

/** A log server whose readiness is unknown may accept records, for example one that was not asked. */
const mayTakeRecords = (snapshot: Snapshot, nodes: Lifecycle['nodes'], node: string): boolean => {
  const readiness = logServerReadiness(factOf(snapshot, facts.ident, node), nodes.get(node)?.state)
  return readiness === 'ready' || readiness === 'unknown'
}
