import type { Settings } from '@restate-preflight/config'
import { facts, PreflightError, type RecordedHistory, type Snapshot, valueOf } from '@restate-preflight/core'
import { messageOf, withEarlierSnapshot } from '@restate-preflight/core/host'
import { historyName, historyReader, openHistory } from '@restate-preflight/history'
import { clusterOf } from './recorder.ts'

interface ReadOptions {
  readonly settings: Pick<Settings, 'cluster' | 'diskCapacityBytes'>
  /** Whether a check needs `facts.history`. */
  readonly needsCounts: boolean
  readonly signal: AbortSignal
}

interface LastRun {
  readonly earlier: Snapshot
  readonly recorded?: RecordedHistory
}

/**
 * What a history has of the cluster of a snapshot. It is only read.
 * @throws PreflightError RP1224 if it has no run of this cluster, RP1240 if the last one is damaged, or an error of `openHistory`.
 */
export const readLastRun = async (
  location: string,
  snapshot: Snapshot,
  { settings, needsCounts, signal }: ReadOptions,
): Promise<LastRun> => {
  const target = historyName(location)
  const onDamage = (error: PreflightError): never => {
    throw error
  }
  await using history = await openHistory(location, { readOnly: true, signal, busyTimeoutMs: 2_000 })
  const cluster = await clusterOf(history, settings.cluster, snapshot)
  const earlier = cluster === undefined ? null : await history.latest(cluster.id, onDamage)
  // Another cluster can have had the same name or address.
  if (cluster === undefined || earlier === null || !isSameCluster(snapshot, earlier, target))
    throw new PreflightError('RP1224', `${target} has no run of this cluster.`, { target })
  if (!needsCounts) return { earlier }
  const until = { now: Date.now(), diskCapacityBytes: settings.diskCapacityBytes }
  return { earlier, recorded: await historyReader()(history, cluster, until) }
}

const isSameCluster = (snapshot: Snapshot, earlier: Snapshot, target: string): boolean => {
  try {
    const compared = valueOf(withEarlierSnapshot(snapshot, earlier), facts.earlierSnapshot)
    return compared?.fingerprint === valueOf(snapshot, facts.nodesConfiguration)?.clusterFingerprint
  } catch (error) {
    const message = `${target}: the snapshot of the last run is damaged: ${messageOf(error)}`
    throw new PreflightError('RP1240', message, { target })
  }
}
