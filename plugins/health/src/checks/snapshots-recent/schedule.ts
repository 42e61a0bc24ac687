import type { NodeSettings } from '@restate-preflight/core/model'
import { restateDurationMs } from '@restate-preflight/core/helpers'

/** When a node takes snapshots of the partitions that it leads. If both are set, both must be reached. */
export interface SnapshotSchedule {
  readonly interval: { readonly text: string; readonly seconds: number } | null
  readonly records: number | null
  /** Number of snapshots that are kept. Records are counted as archived only once the oldest of them contains them. */
  readonly retained: number
  /**
   * How many records an idle partition can have that are not archived, although its latest snapshot is up to date. Restate does not store
   * identical snapshots, so the latest one keeps getting older. Zero if each snapshot causes a new record, because the next one then differs.
   * Null if this is unknown: with several retained snapshots, the oldest one counts.
   */
  readonly idleRecords: number | null
}

/** Modes in which a snapshot alone does not make records durable. Restate then writes no record about it. */
const modesWithoutRecord: readonly unknown[] = ['none', 'replica-set-only', 'snapshot-and-replica-set']

const idleRecordsOf = (retained: number, mode: unknown): number | null => {
  if (retained > 1) return null
  return modesWithoutRecord.includes(mode) ? someRecords : 0
}

/** An idle partition can get a few records, such as changes of the leader. */
const someRecords = 10

/** Null if the node takes no snapshots on its own; undefined if a value cannot be read. */
export const snapshotScheduleOf = (settings: NodeSettings): SnapshotSchedule | null | undefined => {
  const text = settings['worker.snapshots.snapshot-interval'] ?? null
  const records = settings['worker.snapshots.snapshot-interval-num-records'] ?? null
  if (text === null && records === null) return null
  const seconds = text === null ? 0 : restateDurationMs(text) / 1_000
  const retained = Number(settings['worker.snapshots.num-retained'] ?? 1)
  if (![seconds, Number(records), retained].every(Number.isFinite)) return undefined
  return {
    interval: text === null ? null : { text, seconds },
    records: records === null ? null : Number(records),
    retained,
    idleRecords: idleRecordsOf(retained, settings['worker.durability-mode']),
  }
}
