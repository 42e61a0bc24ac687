import type { Settings } from '@restate-preflight/config'
import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { withEarlierSnapshot } from '@restate-preflight/core/host'
import type { Report, RunResult, SnapshotSource } from '@restate-preflight/engine'
import {
  type History,
  type HistoryOptions,
  historyReader,
  type HistoryReader,
  openHistory,
  type RecordedCluster,
  withRecordedHistory,
} from '@restate-preflight/history'
import { describeError } from '../errors.ts'
import type { StreamTraits } from '../streams.ts'
import { historyFileOf } from './history-file.ts'

/** Records runs. Errors never affect a run: the first one is reported as a warning, and nothing more is recorded. */
export interface Recorder extends AsyncDisposable {
  /** Adds to the snapshots of a source what was recorded of the same cluster: the last snapshot, and its history. */
  comparing(source: SnapshotSource): SnapshotSource
  /** Records a run, and returns its report with the history of its findings. */
  record(result: RunResult): Promise<Report>
}

interface RecorderOptions extends HistoryOptions {
  /** Given by a process that opens several recorders for the same cluster. */
  readonly readHistory?: HistoryReader
}

/** Opens the history in the settings. */
export const openRecorder = (
  settings: Pick<Settings, 'history' | 'cluster' | 'diskCapacityBytes'>,
  stderr: StreamTraits,
  { readHistory = historyReader(), ...options }: RecorderOptions = {},
): Recorder => {
  let history: History | undefined
  let failure: unknown
  const attempt = async <T>(action: (opened: History) => Promise<T>): Promise<T | undefined> => {
    if (failure !== undefined) return undefined
    try {
      history ??= await openHistory(historyFileOf(settings, process.env), options)
      return await action(history)
    } catch (error) {
      failure = error
      return undefined
    }
  }
  const earlierOf = onceFor((opened, { id }) => opened.latest(id))
  const historyOf = onceFor((opened, cluster) =>
    readHistory(opened, cluster, { now: Date.now(), diskCapacityBytes: settings.diskCapacityBytes }),
  )
  return {
    comparing: (source) => ({
      live: source.live,
      collect: async (request) => {
        const snapshot = await source.collect(request)
        const recorded = await attempt(async (opened) => {
          const cluster = await clusterOf(opened, settings.cluster, snapshot)
          if (cluster === undefined) return snapshot
          const earlier = await earlierOf(opened, cluster)
          const compared = earlier === null ? snapshot : withEarlierSnapshot(snapshot, earlier)
          return request.needs.has(facts.history.id)
            ? withRecordedHistory(compared, await historyOf(opened, cluster))
            : compared
        })
        return recorded ?? snapshot
      },
    }),
    record: async (result) => {
      const report = await attempt(async (opened) => {
        const cluster = await clusterOf(opened, settings.cluster, result.recording)
        const earlier = cluster === undefined ? null : await earlierOf(opened, cluster)
        if (earlier === null) return opened.record(result)
        // With `--since`, the run was compared with a file, which does not know what earlier runs have seen.
        return opened.record({ ...result, recording: withEarlierSnapshot(result.recording, earlier) })
      })
      if (failure !== undefined)
        process.stderr.write(`The run was not recorded:\n${describeError(failure, [], stderr)}`)
      return report ?? result.report
    },
    [Symbol.asyncDispose]: async () => {
      await history?.[Symbol.asyncDispose]()
    },
  }
}

const clusterOf = (
  history: History,
  name: string | null,
  snapshot: Snapshot,
): Promise<RecordedCluster | undefined> => {
  const fingerprint = valueOf(snapshot, facts.nodesConfiguration)?.clusterFingerprint ?? null
  return history.find({ name, fingerprint, address: snapshot.addresses[0] ?? null })
}

/** Reads something about a cluster only once, so that all snapshots of a run are compared with the same data. */
const onceFor = <T>(read: (history: History, cluster: RecordedCluster) => T) => {
  const known = new Map<number, { readonly value: T }>()
  return (history: History, cluster: RecordedCluster): T => {
    const found = known.get(cluster.id) ?? { value: read(history, cluster) }
    known.set(cluster.id, found)
    return found.value
  }
}
