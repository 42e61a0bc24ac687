import { closedLogs } from '../what-if/closed-logs.ts'
import { facts } from '../facts/facts.ts'
import type { Lifecycle } from '../model/state.ts'
import { isSilent } from '../cluster/states-in.ts'
import { listNodes, nodeNames } from '../snapshot/node-names.ts'
import { nodeKey, type Snapshot, valueOf } from '../snapshot/snapshot.ts'
import { type StoppedPartition, stoppedPartitions, stuckPartitions } from '../cluster/stopped-partitions.ts'
import { counted } from '../words/words.ts'
import type { PartitionsOutage } from '../model/outage.ts'

/** Partitions without a leader that works, or without a log that accepts writes. There is one outage for each reason and leader. */
export const stalledPartitions = (
  snapshot: Snapshot,
  nodes: Lifecycle['nodes'],
): readonly PartitionsOutage[] => {
  const stopped = [...stoppedPartitions(snapshot, { nodes }), ...stuckPartitions(snapshot)]
  const groups = [...Map.groupBy(stopped, ({ because, node }) => `${because} ${node}`).values()]
  return [
    ...groups.filter(([first]) => first?.node === null),
    ...groups.filter(([first]) => first?.node !== null),
  ]
    .flatMap((group) => withoutLeader(group, snapshot))
    .concat(withoutLog(snapshot, nodes))
}

/** Partitions that answer probes, but cannot append, because their sequencer does not reach enough log servers. */
export const unreachedLogs = (snapshot: Snapshot): readonly PartitionsOutage[] => {
  const nameOf = nodeNames(snapshot.nodes)
  return (valueOf(snapshot, facts.brokenLogLinks) ?? [])
    .filter(({ stalledLogs }) => stalledLogs.length > 0)
    .map(({ sequencer, servers, stalledLogs }) => ({
      kind: 'partitions',
      because: 'log-unreached',
      problem: `appends from ${nameOf(sequencer)} do not reach ${listNodes(servers, nameOf)}`,
      nodes: [sequencer, ...servers],
      partitions: partitionsWith(stalledLogs, snapshot),
    }))
}

const withoutLeader = (group: readonly StoppedPartition[], snapshot: Snapshot): readonly PartitionsOutage[] =>
  group.slice(0, 1).map(({ because, node }) => {
    const share = `${group.length} of ${valueOf(snapshot, facts.partitionTable)?.partitions.length} partitions`
    const [are, them] = group.length === 1 ? ['is', 'it'] : ['are', 'them']
    const leader = nodeNames(snapshot.nodes)(node ?? '')
    const problem = {
      'no-leader': `${share} have no leader`,
      'leader-silent': `${share} ${are} stalled because ${leader} leads ${them}`,
      'no-progress': `a leader on ${leader} applies no records`,
    }[because]
    return {
      kind: 'partitions',
      because,
      problem,
      nodes: node === null ? [] : [node],
      partitions: group.map(({ partition }) => partition),
    }
  })

const withoutLog = (snapshot: Snapshot, nodes: Lifecycle['nodes']): readonly PartitionsOutage[] => {
  const closed = closedLogs(snapshot, { nodes })
  if (closed.length === 0) return []
  const total = valueOf(snapshot, facts.logs)?.logs.length ?? closed.length
  const servers = (valueOf(snapshot, facts.nodesConfiguration)?.nodes ?? [])
    .filter(({ roles }) => roles.includes('log-server'))
    .map(({ id }) => nodeKey(id))
  return [
    {
      kind: 'partitions',
      because: 'log-closed',
      problem: `${closed.length} of ${counted(total, 'log')} cannot be written to`,
      nodes: servers.filter((key) => isSilent(nodes.get(key)?.state)),
      partitions: partitionsWith(closed, snapshot),
    },
  ]
}

const partitionsWith = (logs: readonly number[], snapshot: Snapshot): readonly number[] => {
  const ids = new Set(logs)
  const partitions = valueOf(snapshot, facts.partitionTable)?.partitions ?? []
  return partitions.filter(({ logId }) => ids.has(logId)).map(({ id }) => id)
}
