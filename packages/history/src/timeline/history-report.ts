import { compareText } from '@restate-preflight/core'
import { instantOf } from '@restate-preflight/core/host'
import { type HistoryReport, reportSchemaVersion } from '@restate-preflight/engine'
import type { History, RecordedCluster } from '../store/history.ts'
import type { Period } from '../rules/period.ts'
import { type TimedEvent, eventsOf, hasOwnEvent } from './events.ts'
import { findLastName } from './names.ts'

const maxEvents = 100
const maxRuns = 10

/** A part of the lists of events and runs. */
export interface HistoryPage {
  /** Only events and runs before this time. Default: the last ones. */
  readonly before?: number | undefined
  /** The length of both lists. Default: 100 events and 10 runs. */
  readonly limit?: number | undefined
  /** Whether to list only the changes of the metadata. Default false. */
  readonly onlyMetadata?: boolean | undefined
}

/** What has happened to a cluster since `from`, and its last runs. */
export const historyReport = async (
  history: History,
  cluster: RecordedCluster,
  from: number,
  { before = Infinity, limit, onlyMetadata = false }: HistoryPage = {},
): Promise<HistoryReport> => {
  const periods = await history.periods(cluster.id, { from })
  const all = eventsOf(periods, Math.max(from, cluster.firstRunAt)).filter(
    (event) =>
      Date.parse(event.since) < before && (onlyMetadata ? event.kind === 'metadata' : !hasOwnEvent(event)),
  )
  const events = lastOf(all, limit ?? maxEvents)
  const runsAt = await history.runsAt(
    cluster.id,
    events.map(({ runAt }) => runAt),
  )
  const runCount = limit ?? maxRuns
  const runs = await history.runs(cluster.id, { from, before, limit: runCount + 1 })
  return {
    schemaVersion: reportSchemaVersion,
    cluster: findLastName(periods.filter(({ kind }) => kind === 'cluster')) ?? cluster.name,
    from: instantOf(Math.max(from, cluster.firstRunAt)),
    until: instantOf(cluster.lastRunAt),
    before: before === Infinity ? null : instantOf(before),
    nodes: nodesOf(periods),
    events: events.map(({ runAt, ...event }) => ({ ...event, run: runsAt.get(runAt) ?? null })),
    omitted: all.length - events.length,
    routineChanges: periods
      .filter(({ kind, since }) => kind === 'routine' && since < before)
      .reduce((sum, { value }) => sum + Number(value), 0),
    runs: runs
      .slice(0, runCount)
      .toReversed()
      .map(({ at, ...run }) => ({ ...run, endedAt: instantOf(at) })),
    hasEarlierRuns: runs.length > runCount,
  }
}

/** The events of one run stay together, because the next page starts before their time. */
const lastOf = (events: readonly TimedEvent[], count: number): readonly TimedEvent[] => {
  const first = events.at(-count)?.since ?? ''
  return events.filter(({ since }) => since >= first)
}

const nodesOf = (periods: readonly Period[]): HistoryReport['nodes'] => {
  const ofNodes = Map.groupBy(
    periods.filter(({ kind }) => kind === 'node' || kind === 'process'),
    ({ subject }) => subject,
  )
  return [...ofNodes]
    .map(([id, own]) => ({
      id,
      name: findLastName(own),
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
