import type { Settings } from '@restate-preflight/config'
import { type Check, type ErrorRecord, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import {
  withEarlierSnapshot,
  identifyingAddress,
  markReportedLosses,
  toErrorRecord,
} from '@restate-preflight/core/host'
import type { Report, RunResult, SnapshotSource } from '@restate-preflight/engine'
import {
  type History,
  historyAt,
  type HistoryOptions,
  historyReader,
  type HistoryReader,
  listAuditChanges,
  type RecordedCluster,
  type WatchedRun,
  withRecordedHistory,
} from '@restate-preflight/history'
import { formatCommandError } from '../running/errors.ts'
import type { StreamTraits } from '../output/streams.ts'
import { warnAboutDamage } from './damage.ts'
import { historyFileOf } from './history-file.ts'

/** Records runs. Errors never stop a run: after the first one, nothing more is recorded. */
export interface Recorder extends AsyncDisposable {
  /** Adds to the snapshots of a source what was recorded of the same cluster: the last snapshot, and its history. */
  comparing(source: SnapshotSource): SnapshotSource
  /** The recorded cluster that a snapshot belongs to; undefined if there is none, or the history cannot be read. */
  recordedOf(snapshot: Snapshot): Promise<RecordedCluster | undefined>
  /** Records a run, and returns its report with the history of its findings. */
  record(result: RunResult, checks: readonly Check[]): Promise<Report>
  /** The error that has ended the use of the history, or else the damage of its last snapshot; null if there is neither. */
  error(): ErrorRecord | null
}

interface RecorderOptions {
  /** Given by a process that opens several recorders for the same cluster. */
  readonly readHistory?: HistoryReader
  /** What `serve` changes together with the run. */
  readonly watched?: WatchedRun
  /** Called if the run was not recorded. */
  readonly onFailure: (error: unknown) => void
}

type RecorderSettings = Pick<Settings, 'cluster' | 'diskCapacityBytes'>

/** Opens the history in the settings. An error is printed as a warning. */
export const openRecorder = (
  settings: RecorderSettings & Pick<Settings, 'history'> & Partial<Pick<Settings, 'costly'>>,
  stderr: StreamTraits,
  { readHistory = historyReader(), ...options }: HistoryOptions & Pick<RecorderOptions, 'readHistory'> = {},
): Recorder => {
  const history = historyAt(historyFileOf(settings, process.env), { onDamage: warnAboutDamage, ...options })
  const onFailure = (error: unknown) =>
    process.stderr.write(`The run was not recorded:\n${formatCommandError(error, [], stderr)}`)
  const recorder = recorderIn(history, settings, { readHistory, onFailure })
  return {
    ...recorder,
    record: async (result, checks) => {
      const report = await recorder.record(result, checks)
      if (!isAudit(report, settings) || recorder.error() !== null) return report
      try {
        const cluster = await clusterOf(history, settings.cluster, result.recording)
        return cluster === undefined ? report : await withChanges(report, history, cluster)
      } catch {
        // A damaged earlier report must not affect this one.
        return report
      }
    },
    [Symbol.asyncDispose]: history[Symbol.asyncDispose],
  }
}

/** Profiles that extend `audit` inherit `costly`. */
const isAudit = ({ run }: Report, { costly }: Partial<Pick<Settings, 'costly'>>): boolean =>
  run.profile === 'audit' || costly === true

/** Adds what has changed since the last recorded run of the same profile. */
const withChanges = async (report: Report, history: History, { id }: RecordedCluster): Promise<Report> => {
  const { endedAt, profile } = report.run
  const [last] = await history.runs(id, {
    from: 0,
    before: Date.parse(endedAt),
    reportsOf: profile,
    limit: 1,
  })
  const before = last === undefined ? null : await history.report(last.id)
  if (before === null) return report
  const listed = await listAuditChanges(history, before, report)
  return { ...report, changes: { since: before.run.endedAt, listed } }
}

/** Records a run in a history that stays open. */
export const recorderIn = (
  history: History,
  settings: RecorderSettings,
  { readHistory = historyReader(), watched, onFailure }: RecorderOptions,
): Recorder => {
  let failure: unknown
  const attempt = async <T>(action: () => Promise<T>): Promise<T | undefined> => {
    if (failure !== undefined) return undefined
    try {
      return await action()
    } catch (error) {
      failure = error
      return undefined
    }
  }
  let damage: unknown
  const earlierOf = onceFor(({ id }, fingerprint) =>
    history.latest(id, { fingerprint, onDamage: (error) => (damage = error) }),
  )
  const findCompared = async (snapshot: Snapshot): Promise<RecordedCluster | undefined> => {
    const own = await clusterOf(history, settings.cluster, snapshot)
    return own?.fingerprint == null ? ((await listSameClusters(history, snapshot))[0] ?? own) : own
  }
  const historyOf = onceFor((cluster) =>
    readHistory(history, cluster, { now: Date.now(), diskCapacityBytes: settings.diskCapacityBytes }),
  )
  return {
    comparing: (source) => ({
      live: source.live,
      collect: async (request) => {
        const snapshot = await source.collect(request)
        const recorded = await attempt(async () => {
          const cluster = await findCompared(snapshot)
          if (cluster === undefined) return snapshot
          const earlier = await earlierOf(cluster, snapshot)
          const compared = earlier === null ? snapshot : withEarlierSnapshot(snapshot, earlier)
          return request.needs.has(facts.history.id)
            ? withRecordedHistory(compared, await historyOf(cluster, snapshot))
            : compared
        })
        return recorded ?? snapshot
      },
    }),
    recordedOf: (snapshot) => attempt(() => clusterOf(history, settings.cluster, snapshot)),
    record: async (result, checks) => {
      const report = await attempt(async () => {
        const cluster = await findCompared(result.recording)
        const earlier = cluster === undefined ? null : await earlierOf(cluster, result.recording)
        if (earlier === null) return history.record({ ...result, watched })
        // With `--since`, the run was compared with a file, which does not know what earlier runs have seen.
        return history.record({
          ...result,
          watched,
          recording: markReportedLosses(
            withEarlierSnapshot(result.recording, earlier),
            result.report,
            checks,
          ),
        })
      })
      if (failure !== undefined) onFailure(failure)
      return report ?? result.report
    },
    error: () => {
      const error = failure ?? damage
      return error === undefined ? null : toErrorRecord(error)
    },
    [Symbol.asyncDispose]: async () => undefined,
  }
}

/** The recorded cluster that a snapshot belongs to. `name` is from the configuration. */
export const clusterOf = (
  history: History,
  name: string | null,
  snapshot: Snapshot,
): Promise<RecordedCluster | undefined> => {
  const configuration = valueOf(snapshot, facts.nodesConfiguration)
  return history.find({
    name,
    fingerprint: configuration?.clusterFingerprint ?? null,
    address: identifyingAddress(snapshot) ?? snapshot.adminUrl ?? null,
    label: configuration?.clusterName ?? null,
  })
}

/**
 * The recorded clusters that are the cluster of a snapshot, whatever a configuration has called them. The last checked comes first. A copy
 * from a backup has the same fingerprint, but other nodes.
 */
export const listSameClusters = async (
  history: History,
  snapshot: Snapshot,
): Promise<readonly RecordedCluster[]> => {
  const fingerprint = valueOf(snapshot, facts.nodesConfiguration)?.clusterFingerprint
  if (fingerprint == null) return []
  const isHere = (address: string): boolean => snapshot.nodes.some((node) => node.address === address)
  const clusters = await history.clusters()
  return clusters.filter((one) => one.fingerprint === fingerprint && one.addresses.some(isHere))
}

/** Reads something about a cluster only once, so that all snapshots of a run are compared with the same data. */
const onceFor = <T>(read: (cluster: RecordedCluster, fingerprint: string | null) => T) => {
  const known = new Map<string, T>()
  return (cluster: RecordedCluster, snapshot: Snapshot): T => {
    const fingerprint = valueOf(snapshot, facts.nodesConfiguration)?.clusterFingerprint ?? null
    const key = `${cluster.id} ${fingerprint ?? cluster.fingerprint}`
    return known.getOrInsertComputed(key, () => read(cluster, fingerprint))
  }
}
