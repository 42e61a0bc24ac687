import { list } from '@restate-preflight/core'
import { elapsed } from '@restate-preflight/core/host'
import { clockToleranceMs } from '../clock.ts'
import type { FleetMember } from './roster.ts'

/** A running serve worker, as `/api/workers` lists it. Fields are only added. */
export interface ServeWorkerSummary {
  /** Its host and port. */
  readonly name: string
  readonly labels: readonly string[]
  /** The same for workers with the same configuration. */
  readonly configuration: string
  /** Whether it has the configuration that counts where workers differ. */
  readonly newest: boolean
  /** How far its clock is ahead of the database; negative if it is behind. */
  readonly clockAheadSeconds: number
}

/** The running workers, those with the newest configuration first. */
export const listServeWorkers = (members: readonly FleetMember[]): readonly ServeWorkerSummary[] =>
  members
    .filter(({ isActive }) => isActive)
    .map(({ name, labels, configuration, rank, clockAheadMs }) => ({
      name,
      labels,
      configuration: configuration.id,
      newest: rank === members[0]?.rank,
      clockAheadSeconds: Math.round(clockAheadMs / 1_000),
    }))

/** Null if all workers have the same configuration. */
export const differenceAmong = (workers: readonly ServeWorkerSummary[]): string | null => {
  const names = (isNewest: boolean) =>
    list(workers.filter(({ newest }) => newest === isNewest).map(({ name }) => name))
  if (workers.every(({ newest }) => newest)) return null
  return `The configuration of ${names(false)} differs from the newer one of ${names(true)}, which counts where they differ. Unless an update is in progress, give all workers the same configuration.`
}

/** Null if all clocks agree with the database. */
export const wrongClocksAmong = (workers: readonly ServeWorkerSummary[]): string | null => {
  const wrong = workers
    .map(({ name, clockAheadSeconds }) => ({ name, aheadMs: clockAheadSeconds * 1_000 }))
    .filter(({ aheadMs }) => Math.abs(aheadMs) > clockToleranceMs)
    .map(
      ({ name, aheadMs }) =>
        `The clock of ${name} is ${elapsed(Math.abs(aheadMs))} ${aheadMs > 0 ? 'ahead of' : 'behind'} the database.`,
    )
  if (wrong.length === 0) return null
  return `${wrong.join(' ')} Checks and alerts use the time of the database. Synchronize the clocks, for example with NTP.`
}
