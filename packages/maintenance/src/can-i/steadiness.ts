import {
  agree,
  type ClusterParts,
  counted,
  facts,
  leadersOf,
  valueOf,
  valuesOf,
} from '@restate-preflight/core'
import { overdueViews } from '@restate-preflight/engine/parts'
import { mayStopInOutage } from './calls.ts'
import { outagesSoFar } from './progress.ts'
import type { ClusterReading } from '../question/danger.ts'
import { type RuleAnswer, noDetails } from '../question/question.ts'
import type { KnownSituation } from '../question/situation.ts'
import { askAgain, findOutWhy } from './ways-out.ts'

/** Admin nodes refresh their view every 1.5 s, so an earlier read would mostly show the same. */
export const viewPauseMs = 1_000

/** Once a leader was seen to change, it must stay this long. */
const calmMs = 2_500

/** After this time, the views show a node that has stored a new epoch as a candidate. They are up to 1.5 s old, and its report 1 s more. */
const candidacyMs = 4_000

/** Partitions have no leader, or have just got one. Stopping a node in the middle of an election can prolong it. */
export const leadersChanging = (situation: KnownSituation): RuleAnswer | null => {
  const changing = changingPartitions(situation).filter((id) => !isOnlyOn(id, situation))
  if (changing.length === 0 || mayStopInOutage(situation)) return null
  const partitions =
    changing.length === 1 ? `partition ${changing[0]}` : counted(changing.length, 'partition')
  return {
    ...notNow(
      situation,
      `${partitions} ${agree(changing.length, 'has', 'have')} no steady leader`,
      viewPauseMs,
    ),
    waitFor: ['all partitions to have a leader that stays'],
    nextSteps: [askAgain(situation), findOutWhy('If this lasts, find out why:')],
  }
}

/** Whether some calls wait already. A handler that fails does not depend on the nodes. */
export const isInOutage = (situation: KnownSituation): boolean =>
  outagesSoFar(situation).some(({ kind }) => kind !== 'handler') || changingPartitions(situation).length > 0

/** The facts of one read are from different moments, so a yes needs a second read that agrees. */
export const readOnce = (situation: KnownSituation): RuleAnswer | null =>
  situation.earlier?.length === 0 ? notNow(situation, 'the cluster was read only once', 0) : null

/** An admin node that waits for a node may be about to find it dead. */
export const viewOverdue = (situation: KnownSituation): RuleAnswer | null => {
  const { snapshot, parts, earlier, startedMs } = situation
  const [waiting] = earlier === null ? [] : overdueViews(snapshot, startedMs)
  return waiting === undefined
    ? null
    : notNow(
        situation,
        `${parts.nameOf(waiting)} is still waiting for an answer from another node`,
        viewPauseMs,
      )
}

/** The last two reads differ in nodes, logs or replicas. */
export const placementMoving = (situation: KnownSituation): RuleAnswer | null => {
  const before = situation.earlier?.at(-1)
  return before === undefined || placementIn(before) === placementIn(situation)
    ? null
    : notNow(situation, 'nodes, logs or replicas keep moving', 0)
}

const notNow = (situation: KnownSituation, because: string, recheckMs: number): RuleAnswer => ({
  ...noDetails,
  answer: 'not-now',
  because,
  nextSteps: [askAgain(situation)],
  recheckMs,
})

/** The partitions without a leader, with a successor in the metadata store, or with a new leader since an earlier read. */
const changingPartitions = (situation: KnownSituation): readonly number[] => {
  const { earlier, parts } = situation
  const { table, views, epochs } = parts
  const leaders = leadersOf(views, epochs)
  const recent = (earlier ?? []).filter(({ agoMs }, index, all) => agoMs < calmMs || index === all.length - 1)
  const before = recent.map(({ snapshot }) => valuesOf(snapshot, facts.epoch))
  return table.partitions.flatMap(({ id }) => {
    const stored = epochs.get(String(id))
    // Without views or the epoch, the components already count the replicas as unknown.
    if (leaders === null || stored === undefined) return []
    // Without a replica set, it was stopped on purpose.
    if (stored?.current.replicaSet.length === 0) return []
    const leader = leaders.get(id) ?? null
    const isLed = leader !== null && (leader === stored?.leader?.nodeId.id || isClaimGivenUp(id, situation))
    const isNew = before.some((own) => (own.get(String(id))?.epoch ?? stored?.epoch) !== stored?.epoch)
    return isLed && !isNew ? [] : [id]
  })
}

/**
 * Whether the node that the metadata store names no longer tries to lead. If it stops its replica before it has announced its epoch in the
 * log, the old leader continues, and the store keeps the wrong name until the next election (seen on 1.8.1).
 */
const isClaimGivenUp = (
  partition: number,
  { parts: { views, epochs }, earlier }: KnownSituation,
): boolean => {
  const { epoch, leader } = epochs.get(String(partition)) ?? {}
  const isOld = earlier?.some(
    ({ snapshot, agoMs }) =>
      agoMs >= candidacyMs && valuesOf(snapshot, facts.epoch).get(String(partition))?.epoch === epoch,
  )
  return (
    isOld === true &&
    ![...views.values()]
      .flatMap(({ nodes }) => nodes)
      .flatMap((node) => (node.state === 'alive' && node.id === leader?.nodeId.id ? node.partitions : []))
      .some(({ partitionId, plannedMode }) => partitionId === partition && plannedMode !== 'follower')
  )
}

/** If all replicas of a partition stop, the components decide whether it starts again. */
const isOnlyOn = (partition: number, { parts, question }: KnownSituation): boolean =>
  replicaSetOf(partition, parts)?.every((id) => question.nodes.has(id)) ?? false

const replicaSetOf = (partition: number, { epochs }: ClusterParts): readonly number[] | undefined =>
  epochs.get(String(partition))?.current.replicaSet

/** Equal for two snapshots between which no node, log or replica has moved. */
const placementIn = ({ snapshot, lifecycle }: Pick<ClusterReading, 'snapshot' | 'lifecycle'>): string =>
  JSON.stringify([
    [...lifecycle.nodes].map(([key, { state }]) => [key, state]),
    valueOf(snapshot, facts.nodesConfiguration)?.version,
    valueOf(snapshot, facts.logs)?.version,
    [...valuesOf(snapshot, facts.epoch)].map(([id, epoch]) => [id, epoch?.current, epoch?.next]),
  ])
