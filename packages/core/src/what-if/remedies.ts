import { preflight, restatectl } from '../steps/command.ts'
import { type Action, toAction } from '../steps/action.ts'
import { logWithId } from '../facts/derived.ts'
import type { RegisteredNode, ReplicationProperty } from '../model/index.ts'
import { canStoreLogs, isActiveWorkerNode } from '../cluster/quorum.ts'
import { nodeKey } from '../snapshot/snapshot.ts'
import { agree, list } from '../words/words.ts'
import { admitLogServers, admitWorkerNodes, isLeaving } from './kept-out.ts'
import { segmentAfter } from './next-segment.ts'
import type { ClusterParts } from './parts-of.ts'
import { reconfigureLogs } from './reconfigure-logs.ts'
import { areCopied, destinationOf } from './partition-snapshots.ts'
import type { Loss } from './without.ts'

/** What to change so that a single node no longer causes this loss. */
export const remediesFor = (
  parts: ClusterParts,
  { kind, ids }: Pick<Loss, 'kind' | 'ids'>,
): readonly Action[] => {
  switch (kind) {
    case 'no-quorum':
      return addMembers(parts)
    case 'too-few-log-servers':
      return widenSegments(parts, ids) ?? moreCopies(parts, [])
    case 'no-replica':
      return [...sharePartitionSnapshots(parts), ...moreCopies(parts, admitWorkerNodes(parts, ids))]
    case 'log-on-one-node':
      return [replicateLogs]
    case 'election-frozen':
      return [unfreezeElections(...ids)]
    case 'no-admin':
      return [{ text: 'Run a second node with the role `admin`.' }]
    case 'no-ingress':
      return [{ text: 'Run a second node with the role `http-ingress`.' }]
  }
}

/** `partitions` are IDs, or a placeholder of a message. */
export const unfreezeElections = (...partitions: readonly string[]): Action =>
  toAction({
    text: 'Unfreeze the leader election:',
    command: restatectl('partitions', 'leadership', 'unfreeze', ...partitions),
  })

const replicateLogs: Action = toAction({
  text: 'Replicate the logs first. For the steps, see:',
  command: preflight('explain', 'provisioning/log-provider-replicated'),
})

/** Names the nodes that can join the metadata store, if there are enough. */
const addMembers = ({ configuration }: ClusterParts): readonly Action[] => {
  const servers = configuration.nodes.filter(({ roles }) => roles.includes('metadata-server'))
  const isMember = ({ metadataServerState }: RegisteredNode) => metadataServerState === 'member'
  const others = servers.filter((node) => !isMember(node) && !isLeaving(node))
  const missing = Math.max(1, 3 - servers.filter(isMember).length)
  if (others.length < missing)
    return [
      {
        text: 'Run at least three nodes with the role `metadata-server`. Then run this command again to get the next step.',
      },
    ]
  const added = others.slice(0, missing).map(({ id }) => nodeKey(id))
  return [
    toAction({
      text: 'Make three metadata servers members of the metadata store:',
      command: restatectl('metadata-server', 'add-node', ...added),
    }),
  ]
}

/** A worker node gets a copy of a partition with a trimmed log only from the repository that has its partition snapshot. */
const sharePartitionSnapshots = (parts: ClusterParts): readonly Action[] => {
  const destinations = parts.configuration.nodes
    .filter(isActiveWorkerNode)
    .map(({ id }) => destinationOf(parts, id))
    .filter((destination) => destination !== undefined)
  return new Set(destinations).size < 2 || areCopied(parts)
    ? []
    : [
        {
          text: 'Give all workers the `destination` that has the snapshots, in the section `[worker.snapshots]` of the configuration, and restart those that had another one or none.',
        },
      ]
}

/**
 * A log can keep a segment with too few log servers, or with an earlier replication, although Restate usually replaces it within seconds.
 * Null unless each of these logs has such a segment, and its next one could do without any node.
 */
const widenSegments = (
  { logs, configuration }: ClusterParts,
  ids: readonly string[],
): readonly Action[] | null => {
  const canWiden = (id: string): boolean => {
    const log = logWithId(logs, id)
    const [loglet, next] = [log?.chain.at(-1)?.loglet, log && segmentAfter(log, logs, configuration)]
    if (loglet?.kind !== 'replicated' || next == null || !next.replaces(loglet)) return false
    return loglet.nodeset.every((node) => next.quorumOf({ has: (other) => other !== node }).reached)
  }
  const { defaultProvider: provider } = logs
  if (ids.length === 0 || provider.kind !== 'replicated' || copiesIn(provider.replication) < 2) return null
  if (!ids.every(canWiden)) return null
  return [
    toAction({
      text: `Give ${agree(ids.length, 'log', 'each of the logs')} ${list(ids)} a new segment, which has a spare log server. The command exits with 0 even if it fails, so check again afterwards:`,
      command: reconfigureLogs({ logs, configuration }, ids),
    }),
  ]
}

/** Two copies, or what is missing if they are configured already. */
const moreCopies = (parts: ClusterParts, forWorkers: readonly Action[]): readonly Action[] => {
  const step = addCopies(parts) ?? spareLogServer(parts)
  if (step !== null) return [step]
  const { configuration, table, logs, nameOf } = parts
  const staying = configuration.nodes.filter((node) => !isLeaving(node))
  const admissions = [...forWorkers, ...admitLogServers(staying, nameOf)]
  if (admissions.length > 0) return admissions
  const configured = [
    ...(logs.defaultProvider.kind === 'replicated' ? [logs.defaultProvider.replication] : []),
    ...(table.replication === null ? [] : [table.replication]),
  ]
  if (configured.some(({ zone, region }) => (zone ?? region ?? 1) > 1))
    return [
      {
        text: 'Run nodes in more zones or regions than the replication requires, so that the others have all copies.',
      },
    ]
  return [
    {
      text: 'Enough copies are configured. Run at least three nodes with the roles `log-server` and `worker`, so that another node can replace each one.',
    },
    { text: 'If there are enough nodes, Restate creates the missing copies within a few minutes.' },
  ]
}

/**
 * How to keep two copies of logs and partitions. What has more copies, or copies in several zones, is not changed. Null if there are two. This
 * requires three log servers, because new records need two copies even while one of them is down.
 */
const addCopies = ({
  configuration,
  logs: { defaultProvider },
  table: { replication },
}: Pick<ClusterParts, 'configuration' | 'logs' | 'table'>): Action | null => {
  if (defaultProvider.kind !== 'replicated') return replicateLogs
  const ofLogs = copiesIn(defaultProvider.replication) < 2
  // Null is the deprecated replication to all nodes.
  const ofPartitions = replication !== null && copiesIn(replication) < 2
  if (!ofLogs && !ofPartitions) return null
  const lacksWorkers = ofPartitions && configuration.nodes.filter(isActiveWorkerNode).length < 2
  if (lacksWorkers || !canStoreLogs(configuration, { node: 3 })) {
    return {
      text: 'Run at least three nodes with the roles `log-server` and `worker`. Then run this command again to get the next step.',
    }
  }
  const [what, flag] = ofLogs
    ? ofPartitions
      ? ['all logs and partitions', '--replication']
      : ['all logs', '--log-replication']
    : ['all partitions', '--partition-replication']
  return toAction({ text: `Keep two copies of ${what}:`, command: restatectl('config', 'set', flag, '2') })
}

/** What to do if new records need all log servers, so that none of them can stop; null if they do not. */
export const spareLogServer = ({
  configuration,
  logs: { defaultProvider },
}: Pick<ClusterParts, 'configuration' | 'logs'>): Action | null => {
  if (defaultProvider.kind !== 'replicated') return null
  const { node: copies = 1, zone = 1, region = 1 } = defaultProvider.replication
  const servers = configuration.nodes.filter(({ storageState }) => storageState === 'read-write').length
  // An operator can let it store logs again.
  const hasReserve = configuration.nodes.some(
    ({ roles, storageState, workerState }) =>
      roles.includes('log-server') && storageState === 'read-only' && workerState === 'active',
  )
  return hasReserve || copies < 3 || copies < servers || Math.max(zone, region) > 1
    ? null
    : toAction({
        text: `New records need all ${servers} log servers, so none of them can stop. Add another one, or keep fewer copies:`,
        command: restatectl('config', 'set', '--log-replication', String(copies - 1)),
      })
}

const copiesIn = ({ node = 1, zone = 1, region = 1 }: ReplicationProperty): number =>
  Math.max(node, zone, region)
