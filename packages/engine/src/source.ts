import type { FactDefinition, Snapshot } from '@restate-preflight/core'
import {
  foundationFacts,
  type LargeValues,
  lifecycleFacts,
  type Recording,
  withEarlierSnapshot,
} from '@restate-preflight/core/host'

/** Facts that every run reads, because the state of the cluster and its nodes depends on them. */
export const everyRunReads: readonly FactDefinition<unknown>[] = [...foundationFacts, ...lifecycleFacts]

/** The source of snapshots: a live cluster or a file. */
export interface SnapshotSource {
  /**
   * Reads the facts with the given IDs. Never rejects because of the cluster: facts that cannot be read are unavailable.
   * `silent` are nodes that did not answer in an earlier snapshot. They are not asked again and keep their facts.
   */
  collect(request: CollectRequest): Promise<Snapshot>
  /** Whether to wait between snapshots. A recording already contains the later ones. */
  readonly live: boolean
}

export interface CollectRequest {
  readonly needs: ReadonlySet<string>
  readonly silent?: ReadonlySet<string>
  /** Do not read the epochs of partitions together with the stored metadata, because no requested fact needs them. */
  readonly withoutEpochs?: boolean
  /** Which calls to read if Restate stores many, of which services, and the release under test, as in `CollectOptions` of the package `cluster`. */
  readonly calls?: 'all' | 'if-few' | 'none' | undefined
  readonly services?: readonly string[] | undefined
  readonly release?: {
    readonly since: string
    readonly services: readonly string[]
    readonly splits?: readonly string[]
  }
  /** Where the source keeps large metadata values from one read to the next. Default: it downloads them each time. */
  readonly largeValues?: LargeValues | undefined
  readonly signal: AbortSignal
}

/** A source that returns the snapshots of a recording in order, and then repeats the last one. Each says how late it was read. */
export const recordedSource = (recording: Recording): SnapshotSource => {
  const { rereads = [], previous } = recording
  const later = rereads.map((snapshot) => {
    // A timer can fire a moment early.
    const laterMs = Math.round((Date.parse(snapshot.takenAt) - Date.parse(recording.endedAt)) / 100) * 100
    return { dueAfterMs: Math.max(laterMs, 0), ...snapshot, previous }
  })
  const snapshots = [recording, ...later]
  const last = later.at(-1) ?? { ...recording, dueAfterMs: 0 }
  return { live: false, collect: async () => snapshots.shift() ?? last }
}

/** A source whose snapshots contain an earlier snapshot for comparison. */
export const comparedWith = (source: SnapshotSource, earlier: Snapshot): SnapshotSource => ({
  live: source.live,
  collect: async (request) => withEarlierSnapshot(await source.collect(request), earlier),
})
