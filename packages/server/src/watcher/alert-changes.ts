import { type AlertState, noIncidents, type Transition, type WatchedSchedule } from '../alerts/state.ts'
import type { AlertUpdate } from '../fleet/ledger.ts'
import type { WatchedCluster } from '../setup.ts'
import type { TaskContext } from './task-context.ts'

/** Applies an update in the history. A single process falls back to its memory. */
export const changeAlerts = async (
  { history, entryFor, isShared }: TaskContext,
  key: string,
  update: AlertUpdate,
): Promise<void> => {
  const entry = entryFor(key)
  try {
    await history.watch.change(key, (stored, fleet) => entry.decide(stored, fleet, update))
    entry.saved()
  } catch (error) {
    if (isShared) throw error
    entry.keepInMemory(update)
  }
}

export const keepState = (state: AlertState | null): Transition => ({
  state: state ?? noIncidents,
  alerts: [],
})

/** An alert waits at most this long for the next check. */
const soonMs = 5 * 60_000

export const describeSchedule = (
  { url, clock }: TaskContext,
  { name, schedules }: WatchedCluster,
  profile: string,
  profiles: readonly string[],
): WatchedSchedule => {
  const { cron, intervalMs, failsOn } = schedules.find((one) => one.profile === profiles[0]) ?? schedules[0]
  const pauseMs = cron === undefined ? intervalMs : cron.next(clock.now()) - clock.now()
  return {
    cluster: name,
    profile,
    profiles,
    failsSoon: pauseMs <= soonMs ? failsOn : null,
    url,
  }
}
