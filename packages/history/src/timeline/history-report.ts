import { compareText } from '@restate-preflight/core'
import { type HistoryReport, reportSchemaVersion } from '@restate-preflight/engine'
import type { History, RecordedCluster } from '../store/history.ts'
import type { Period } from '../store/observations.ts'
import { eventsOf, instant } from './events.ts'
import { nameIn } from './names.ts'

const maxEvents = 100
const maxRuns = 10

/** What has happened to a cluster since `from`, and its last runs. */
export const historyReport = async (
  history: History,
  cluster: RecordedCluster,
  from: number,
): Promise<HistoryReport> => {
  const periods = await history.periods(cluster.id, { from })
  const events = eventsOf(periods)
  const runs = await history.runs(cluster.id, { from, limit: maxRuns })
  return {
    schemaVersion: reportSchemaVersion,
    cluster: nameIn(periods.filter(({ kind }) => kind === 'cluster')) ?? cluster.name,
    from: instant(Math.max(from, cluster.firstRunAt)),
    until: instant(cluster.lastRunAt),
    nodes: nodesOf(periods),
    events: events.slice(-maxEvents),
    omitted: Math.max(events.length - maxEvents, 0),
    runs: runs.toReversed().map(({ at, ...run }) => ({ ...run, endedAt: instant(at) })),
  }
}

const nodesOf = (periods: readonly Period[]): HistoryReport['nodes'] => {
  const ofNodes = Map.groupBy(
    periods.filter(({ kind }) => kind === 'node' || kind === 'process'),
    ({ subject }) => subject,
  )
  return [...ofNodes]
    .map(([id, own]) => ({
      id,
      name: nameIn(own),
      restarts: restartsIn(own),
    }))
    .toSorted((a, b) => compareText(a.id, b.id))
}

/**
 * The generation of a node increases with each start, so restarts between two runs are counted as well. It is lower than before if the cluster
 * was provisioned again.
 */
export const restartsIn = (periods: readonly Period[]): number =>
  periods
    .filter(({ kind }) => kind === 'process')
    .toSorted((a, b) => a.since - b.since)
    .map(({ value }) => Number(value))
    .reduce((sum, value, index, all) => sum + Math.max(0, value - (all[index - 1] ?? value)), 0)
