import { facts, type NodeState, type RecordedHistory, type Snapshot } from '@restate-preflight/core'
import { type DailyCount, isSilent } from '@restate-preflight/core/helpers'
import {
  collectedAt,
  dayMs,
  hourMs,
  type LimitArrival,
  ofCluster,
  withFacts,
} from '@restate-preflight/core/host'
import type { ForecastReport } from '@restate-preflight/engine'
import { median } from 'simple-statistics'
import type { History, RecordedCluster, Sample } from '../store/history.ts'
import { restartsIn } from '../timeline/history-report.ts'
import { forecastWindowMs } from './forecast.ts'
import { forecastReport, maxSampleAgeMs } from './forecast-report.ts'
import { samplesOf } from './samples-of.ts'

/** A total that was read longer ago is not the one at the start of a day. */
const maxAgeMs = 6 * hourMs
/** Days before the last one that are needed to know a usual day. */
const minDays = 3

/** Adds what earlier runs have recorded, for checks that use `facts.history`. */
export const withRecordedHistory = (snapshot: Snapshot, value: RecordedHistory): Snapshot =>
  withFacts(snapshot, ofCluster(facts.history, collectedAt(value, snapshot.endedAt)))

/** Reads what runs have recorded about a cluster until `now`. */
export type HistoryReader = (
  history: History,
  cluster: RecordedCluster,
  until: { readonly now: number; readonly diskCapacityBytes: number | null },
) => Promise<RecordedHistory>

/** Creates a reader that computes growth only once an hour: it uses the numbers of each hour, and is expensive for a process that checks often. */
export const historyReader = (): HistoryReader => {
  let last: { readonly cluster: number; readonly hour: number; readonly growth: Growth } | undefined
  return async (history, cluster, { now, diskCapacityBytes }) => {
    const hour = Math.floor(now / hourMs)
    if (last?.cluster !== cluster.id || last.hour !== hour)
      last = { cluster: cluster.id, hour, growth: await growthOf(history, cluster, now, diskCapacityBytes) }
    return { ...(await countFailures(history, cluster, now)), ...last.growth }
  }
}

type Failures = Pick<RecordedHistory, 'nodes' | 'lostContacts'>
type Growth = Omit<RecordedHistory, keyof Failures>

const growthOf = async (
  history: History,
  cluster: RecordedCluster,
  now: number,
  diskCapacityBytes: number | null,
): Promise<Growth> => {
  const runs = await history.hourlyNumbers(cluster.id, now - forecastWindowMs)
  // After a pause, a forecast of that time says nothing about the current state.
  const isCurrent = now - cluster.lastRunAt < maxSampleAgeMs
  const { forecasts } = isCurrent
    ? await forecastReport(history, cluster, diskCapacityBytes)
    : { forecasts: [] }
  return {
    elections: dailyCount(samplesOf(runs, 'elections', null), now),
    leaderChanges: dailyCount(samplesOf(runs, 'leader-changes', null), now),
    limits: limitsOf(forecasts),
    growingLogs: forecasts.flatMap(({ log }) => log ?? []),
  }
}

const countFailures = async (history: History, cluster: RecordedCluster, now: number): Promise<Failures> => {
  const from = now - dayMs
  const periods = await history.periods(cluster.id, { from, kinds: ['cluster', 'node', 'process'] })
  const ofNodes = periods.filter(({ kind }) => kind !== 'cluster')
  const nodes: Record<string, Failures['nodes'][string]> = {}
  for (const [node, own] of Map.groupBy(ofNodes, ({ subject }) => subject)) {
    // A process that was last seen before the hour may also have ended before it.
    const restartsInHour = restartsIn(own.filter(({ until }) => until >= now - hourMs))
    nodes[node] = {
      restarts: restartsIn(own),
      outages: own.filter(({ value, since }) => isSilent(value as NodeState) && since >= from).length,
      ...(restartsInHour > 0 && { restartsInHour }),
    }
  }
  return {
    nodes,
    lostContacts: periods.filter(({ value, since }) => value === 'no-contact' && since >= from).length,
  }
}

/**
 * Null if the last day or fewer than three days before it are known. The change during a gap in the history belongs to no single day.
 * Runs that could not read all parts have a lower total.
 */
const dailyCount = (totals: readonly Sample[], now: number): DailyCount | null => {
  const totalAt = (time: number) =>
    totals.some(({ at }) => at <= time && at > time - maxAgeMs)
      ? Math.max(...totals.filter(({ at }) => at <= time).map(({ value }) => value))
      : NaN
  const days = Math.floor((now - (totals[0]?.at ?? now)) / dayMs)
  const [lastDay = NaN, ...before] = Array.from(
    { length: days },
    (_, day) => totalAt(now - day * dayMs) - totalAt(now - (day + 1) * dayMs),
  )
  const known = before.filter((count) => !Number.isNaN(count))
  return Number.isNaN(lastDay) || known.length < minDays ? null : { lastDay, usual: median(known) }
}

/** The limits of certificates are known without a history. */
const limitsOf = (forecasts: ForecastReport['forecasts']): RecordedHistory['limits'] => {
  const arrivals = forecasts.flatMap(({ metric, node, limitReached }) =>
    limitReached === null || metric.id === 'certificate-lifetime'
      ? []
      : [{ metric: metric.id, arrival: { node, ...limitReached } satisfies LimitArrival }],
  )
  return Object.fromEntries(
    [...Map.groupBy(arrivals, ({ metric }) => metric)].map(([metric, own]) => [
      metric,
      own.map(({ arrival }) => arrival),
    ]),
  )
}
