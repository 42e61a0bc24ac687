import { periodText } from '@restate-preflight/core/helpers'
import type { ReplicaView } from '@restate-preflight/core/model'
import { isLed } from '../../led-partitions.ts'
import type { PartitionSnapshotSchedule } from '../../partition-snapshot-schedule.ts'

/** A new leader starts counting again, and at most four snapshots are taken at a time. */
const tolerated = { intervals: 3, seconds: 300 }

/** How far a worker is behind its schedule; null if it is not. `readAge` gives the median age of the snapshots that it knows. */
export const findLag = (
  { interval, records, retained, idleRecords }: PartitionSnapshotSchedule,
  partitions: readonly ReplicaView[],
  readAge: () => number | null,
): { readonly text: string } | 'unclear' | null => {
  // health/snapshots-taken reports a leader that cannot read its latest snapshot.
  const known = partitions.filter(({ archivedLsn }) => archivedLsn !== null)
  const dueRecords = records === null ? (idleRecords ?? 0) + 1 : (tolerated.intervals + retained) * records
  const due = known.filter((replica) => isLed(replica) && recordsBehind(replica) >= dueRecords)
  if (due.length === 0) return null
  const ageSeconds = readAge()
  if (interval === null) {
    // Busy partitions get many records until their next snapshot is ready.
    if (ageSeconds !== null && ageSeconds < tolerated.seconds) return 'unclear'
    const behind = Math.max(...due.map(recordsBehind))
    return { text: `takes a snapshot every ${records} records, but has taken none for ${behind} records` }
  }
  // The median includes partitions that the node no longer leads, so it only describes partitions that are more than half of them.
  const areMost = (replicas: readonly ReplicaView[]): boolean => 2 * replicas.length > known.length
  if (ageSeconds === null || !areMost(known.filter(isLed))) return 'unclear'
  if (ageSeconds < tolerated.intervals * interval.seconds + tolerated.seconds) return null
  if (idleRecords === null || !areMost(due)) return 'unclear'
  return {
    text: `takes a snapshot every ${interval.text}, but has taken none for ${periodText(1_000 * ageSeconds)}`,
  }
}

const recordsBehind = ({ lastAppliedLsn, archivedLsn }: ReplicaView): number =>
  Number(lastAppliedLsn) - Number(archivedLsn)
