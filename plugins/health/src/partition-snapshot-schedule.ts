import { nodeKey } from '@restate-preflight/core'
import type { NodesConfiguration, NodeSettings } from '@restate-preflight/core/model'
import { hasAbility, restateDurationMs } from '@restate-preflight/core/helpers'

/** When a node takes snapshots of the partitions that it leads. If both are set, both must be reached. */
export interface PartitionSnapshotSchedule {
  readonly interval: { readonly text: string; readonly seconds: number } | null
  readonly records: number | null
  /** Number of partition snapshots that are kept. Records are counted as archived only once the oldest of them contains them. */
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

/** Of a node that only has a destination. Source: `AutomaticSnapshots` in `crates/types/src/config/worker.rs` of v1.8.2. */
const defaults = ['1h', '100000'] as const

/** Null if the node takes no snapshots on its own; undefined if a value cannot be read. */
export const findPartitionSnapshotSchedule = (
  node: string,
  settings: NodeSettings,
  { nodes }: NodesConfiguration,
): PartitionSnapshotSchedule | null | undefined => {
  if ((settings['worker.snapshots.destination'] ?? null) === null) return null
  const version = nodes.find(({ id }) => nodeKey(id) === node)?.binaryVersion ?? null
  const hasDefault = hasAbility(version, 'default-snapshots')
  const given = [
    settings['worker.snapshots.snapshot-interval'] ?? null,
    settings['worker.snapshots.snapshot-interval-num-records'] ?? null,
  ] as const
  const isSet = given.some((value) => value !== null)
  if (!isSet && !hasDefault) return null
  const [text, records] = isSet ? given : defaults
  const seconds = text === null ? 0 : restateDurationMs(text) / 1_000
  if (hasDefault && text !== null && seconds === 0) return null
  const retained = Number(settings['worker.snapshots.num-retained'] ?? 1)
  if (![seconds, Number(records), retained].every(Number.isFinite)) return undefined
  return {
    interval: text === null ? null : { text, seconds },
    records: records === null ? null : Number(records),
    retained,
    idleRecords: idleRecordsOf(retained, settings['worker.durability-mode']),
  }
}
