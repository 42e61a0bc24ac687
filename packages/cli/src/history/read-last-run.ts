import type { Settings } from '@restate-preflight/config'
import {
  type ErrorRecord,
  errorRecord,
  facts,
  PreflightError,
  type Snapshot,
  valueOf,
} from '@restate-preflight/core'
import {
  errorCodes,
  looksLikeDatabase,
  messageOf,
  toErrorRecord,
  withEarlierSnapshot,
} from '@restate-preflight/core/host'
import { type BanHistory, withDeadline } from '@restate-preflight/engine'
import { historyName, historyReader, openHistory } from '@restate-preflight/history'
import { clusterOf, listSameClusters } from './recorder.ts'

/** The last run, which another process provides instead of its history. */
export interface SharedRun {
  readonly name: string
  /** Null if there is none yet. */
  readonly read: (signal: AbortSignal) => Promise<Snapshot | null>
}

interface ReadOptions {
  readonly settings: Pick<Settings, 'cluster' | 'diskCapacityBytes'>
  /** Whether a check needs `facts.history`. */
  readonly needsCounts: boolean
  readonly timeoutMs: number
  readonly signal: AbortSignal
}

type LastRun = Pick<BanHistory, 'earlier' | 'recorded'>

/** What a history has of the cluster of a snapshot, or why it has nothing. It is only read. */
export const readLastRun = async (
  location: string | SharedRun,
  snapshot: Snapshot,
  options: ReadOptions,
): Promise<BanHistory> => {
  const history = typeof location === 'string' ? historyName(location) : location.name
  const read = async (signal: AbortSignal): Promise<LastRun | null> =>
    typeof location === 'string'
      ? openAndRead(location, snapshot, { ...options, signal })
      : keepIfOwn(await location.read(signal), snapshot, history)
  const whenLate = (): never => {
    const message = `${history} did not answer within ${options.timeoutMs / 1_000} s.`
    throw new PreflightError(
      looksLikeDatabase(history) ? errorCodes.historyDatabaseNotAvailable : errorCodes.historyNotAccessible,
      message,
      { target: history },
    )
  }
  try {
    const last = await withDeadline(read, {
      limitMs: options.timeoutMs,
      signal: options.signal,
      whenLate,
    })
    if (last?.earlier !== undefined)
      return { ...last, comparison: { history, runAt: last.earlier.endedAt, error: null } }
    const error = errorRecord('RP1224', {
      target: history,
      message: `${history} has no run of this cluster.`,
    })
    return { comparison: { history, runAt: null, error } }
  } catch (error) {
    return { comparison: { history, runAt: null, error: describeFailure(error), isUnreadable: true } }
  }
}

/** The usual advice for a missing history is to record a run. Under a mistyped name, that would start an empty one and end the refusal. */
const describeFailure = (error: unknown): ErrorRecord => {
  const record = toErrorRecord(error)
  if (record.code !== errorCodes.notInHistory) return record
  const fix =
    'Name the history that your audits write, in --history, RESTATE_PREFLIGHT_HISTORY or the configuration.'
  return errorRecord('RP1224', { target: record.target, message: record.message, fix })
}

/** Null if the history has no run of this cluster. */
const openAndRead = async (
  location: string,
  snapshot: Snapshot,
  { settings, needsCounts, timeoutMs, signal }: ReadOptions,
): Promise<LastRun | null> => {
  await using history = await openHistory(location, { readOnly: true, signal, busyTimeoutMs: timeoutMs })
  const fingerprint = valueOf(snapshot, facts.nodesConfiguration)?.clusterFingerprint ?? null
  const [latest] = await listSameClusters(history, snapshot)
  const cluster = latest ?? (await clusterOf(history, settings.cluster, snapshot))
  if (cluster === undefined) return null
  const earlier = await history.latest(cluster.id, { fingerprint, onDamage: rethrow })
  const own = keepIfOwn(earlier, snapshot, historyName(location))
  if (own === null || !needsCounts) return own
  const until = { now: Date.now(), diskCapacityBytes: settings.diskCapacityBytes }
  return { ...own, recorded: await historyReader()(history, cluster, until) }
}

const rethrow = (error: PreflightError): never => {
  throw error
}

/** Another cluster can have had the same name or address. */
const keepIfOwn = (earlier: Snapshot | null, snapshot: Snapshot, target: string): LastRun | null => {
  if (earlier === null) return null
  const fingerprint = valueOf(snapshot, facts.nodesConfiguration)?.clusterFingerprint ?? null
  try {
    const compared = valueOf(withEarlierSnapshot(snapshot, earlier), facts.earlierSnapshot)
    return compared?.fingerprint === fingerprint ? { earlier } : null
  } catch (error) {
    const message = `${target}: the snapshot of the last run is damaged: ${messageOf(error)}`
    throw new PreflightError('RP1240', message, { target })
  }
}
