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
  looksLikeDatabase,
  messageOf,
  toErrorRecord,
  withEarlierSnapshot,
} from '@restate-preflight/core/host'
import { type BanHistory, withDeadline } from '@restate-preflight/engine'
import { historyName, historyReader, openHistory } from '@restate-preflight/history'
import { clusterOf } from './recorder.ts'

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
  location: string,
  snapshot: Snapshot,
  options: ReadOptions,
): Promise<BanHistory> => {
  const history = historyName(location)
  const whenLate = (): never => {
    const message = `${history} did not answer within ${options.timeoutMs / 1_000} s.`
    throw new PreflightError(looksLikeDatabase(location) ? 'RP1242' : 'RP1221', message, { target: history })
  }
  try {
    const last = await withDeadline((signal) => openAndRead(location, snapshot, { ...options, signal }), {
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
  if (record.code !== 'RP1224') return record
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
  const cluster = await clusterOf(history, settings.cluster, snapshot)
  if (cluster === undefined) return null
  const earlier = await history.latest(cluster.id, { fingerprint, onDamage: rethrow })
  // Another cluster can have had the same name or address.
  if (earlier === null || readFingerprint(snapshot, earlier, historyName(location)) !== fingerprint)
    return null
  if (!needsCounts) return { earlier }
  const until = { now: Date.now(), diskCapacityBytes: settings.diskCapacityBytes }
  return { earlier, recorded: await historyReader()(history, cluster, until) }
}

const rethrow = (error: PreflightError): never => {
  throw error
}

const readFingerprint = (
  snapshot: Snapshot,
  earlier: Snapshot,
  target: string,
): string | null | undefined => {
  try {
    return valueOf(withEarlierSnapshot(snapshot, earlier), facts.earlierSnapshot)?.fingerprint
  } catch (error) {
    const message = `${target}: the snapshot of the last run is damaged: ${messageOf(error)}`
    throw new PreflightError('RP1240', message, { target })
  }
}
