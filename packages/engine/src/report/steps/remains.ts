import {
  type ActionDraft,
  agree,
  type ClusterParts,
  type Command,
  counted,
  list,
  nodeKey,
  preflight,
  restatectl,
} from '@restate-preflight/core'
import { isActiveWorker } from '@restate-preflight/core/host'
import {
  freezeReason,
  isMetadataMember,
  type Loglet,
  type RegisteredNode,
} from '@restate-preflight/core/model'
import type { Blocker } from './answer.ts'

/** What nodes still have, and the commands that move it to other nodes, in order. */
interface Remains {
  readonly blockers: readonly Blocker[]
  /** Number of partitions whose nodes could not be read. */
  readonly unread: number
  /** Whether records have to be deleted, which requires snapshots. */
  readonly hasRecords: boolean
  /** The first of the steps, after which no quorum counts on the nodes. They need no snapshots. */
  readonly handOver: readonly ActionDraft[]
  readonly nextSteps: readonly ActionDraft[]
}

const maxExamples = 10

const idsOf = (nodes: readonly RegisteredNode[]): string => nodes.map(({ id }) => nodeKey(id)).join(',')

/**
 * What prevents the removal of nodes. `restatectl nodes remove` checks the logs and the metadata store, but removes a node that leads
 * partitions.
 */
export const remainsOn = (
  { configuration, table, epochs, logs, servers, nameOf }: ClusterParts,
  leaving: ReadonlySet<number>,
): Remains => {
  const isUsed = (nodes: readonly number[]) => nodes.some((id) => leaving.has(id))
  const own = configuration.nodes.filter(({ id }) => leaving.has(id))
  const partitions = [...epochs].flatMap(([id, epoch]) =>
    epoch !== null && isUsed([...epoch.current.replicaSet, ...(epoch.next?.replicaSet ?? [])]) ? [id] : [],
  )
  const segments = logs.logs.map(({ id, chain }) => ({
    id: String(id),
    tail: isUsed(nodesetOf(chain.at(-1)?.loglet)),
    older: chain.slice(0, -1).some(({ loglet }) => isUsed(nodesetOf(loglet))),
  }))
  const written = segments.filter(({ tail }) => tail).map(({ id }) => id)
  const older = segments.filter(({ id, older: isOld }) => isOld && !written.includes(id)).map(({ id }) => id)
  const onOneNode = logs.logs.filter(({ chain }) => chain.some(({ loglet }) => isOnOneNode(loglet)))
  // Like restatectl, which uses the nodes configuration, and also if any server still counts on the node.
  const members = new Set(
    [...servers.values()].flatMap((view) => Object.keys(view.configuration?.members ?? {}).map(Number)),
  )
  const voting = own
    .filter((node) => members.has(node.id) || isMetadataMember(node))
    .map(({ id }) => nodeKey(id))
  const has = agree(own.length, 'has', 'have')
  const active = own.filter(isActiveWorker)
  const writable = own.filter(({ storageState }) => storageState === 'read-write')
  const needsForce = writable.some(({ roles }) => !roles.includes('log-server'))
  const frozen = partitions.filter((id) => freezeReason(epochs.get(id)?.placementPolicy ?? null) !== null)
  const hasRecords = written.length + older.length + onOneNode.length > 0
  const handOver = neededSteps([
    [
      active.length > 0,
      'Move the partitions to other nodes:',
      restatectl('nodes', 'set-worker-state', '--nodes', idsOf(active), '--worker-state', 'draining'),
    ],
    [
      writable.length > 0,
      'Write new records to other nodes:',
      // A node that lost the role keeps its state.
      restatectl(
        'nodes',
        'set-storage-state',
        '--nodes',
        idsOf(writable),
        '--storage-state',
        'read-only',
        ...(needsForce ? ['--force'] : []),
      ),
      { dangerous: needsForce },
    ],
    // Restate does not do this on its own if the new segment would have fewer log servers.
    [
      written.length > 0,
      'Create new log segments, because some logs otherwise keep their log servers:',
      restatectl('logs', 'reconfigure', '--log-id', rangeOf(written)),
    ],
    [
      voting.length > 0,
      'Remove it from the metadata store:',
      restatectl('metadata-server', 'remove-node', voting.join(',')),
    ],
  ])
  return {
    hasRecords,
    handOver,
    blockers: [
      ...found(
        'partitions',
        partitions,
        `still ${has} replicas of ${counted(partitions.length, 'partition')}`,
      ),
      ...found('logs', written, `still ${has} new records of ${counted(written.length, 'log')}`),
      ...found('logs', older, `still ${has} older records of ${counted(older.length, 'log')}`),
      ...found(
        'logs',
        onOneNode.map(({ id }) => String(id)),
        `could have the only copy of ${counted(onOneNode.length, 'log')}`,
      ),
      ...(active.length > 0 && partitions.length === 0 ? [canGet('partitions')] : []),
      ...(writable.length > 0 && written.length + older.length === 0 ? [canGet('logs')] : []),
      ...found('metadata', voting, `still ${agree(voting.length, 'votes', 'vote')} in the metadata store`),
    ].map((blocker) => ({
      ...blocker,
      reason: `${list(own.map(({ id }) => nameOf(id)))} ${blocker.reason}`,
    })),
    unread: table.partitions.filter(({ id }) => !epochs.has(String(id))).length,
    nextSteps: [
      ...handOver,
      ...neededSteps([
        [
          onOneNode.length > 0,
          'See how to replicate the logs:',
          preflight('explain', 'provisioning/log-provider-replicated'),
        ],
        [
          frozen.length > 0,
          'Unfreeze the placement of these partitions, because Restate does not move them otherwise:',
          restatectl('partitions', 'placement', 'unfreeze', ...frozen),
        ],
        [
          partitions.length > 0,
          'Wait until the partitions have moved:',
          preflight('wait', '--for', 'consistency/replicas-settled'),
        ],
        [
          hasRecords,
          'Create snapshots of all partitions, and delete the older records. This requires a snapshot repository (`worker.snapshots.destination`):',
          restatectl('snapshots', 'create', '--trim-log'),
          { dangerous: true },
        ],
      ]),
    ],
  }
}

const neededSteps = (
  steps: readonly (readonly [
    isNeeded: boolean,
    text: string,
    command: Command,
    marks?: { dangerous: boolean },
  ])[],
): readonly ActionDraft[] =>
  steps.flatMap(([isNeeded, text, command, marks]) => (isNeeded ? [{ text, command, ...marks }] : []))

/** `0-3`. restatectl accepts an ID or a range, not a list. */
const rangeOf = (ids: readonly string[]): string => {
  const sorted = ids.map(Number).toSorted((a, b) => a - b)
  return [...new Set([sorted.at(0), sorted.at(-1)])].join('-')
}

/** Restate can give work to an idle node at any time, also between the answer and the removal. */
const canGet = (subsystem: 'partitions' | 'logs'): Blocker => ({
  subsystem,
  reason: `can still get ${subsystem}`,
  count: 0,
  examples: [],
})

export const nodesetOf = (loglet: Loglet | undefined): readonly number[] =>
  loglet?.kind === 'replicated' ? loglet.nodeset : []

/** Whether a segment is on a single node, or could be. The metadata does not say on which. */
const isOnOneNode = ({ kind }: Loglet): boolean => kind !== 'replicated' && kind !== 'sealed'

const found = (
  subsystem: Blocker['subsystem'],
  ids: readonly string[],
  reason: string,
): readonly Blocker[] =>
  ids.length === 0
    ? []
    : [
        {
          subsystem,
          reason,
          count: ids.length,
          examples: subsystem === 'metadata' ? [] : ids.slice(0, maxExamples),
        },
      ]
