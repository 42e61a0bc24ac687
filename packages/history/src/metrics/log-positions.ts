import { facts, type Snapshot, valueOf, valuesOf } from '@restate-preflight/core'

/** The length of a log. */
export interface LogReading {
  readonly id: number
  readonly records: number
}

/** The highest LSN that a replica reports, by partition. */
export const findHighestLsns = (
  snapshot: Snapshot | undefined,
  field: 'lastAppliedLsn' | 'archivedLsn',
): ReadonlyMap<number, number> => {
  const highest = new Map<number, number>()
  for (const view of snapshot === undefined ? [] : valuesOf(snapshot, facts.clusterState).values())
    for (const node of view.nodes)
      for (const replica of node.state === 'alive' ? node.partitions : []) {
        const lsn = replica[field]
        if (lsn !== null)
          highest.set(replica.partitionId, Math.max(Number(lsn), highest.get(replica.partitionId) ?? 0))
      }
  return highest
}

/** A cluster can have thousands of logs. Those that fill a disk are among the longest. */
const maxLogs = 10

/** Restate reports neither the size nor the end of a log. So its length is counted from the trim point to the last applied record. */
export const longestLogs = (snapshot: Snapshot | undefined): readonly LogReading[] => {
  if (snapshot === undefined) return []
  const applied = findHighestLsns(snapshot, 'lastAppliedLsn')
  const trimPoints = valuesOf(snapshot, facts.trimPoint)
  return (valueOf(snapshot, facts.partitionTable)?.partitions ?? [])
    .flatMap(({ id, logId }) => {
      const [end, trimPoint] = [applied.get(id), trimPoints.get(String(id))]
      return end === undefined || trimPoint === undefined
        ? []
        : [{ id: logId, records: end - Number(trimPoint) }]
    })
    .toSorted((a, b) => b.records - a.records)
    .slice(0, maxLogs)
}
