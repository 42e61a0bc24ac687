import { agree, counted, facts, preflight, restatectl, valueOf } from '@restate-preflight/core'
import {
  findAllPartitionSnapshotsAhead,
  findDownNodes,
  isActiveWorkerNode,
  toAction,
} from '@restate-preflight/core/host'
import { freezeReason } from '@restate-preflight/core/model'
import { type RuleAnswer, noDetails } from '../question/question.ts'
import type { KnownSituation } from '../question/situation.ts'
import { viewPauseMs } from './steadiness.ts'

/** Restate replaces the replicas of a node that is away, and a new replica breaks if it starts from a partition snapshot that is ahead of its log. */
export const judgePartitionSnapshotsAhead = (situation: KnownSituation): RuleAnswer | null => {
  const { snapshot, earlier, parts, question, areDown } = situation
  // Without the log servers, each new snapshot of a busy partition seems to be ahead.
  if (question.step === 'remove' || areDown || valueOf(snapshot, facts.logletTails) === undefined) return null
  const moving = [...findAllPartitionSnapshotsAhead(snapshot)].filter((partition) =>
    wouldMove(partition, situation),
  )
  if (moving.length === 0) return null
  const previous = earlier?.at(-1)
  const isConfirmed =
    earlier === null ||
    (previous !== undefined &&
      !findAllPartitionSnapshotsAhead(previous.snapshot).isDisjointFrom(new Set(moving)))
  const all = `0-${Math.max(...parts.table.partitions.map(({ id }) => id))}`
  return {
    ...noDetails,
    answer: 'not-now',
    because: `${counted(moving.length, 'partition')} would get a new replica that breaks, because ${agree(moving.length, 'its latest snapshot is', 'their latest snapshots are')} ahead of the log`,
    nextSteps: [
      toAction({
        text: 'Freeze the placement, and then ask again:',
        command: restatectl('partitions', 'placement', 'freeze', '--reason', 'restore', all),
      }),
      toAction({
        text: 'Move the snapshots to an empty prefix during the restarts. For all steps, see:',
        command: preflight('explain', 'recover'),
      }),
    ],
    consequences: ['snapshots-ahead'],
    recheckMs: isConfirmed ? undefined : viewPauseMs,
  }
}

/** Whether a partition would lose a replica, and a worker node without one is there to replace it. */
const wouldMove = (partition: number, { parts, snapshot, question }: KnownSituation): boolean => {
  const epoch = parts.epochs.get(String(partition))
  if (epoch == null || freezeReason(epoch.placementPolicy) !== null) return false
  const { replicaSet } = epoch.current
  const away = question.nodes.union(findDownNodes(snapshot))
  const hasSpare = parts.configuration.nodes.some(
    (node) => isActiveWorkerNode(node) && !away.has(node.id) && !replicaSet.includes(node.id),
  )
  return hasSpare && replicaSet.some((id) => question.nodes.has(id))
}
