import {
  type ActionDraft,
  agree,
  type ClusterParts,
  nodeKey,
  preflight,
  restatectl,
  writeQuorum,
} from '@restate-preflight/core'
import {
  destinationOf,
  findDownNodes,
  findHoldings,
  listRanges,
  keepSafeSteps,
  listNodes,
  reconfigureLogs,
} from '@restate-preflight/core/host'
import { freezeReason, type RegisteredNode, type Segment } from '@restate-preflight/core/model'
import { hasRecords } from './remains.ts'
import type { KnownSituation } from '../question/situation.ts'

/** The steps that move everything to other nodes, in order. */
export const listStepsToEmpty = (situation: KnownSituation): readonly ActionDraft[] => {
  const { parts, snapshot, question } = situation
  const { partitions, onOneNode } = findHoldings(parts, question.nodes)
  const frozen = partitions.filter(
    (id) => freezeReason(parts.epochs.get(id)?.placementPolicy ?? null) !== null,
  )
  const trims = hasRecords(parts, question.nodes)
  const steps = [...listStepsToHandOver(situation)]
  // A partition snapshot needs a leader, and a node that is down can block its log. Restate moves the replicas of such a node without being asked.
  if (trims && (partitions.length > 0 || mayHidePartitionSnapshots(parts)))
    steps.splice(situation.areDown ? steps.length : 0, 0, takePartitionSnapshots)
  if (onOneNode.length > 0)
    steps.push({
      text: 'See how to replicate the logs:',
      command: preflight('explain', 'provisioning/log-provider-replicated'),
    })
  if (frozen.length > 0)
    steps.push({
      text: 'Unfreeze the placement of these partitions, because Restate does not move them otherwise:',
      command: restatectl('partitions', 'placement', 'unfreeze', ...frozen),
    })
  if (partitions.length > 0)
    steps.push({
      text: 'Wait until the partitions have moved:',
      command: preflight('wait', '--for', 'consistency/replicas-settled'),
    })
  if (trims) steps.push(...listStepsToTrim(situation))
  const same = ['can-i', 'remove', ...[...question.nodes].map(nodeKey)]
  // If something else has to be solved first, the answer says that instead.
  const mayBegin = keepSafeSteps(steps, snapshot, { leaving: question.nodes }).includes(
    takePartitionSnapshots,
  )
  if (mayBegin && mayHidePartitionSnapshots(parts))
    return [
      ...steps.slice(0, steps.indexOf(takePartitionSnapshots) + 1),
      { text: 'Then ask again for the remaining steps:', command: preflight(...same) },
    ]
  const text = 'Then ask again. If something is left, this shows the next step:'
  return [...steps, { text, command: preflight(...same, '--wait', '1m') }]
}

/** After a restore, the latest partition snapshot can have a state that the restore has undone. */
const takePartitionSnapshots: ActionDraft = {
  text: 'Take snapshots, so that new replicas start from the current state:',
  command: restatectl('snapshots', 'create'),
}

/**
 * Restate only confirms a trim with a write quorum of each segment, although the log servers that run delete their records anyway. After any
 * confirmed trim, it drops the segments that are empty (`crates/bifrost/src/watchdog.rs`).
 */
const listStepsToTrim = ({ parts, snapshot }: KnownSituation): readonly ActionDraft[] => {
  const down = findDownNodes(snapshot)
  const blocked = parts.logs.logs.filter(({ chain }) =>
    chain.some((one) => lacksWriteQuorum(one, parts, down)),
  )
  const trim = (hint: string): ActionDraft => ({
    text: `Create snapshots of all partitions, and delete the older records. ${hint}`,
    command: restatectl('snapshots', 'create', '--trim-log'),
    dangerous: true,
  })
  if (blocked.length === 0)
    return [trim('This requires a snapshot repository (`worker.snapshots.destination`):')]
  return [
    trim('Ignore errors about "trim loglet operation", because too few log servers are left to confirm it:'),
    {
      text: 'Let Restate drop the segments that are now empty. This deletes no further record:',
      command: restatectl(
        'logs',
        'trim',
        ...listRanges(blocked.map(({ id }) => String(id))),
        '--trim-point',
        '0',
      ),
      dangerous: true,
    },
  ]
}

/** The steps after which no quorum counts on the nodes. They need no partition snapshots. */
export const listStepsToHandOver = (situation: KnownSituation): readonly ActionDraft[] => {
  const { parts, snapshot, question } = situation
  const { active, writable, written, voting } = findHoldings(parts, question.nodes)
  const steps: ActionDraft[] = []
  if (active.length > 0)
    steps.push({
      text: 'Move the partitions to other nodes:',
      command: restatectl(
        'nodes',
        'set-worker-state',
        '--nodes',
        joinIds(active),
        '--worker-state',
        'draining',
      ),
    })
  if (writable.length > 0) {
    const args = ['--nodes', joinIds(writable), '--storage-state', 'read-only']
    // A node that lost the role keeps its state.
    const dangerous = writable.some(({ roles }) => !roles.includes('log-server'))
    if (dangerous) args.push('--force')
    steps.push({
      text: 'Write new records to other nodes:',
      command: restatectl('nodes', 'set-storage-state', ...args),
      dangerous,
    })
  }
  // Restate does not do this on its own if the new segment would have fewer log servers.
  if (written.length > 0)
    steps.push({
      text: `Create new log segments, because some logs otherwise keep their log servers${warnOfUnknownTail(situation)}:`,
      command: reconfigureLogs(parts, written),
    })
  if (voting.length > 0)
    steps.push({
      text: `End the vote of ${listNodes(
        voting.map(({ id }) => id),
        parts.nameOf,
      )} in the metadata store:`,
      command: restatectl('metadata-server', 'remove-node', joinIds(voting)),
    })
  const [first] = steps
  if (first === undefined) return []
  const all = new Set(parts.configuration.nodes.map(({ id }) => id))
  const needed = listNodes(all.difference(question.nodes).difference(findDownNodes(snapshot)), parts.nameOf)
  return steps.with(0, {
    ...first,
    text: `${needed} must be running during all of the next steps. ${first.text}`,
  })
}

/** To seal a segment, Restate copies its last records to a write quorum. Without one, that fails if any record was under way. */
const warnOfUnknownTail = ({ parts, snapshot }: KnownSituation): string => {
  const down = findDownNodes(snapshot)
  const lasts = parts.logs.logs.flatMap(({ chain }) => chain.at(-1) ?? [])
  if (down.size === 0 || !lasts.some((segment) => lacksWriteQuorum(segment, parts, down))) return ''
  const names = listNodes(down, parts.nameOf)
  return `. If this fails with "cannot find the tail of the loglet", the last records of that log cannot get all their copies without ${names}. Repeating the command does not help: bring ${agree(down.size, 'that node', 'those nodes')} back with ${agree(down.size, 'its', 'their')} data, and ask again`
}

const lacksWriteQuorum = ({ loglet }: Segment, parts: ClusterParts, down: ReadonlySet<number>): boolean => {
  const view = { nodesConfiguration: parts.configuration, ready: { has: (id: number) => !down.has(id) } }
  return loglet.kind === 'replicated' && !writeQuorum({ ...loglet, ...view }).reached
}

/** Without a schedule, a leader only looks into the repository when it takes a partition snapshot. Until then, one that is ahead of its log is hidden. */
const mayHidePartitionSnapshots = (parts: ClusterParts): boolean => {
  if (parts.configuration.nodes.every(({ id }) => destinationOf(parts, id) == null)) return false
  const nodes = [...parts.views.values()].flatMap((view) => view.nodes)
  const replicas = nodes.flatMap((node) => (node.state === 'alive' ? node.partitions : []))
  return replicas.some(({ effectiveMode, archivedLsn }) => effectiveMode === 'leader' && archivedLsn === null)
}

const joinIds = (nodes: readonly RegisteredNode[]): string => nodes.map(({ id }) => nodeKey(id)).join(',')
