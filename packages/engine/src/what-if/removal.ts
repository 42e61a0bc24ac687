import {
  type Action,
  assuming,
  canStoreLogs,
  type ClusterParts,
  type Component,
  componentsOf,
  counted,
  facts,
  type Lifecycle,
  list,
  majority,
  nodeKey,
} from '@restate-preflight/core'
import { canPlaceReplicas, spareLogServer } from '@restate-preflight/core/host'
import {
  formatReplication,
  freezeReason,
  isMetadataMember,
  type Log,
  type Loglet,
  type NodeSettings,
  type RegisteredNode,
} from '@restate-preflight/core/model'
import type { Blocker } from './can-i-report.ts'
import { type Judged, type Question, sameQuestion, silent } from './question.ts'
import { judgeStop } from './stopping.ts'

/** The facts that only a removal depends on. */
export const removalFacts = [facts.settings] as const

/** Nodes can be removed once nothing is left on them. */
export const judgeRemoval = (
  parts: ClusterParts,
  settings: ReadonlyMap<string, NodeSettings>,
  lifecycle: Pick<Lifecycle, 'nodes'>,
  question: Question,
): Judged => {
  const { nodes } = question
  if (parts.configuration.nodes.every(({ id }) => nodes.has(id)))
    return { ...silent, answer: 'no', because: 'no other node is left' }
  const lacking = copiesWithout(parts, nodes)
  if (lacking !== null)
    return {
      ...silent,
      answer: 'no',
      because: `the other nodes are too few for the replication of ${lacking}`,
      nextSteps: [{ text: 'Add another node first.' }],
    }
  // The next steps move partitions and logs. For that, the other metadata servers and log servers need a quorum, even if this node is already
  // down.
  const services = componentsOf(withNewSegments(parts, nodes)).filter(
    ({ subsystem }) => subsystem !== 'partitions',
  )
  const left = services.map((service) =>
    service.subsystem === 'metadata' ? smallerStore(service, nodes) : service,
  )
  const rest = judgeStop(parts, lifecycle, question, assuming(left, nodes, 'ready'))
  if (rest.answer !== 'yes') return rest
  const { blockers, unread, hasRecords, nextSteps } = remainsOn(parts, nodes)
  const unable = hasRecords ? workersWithoutSnapshots(parts, settings, nodes) : []
  if (unable.length > 0)
    return {
      ...silent,
      answer: 'no',
      because: `the removal requires snapshots, but ${list(unable.map(parts.nameOf))} ${unable.length === 1 ? 'has' : 'have'} no snapshot destination`,
      nextSteps: [
        {
          text: 'Set `destination` and `snapshot-interval` in the section `[worker.snapshots]` of the configuration, and restart the workers one at a time. Then ask again:',
          command: sameQuestion(parts.configuration, question),
        },
      ],
    }
  const ids = [...nodes].map(nodeKey)
  const staying = parts.configuration.nodes.length - nodes.size
  const notes =
    staying < 3
      ? [
          `Afterwards, ${counted(staying, 'node')} ${staying === 1 ? 'is' : 'are'} left, and none of them can stop.`,
        ]
      : []
  const { configuration } = parts
  const others = configuration.nodes.filter(({ id }) => !nodes.has(id))
  const storesLogs = configuration.nodes.some(
    ({ id, storageState }) => nodes.has(id) && storageState === 'read-write',
  )
  const needsAll =
    storesLogs && spareLogServer({ ...parts, configuration: { ...configuration, nodes: others } }) !== null
  const [first] = blockers
  const again = `restate-preflight can-i remove ${ids.join(' ')} --wait 1m`
  if (first === undefined && unread > 0)
    return {
      ...silent,
      answer: 'unknown',
      because: `it could not be read which nodes have replicas of ${counted(unread, 'partition')}`,
      nextSteps: [{ text: 'Find out why:', command: 'restate-preflight status' }],
    }
  return first === undefined
    ? {
        ...silent,
        answer: 'yes',
        because: `nothing is left on ${list(ids.map(parts.nameOf))}`,
        notes,
        nextSteps: [
          {
            text: 'Stop the server, and then remove the node:',
            command: `restatectl nodes remove --nodes ${ids.join(',')}`,
          },
        ],
      }
    : {
        ...silent,
        answer: 'no',
        because: first.reason,
        blockers,
        notes: [
          ...notes,
          ...(needsAll
            ? ['Afterwards, logs need all remaining log servers, and none of them can stop.']
            : []),
        ],
        nextSteps: [
          ...nextSteps,
          { text: 'Then ask again. If something is left, this shows the next step:', command: again },
        ],
      }
}

/**
 * The metadata store without the members that leave. restatectl removes them one by one, and each removal needs a majority of the members that are
 * left. So the others must be a majority even if those that run are removed before those that are down.
 */
const smallerStore = (store: Component, leaving: ReadonlySet<number>): Component => {
  const staying = [...store.nodes.keys()].filter((id) => !leaving.has(id))
  const running = [...leaving].filter((id) => store.nodes.get(id) === 'ready').length
  const needed = majority(store.nodes.size - running)
  return {
    ...store,
    fails: (nodes) => {
      const up = staying.filter((id) => nodes.has(id)).length
      return up >= needed
        ? null
        : {
            kind: 'no-quorum',
            detail: `${counted(up, 'server')} left running, ${needed} needed during the removal`,
          }
    },
  }
}

/**
 * The cluster while its logs need new segments without the nodes that leave. Restate also selects log servers that are down for them, and cannot
 * write until enough are back. Without logs if the nodes do not store any.
 */
const withNewSegments = (parts: ClusterParts, leaving: ReadonlySet<number>): ClusterParts => {
  const { configuration, logs } = parts
  const storesLogs =
    configuration.nodes.some(({ id, storageState }) => leaving.has(id) && storageState === 'read-write') ||
    logs.logs.some(({ chain }) => nodesetOf(chain.at(-1)?.loglet).some((id) => leaving.has(id)))
  return {
    ...parts,
    configuration: {
      ...configuration,
      nodes: configuration.nodes.map((node) =>
        leaving.has(node.id) ? { ...node, storageState: 'read-only' } : node,
      ),
    },
    logs: { ...logs, logs: storesLogs ? logs.logs.map(sealed) : [] },
  }
}

const sealed = (log: Log): Log => {
  const tail = log.chain.at(-1)
  if (tail === undefined || tail.loglet.kind === 'sealed') return log
  return {
    ...log,
    chain: [...log.chain, { ...tail, loglet: { kind: 'sealed', permanent: false, params: null } }],
  }
}

/**
 * The copies for which there would be too few nodes; null if the others are enough. Without enough log servers, logs stop as soon as their
 * leader moves, which the first step of a removal causes.
 */
const copiesWithout = (
  { configuration, table, logs: { defaultProvider } }: ClusterParts,
  leaving: ReadonlySet<number>,
): string | null => {
  const own = configuration.nodes.filter(({ id }) => leaving.has(id))
  const others = { ...configuration, nodes: configuration.nodes.filter(({ id }) => !leaving.has(id)) }
  if (
    defaultProvider.kind === 'replicated' &&
    own.some(({ storageState }) => storageState === 'read-write') &&
    !canStoreLogs(others, defaultProvider.replication)
  )
    return `logs (${formatReplication(defaultProvider.replication)})`
  if (
    table.replication !== null &&
    own.some(isActiveWorker) &&
    !canPlaceReplicas(others, table.replication, { has: () => true })
  )
    return `partitions (${formatReplication(table.replication)})`
  return null
}

/**
 * The workers that stay and cannot take snapshots. Without snapshots, Restate keeps the old records on the nodes that leave. Old versions do
 * not report their settings.
 */
const workersWithoutSnapshots = (
  { configuration }: ClusterParts,
  settings: ReadonlyMap<string, NodeSettings>,
  leaving: ReadonlySet<number>,
): readonly string[] =>
  configuration.nodes
    .filter(({ id, roles }) => !leaving.has(id) && roles.includes('worker'))
    .map(({ id }) => nodeKey(id))
    .filter((key) => settings.get(key)?.['worker.snapshots.destination'] === null)

/** What nodes still have, and the commands that move it to other nodes, in order. */
interface Remains {
  readonly blockers: readonly Blocker[]
  /** Number of partitions whose nodes could not be read. */
  readonly unread: number
  /** Whether records have to be deleted, which requires snapshots. */
  readonly hasRecords: boolean
  readonly nextSteps: readonly Action[]
}

const maxExamples = 10

/** A worker that lost its role keeps its state, but gets no partitions. */
const isActiveWorker = ({ roles, workerState }: RegisteredNode): boolean =>
  roles.includes('worker') && workerState === 'active'

const idsOf = (nodes: readonly RegisteredNode[]): string => nodes.map(({ id }) => nodeKey(id)).join(',')

/**
 * What prevents the removal of nodes. `restatectl nodes remove` checks the logs and the metadata store, but removes a node that leads
 * partitions.
 */
const remainsOn = (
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
  const has = own.length === 1 ? 'has' : 'have'
  const active = own.filter(isActiveWorker)
  const writable = own.filter(({ storageState }) => storageState === 'read-write')
  const frozen = partitions.filter((id) => freezeReason(epochs.get(id)?.placementPolicy ?? null) !== null)
  const hasRecords = written.length + older.length + onOneNode.length > 0
  return {
    hasRecords,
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
      ...found('metadata', voting, `still ${voting.length === 1 ? 'votes' : 'vote'} in the metadata store`),
    ].map((blocker) => ({
      ...blocker,
      reason: `${list(own.map(({ id }) => nameOf(id)))} ${blocker.reason}`,
    })),
    unread: table.partitions.filter(({ id }) => !epochs.has(String(id))).length,
    nextSteps: neededSteps([
      [
        active.length > 0,
        'Move the partitions to other nodes:',
        `restatectl nodes set-worker-state --nodes ${idsOf(active)} --worker-state draining`,
      ],
      [
        writable.length > 0,
        'Write new records to other nodes:',
        // A node that lost the role keeps its state.
        `restatectl nodes set-storage-state --nodes ${idsOf(writable)} --storage-state read-only${writable.every(({ roles }) => roles.includes('log-server')) ? '' : ' --force'}`,
      ],
      // Restate does not do this on its own if the new segment would have fewer log servers.
      [
        written.length > 0,
        'Create new log segments, because some logs otherwise keep their log servers:',
        `restatectl logs reconfigure --log-id ${rangeOf(written)}`,
      ],
      [
        voting.length > 0,
        'Remove it from the metadata store:',
        `restatectl metadata-server remove-node ${voting.join(',')}`,
      ],
      [
        onOneNode.length > 0,
        'See how to replicate the logs:',
        'restate-preflight explain provisioning/log-provider-replicated',
      ],
      [
        frozen.length > 0,
        'Unfreeze the placement of these partitions, because Restate does not move them otherwise:',
        `restatectl partitions placement unfreeze ${frozen.join(' ')}`,
      ],
      [
        partitions.length > 0,
        'Wait until the partitions have moved:',
        'restate-preflight wait --for consistency/replicas-settled',
      ],
      [
        hasRecords,
        'Create snapshots of all partitions, and delete the older records. This requires a snapshot repository (`worker.snapshots.destination`):',
        'restatectl snapshots create --trim-log',
      ],
    ]),
  }
}

const neededSteps = (
  steps: readonly (readonly [isNeeded: boolean, text: string, command: string])[],
): readonly Action[] => steps.flatMap(([isNeeded, text, command]) => (isNeeded ? [{ text, command }] : []))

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

const nodesetOf = (loglet: Loglet | undefined): readonly number[] =>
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
