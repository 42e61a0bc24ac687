import {
  assuming,
  brokenConnections,
  type ClusterParts,
  type Component,
  componentsOf,
  counted,
  type Effect,
  hasExternalMetadataStore,
  isOutOfReach,
  leadersOf,
  type Lifecycle,
  list,
  type NameOf,
  nodeKey,
  type Subsystem,
  without,
} from '@restate-preflight/core'
import { brokenBeside, isHidden, runningNodes, toleranceOf, isSilent } from '@restate-preflight/core/host'
import type { RegisteredNode } from '@restate-preflight/core/model'
import { neededConnection } from './connections.ts'
import { blockerOf } from './loss-text.ts'
import { acceptPause, yesWithPause } from './pause.ts'
import { type Judged, type Question, sameQuestion, silent } from './question.ts'
import { irreversibleChange } from './upgrade.ts'
import { waysOut } from './ways-out.ts'

/** Whether the cluster works without the nodes. */
export const judgeStop = (
  parts: ClusterParts,
  lifecycle: Pick<Lifecycle, 'nodes'>,
  question: Question,
  components: readonly Component[] = componentsOf(parts),
): Judged => {
  const effect = without(components, question.nodes)
  const paused = yesWithPause(parts, effect, question)
  if (paused !== null) return paused
  const [only, ...more] = parts.configuration.nodes
  if (only !== undefined && more.length === 0 && question.nodes.has(only.id))
    return stopOfOnly(only, parts, effect, question)
  const needed = effect.answer === 'yes' ? neededConnection(parts, components, question) : null
  if (needed !== null) return stopWithoutConnection(parts, needed, question)
  const unseen = effect.answer === 'yes' ? neededUnseen(parts, components, question) : []
  if (unseen.length > 0) return stopUnseen(parts, unseen)
  const hidden = parts.configuration.nodes.filter(({ id }) => isHidden(parts, id)).map(({ id }) => id)
  if (effect.answer === 'unknown' && hidden.length > 0)
    return cannotReach(parts, hidden, 'and no admin node reports which nodes are alive')
  const blockers = effect.blockers.map((loss) =>
    blockerOf(loss, effect.answer === 'unknown' ? 'might' : 'would'),
  )
  const others = [...lifecycle.nodes].filter(([key]) => ![...question.nodes].map(nodeKey).includes(key))
  const countedAsDown = [...(question.alreadyDown ?? [])].map(nodeKey)
  const down = others.flatMap(([key, { state }]) =>
    isSilent(state) || countedAsDown.includes(key) ? [parts.nameOf(key)] : [],
  )
  const cutOff = others.flatMap(([key, { state }]) => (state === 'zombie' ? [parts.nameOf(key)] : []))
  return {
    answer: effect.answer,
    because: blockers[0]?.reason ?? whyYes(parts, question),
    blockers,
    alreadyBroken: brokenBeside(components, question.nodes).map((loss) => blockerOf(loss, 'now')),
    pause: null,
    waitFor: effect.answer === 'not-now' ? awaited(effect.dependsOn, parts.nameOf) : [],
    notes: [
      ...(effect.answer !== 'yes' && down.length > 0
        ? [`${list(down)} ${down.length === 1 ? 'is' : 'are'} already down.`]
        : []),
      ...(effect.answer === 'yes' ? consequences(parts, question) : []),
    ],
    nextSteps: waysOut(parts, effect, question, { down, cutOff }),
  }
}

/** The nodes that only this machine cannot reach, if the cluster would need them. They are alive, but their log server may have failed. */
const neededUnseen = (
  parts: ClusterParts,
  components: readonly Component[],
  { nodes }: Question,
): readonly number[] => {
  const unseen = unseenNodes(parts).difference(nodes)
  return without(components, nodes, unseen).answer === 'yes' ? [] : [...unseen]
}

/** The nodes that only this machine cannot reach, by ID. */
export const unseenNodes = ({ configuration, identOf }: ClusterParts): ReadonlySet<number> =>
  new Set(
    configuration.nodes.flatMap(({ id }) => {
      const ident = identOf(nodeKey(id))
      return ident.status === 'unavailable' && isOutOfReach(ident.error) ? [id] : []
    }),
  )

/** The answer if the cluster would need nodes that only this machine cannot reach. */
export const stopUnseen = (parts: ClusterParts, unseen: readonly number[]): Judged =>
  cannotReach(parts, unseen, 'which the cluster would need')

const cannotReach = (
  { identOf, nameOf }: ClusterParts,
  nodes: readonly number[],
  consequence: string,
): Judged => {
  // For example, a certificate that is not trusted here.
  const [steps] = nodes.flatMap((id) => {
    const ident = identOf(nodeKey(id))
    return ident.status === 'unavailable' && ident.error.actions !== undefined ? [ident.error.actions] : []
  })
  return {
    ...silent,
    answer: 'unknown',
    because: `this machine cannot reach ${list(nodes.map(nameOf))}, ${consequence}`,
    nextSteps: steps ?? [
      {
        text: 'Run restate-preflight in a network that can reach the nodes, or map their addresses with `addressMap` in the configuration.',
      },
    ],
  }
}

const stopWithoutConnection = (
  { configuration, nameOf }: ClusterParts,
  ends: readonly [number, number],
  question: Question,
): Judged => {
  const [from, to] = ends.map(nameOf)
  const stopped = list([...question.nodes].map(nameOf))
  return {
    ...silent,
    answer: 'not-now',
    because: `${from} cannot reach ${to}, and without ${stopped}, the cluster needs both`,
    waitFor: [`${from} to reach ${to}`],
    nextSteps: [
      {
        text: `Check the network from ${from} to ${to}, and the registered address of ${to}:`,
        command: 'restatectl nodes list',
      },
      {
        text: 'Wait until the answer is yes:',
        command: `${sameQuestion(configuration, question)} --wait 5m`,
      },
    ],
  }
}

/** Null unless no node can read the metadata store, whether it runs on the nodes or not. */
export const stopWithoutMetadata = (
  { configuration }: ClusterParts,
  { state, nodes }: Pick<Lifecycle, 'state' | 'nodes'>,
  question: Question,
): Judged | null => {
  const isRunning = [...question.nodes].some((id) => !isSilent(nodes.get(nodeKey(id))?.state))
  if (state !== 'metadata-unavailable' || !isRunning) return null
  const isExternal = hasExternalMetadataStore(configuration)
  const reason = `the metadata store ${isExternal ? 'outside of the cluster ' : ''}does not answer`
  return {
    ...silent,
    answer: 'no',
    because: reason,
    blockers: [{ subsystem: 'metadata', reason, count: 1, examples: [] }],
    notes: [
      'Until it does, partitions get no new leader, and nodes that restart cannot join the cluster again.',
    ],
    nextSteps: [
      isExternal
        ? { text: 'Check whether etcd or the object store is running, and whether the nodes can reach it.' }
        : { text: 'Find out why:', command: 'restate-preflight status' },
    ],
  }
}

const stopOfOnly = (
  { id }: RegisteredNode,
  parts: ClusterParts,
  effect: Effect,
  question: Question,
): Judged => ({
  ...silent,
  answer: 'no',
  because: `${parts.nameOf(id)} is the only node`,
  blockers: [
    {
      subsystem: 'partitions',
      reason: `${parts.nameOf(id)} has all partitions`,
      count: parts.table.partitions.length,
      examples: [],
    },
  ],
  nextSteps:
    question.step === 'stop'
      ? [{ text: 'If a pause is fine, stop it anyway: calls wait until it is back, and then continue.' }]
      : acceptPause(parts, effect, question),
})

const maxNamed = 5

const whyYes = (parts: ClusterParts, { nodes }: Question): string => {
  if (nodes.size === 0) return 'no node was named'
  const running = runningNodes(componentsOf(parts))
  const left = running.filter((id) => !nodes.has(id))
  if (left.length === running.length)
    return `${list([...nodes].map(parts.nameOf))} ${nodes.size === 1 ? 'is' : 'are'} already down`
  return `everything keeps working on ${left.length > maxNamed ? `the other ${left.length} nodes` : list(left.map(parts.nameOf))}`
}

/** What a step that is safe means for callers, and for the next step. */
const consequences = (parts: ClusterParts, { nodes, to }: Question): readonly string[] => {
  const moving = [...(leadersOf(parts.views, parts.epochs)?.values() ?? [])].filter(
    (leader) => leader !== null && nodes.has(leader),
  ).length
  const after = toleranceOf(assuming(componentsOf(parts), nodes, 'down'), brokenConnections(parts))
  const away = list([...nodes].map(parts.nameOf))
  const change = to === undefined ? null : irreversibleChange(parts.configuration, to)
  return [
    ...(change === null ? [] : [change]),
    ...(moving === 0
      ? []
      : [
          `${counted(moving, 'partition')} ${moving === 1 ? 'moves' : 'move'} to another leader (about 5 s).`,
        ]),
    ...restartedElsewhere(parts, nodes),
    ...(hasExternalMetadataStore(parts.configuration)
      ? ['The metadata is stored outside of the cluster, so it stays available.']
      : []),
    ...(after.survives > 0
      ? []
      : [`Until ${away} ${nodes.size === 1 ? 'is' : 'are'} back, no other node can stop safely.`]),
  ]
}

/** Without trim points, only partitions with another replica count as safe. */
const restartedElsewhere = (parts: ClusterParts, nodes: Question['nodes']): readonly string[] => {
  const ids = without(componentsOf({ ...parts, trimPoints: new Map() }), nodes).blockers.flatMap(
    ({ kind, ids }) => (kind === 'no-replica' ? ids : []),
  )
  if (ids.length === 0) return []
  const [partitions, have] =
    ids.length === 1 ? [`Partition ${ids[0]}`, 'has'] : [counted(ids.length, 'partition'), 'have']
  return [
    `${partitions} ${have} no other replica, and ${have} to start on another node. If a snapshot repository is configured, it must be reachable.`,
  ]
}

const awaited = (dependsOn: Effect['dependsOn'], nameOf: NameOf): readonly string[] => {
  const bySubsystem = Map.groupBy(dependsOn, ({ subsystem }) => subsystem)
  const texts = [...bySubsystem].map(([subsystem, own]) =>
    awaitedFor(
      subsystem,
      own.map(({ node }) => nameOf(node)),
    ),
  )
  return [...new Set(texts)]
}

const awaitedFor = (subsystem: Subsystem, nodes: readonly string[]): string => {
  const several = nodes.length > 1
  switch (subsystem) {
    case 'metadata':
      return `the metadata ${several ? 'servers' : 'server'} of ${list(nodes)}`
    case 'logs':
      return `the log ${several ? 'servers' : 'server'} of ${list(nodes)}`
    case 'partitions':
      return `${list(nodes)} to catch up with ${several ? 'their' : 'its'} partitions`
    case 'admin':
    case 'ingress':
      return `${list(nodes)} to start`
  }
}
