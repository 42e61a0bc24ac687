import { instantOf, messageOf, toErrorRecord } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { shortAnswerOf } from '@restate-preflight/reporters'
import type { History } from '@restate-preflight/history'
import { type EarlierAlerts, stateFromEarlier } from '../alerts/earlier-file.ts'
import {
  afterRun,
  type AlertState,
  noIncidents,
  onlyProfiles,
  type Transition,
  type Watched,
  whenFailed,
  whenOutdated,
} from '../alerts/incidents.ts'
import type { Ledger, AlertUpdate } from '../fleet/ledger.ts'
import type { Receiver } from '../alerts/receivers.ts'
import type { ServeClock } from '../clock.ts'
import { clustersIn, maxAgeIn, type Outlines, profilesIn } from '../fleet/outline.ts'
import type { LiveClusters } from '../live.ts'
import type { SelfReport } from '../self-report.ts'
import type { WatchedCluster, Schedule } from '../setup.ts'
import { checkKey, type Turn } from '../task.ts'

/** What the tasks about clusters use. */
export interface Watching extends Ledger {
  readonly live: LiveClusters
  readonly history: History
  /** Whether other processes work on the same tasks. Then only the history decides about alerts. */
  readonly isShared: boolean
  readonly clock: ServeClock
  /** The configurations of all workers, as this one has last read them. */
  readonly outlines: () => Outlines
  readonly earlierAlerts: EarlierAlerts
  readonly receivers: readonly Receiver[]
  /** The address of the dashboard, without a slash at its end. */
  readonly url: string
  readonly self: SelfReport
  readonly log: (line: string) => void
}

/** Checks a cluster once, records the run with its alerts, and shows it. Rejects if another process has to repeat it. */
export const checkOnce = async (
  watching: Watching,
  cluster: WatchedCluster,
  schedule: Schedule,
  turn: Turn,
): Promise<void> => {
  const { live, self, log } = watching
  const entry = watching.entryFor(cluster.key)
  const failures: unknown[] = []
  let report: Report
  try {
    report = await schedule.check({
      runId: turn.id,
      signal: turn.signal,
      watched: {
        cluster: cluster.key,
        schedule: schedule.profile,
        decide: (stored, recorded, fleet) =>
          entry.decide(stored, fleet, updateAfter(watching, cluster, schedule, cluster.complete(recorded))),
      },
      onStatus: (status) => live.update(cluster.name, { status }),
      onUnrecorded: (error) => failures.push(error),
    })
  } catch (error) {
    self.count('check_failures', cluster.name)
    log(`${cluster.name}: the check failed: ${messageOf(error)}`)
    if (turn.signal.aborted) return
    const failedAt = new Map(live.get(cluster.name)?.failedAt).set(schedule.profile, watching.clock.now())
    if (schedule.profile !== cluster.schedules[0].profile) live.update(cluster.name, { failedAt })
    return change(watching, cluster.key, (state, outlines) => {
      const watched = watchedOf(watching, cluster, schedule.profile, profilesIn(outlines, cluster.key))
      return watched.profiles.includes(schedule.profile)
        ? whenFailed(state ?? noIncidents, watched, toErrorRecord(error), instantOf(watching.clock.now()))
        : unchanged(state)
    })
  }
  // An interrupted check says nothing about the cluster.
  if (turn.signal.aborted) return
  const [failure] = failures
  noteRecording(watching, failure)
  if (failures.length > 0 && watching.isShared) throw failure
  show(watching, cluster, schedule.profile, report)
  if (failures.length === 0) entry.saved()
  else entry.keepInMemory(updateAfter(watching, cluster, schedule, report))
}

/** Makes a report the latest result of a schedule. */
export const show = (
  { live, log }: Pick<Watching, 'live' | 'log'>,
  cluster: WatchedCluster,
  profile: string,
  report: Report,
  ageMs = 0,
): void => {
  const { name, schedules } = cluster
  const isFirst = profile === schedules[0].profile
  const { report: first = null, others = [] } = live.get(name) ?? {}
  const before = isFirst ? first : others.find(({ run }) => run.profile === profile)
  if (report.verdict !== before?.verdict)
    log(`${name}${isFirst ? '' : ` (${profile})`}: ${report.verdict}, ${shortAnswerOf(report)}`)
  live.update(
    name,
    isFirst ? { status: report, report } : { others: [...others.filter((one) => one !== before), report] },
    ageMs,
  )
}

/**
 * Shows the recorded results of the schedules with a cron expression, whose next run can be days away. Returns their times by the key of
 * their task. If the history cannot be read, the next check reports that.
 */
export const showLastCronRuns = async (
  watching: Watching,
  clusters: readonly WatchedCluster[],
): Promise<ReadonlyMap<string, number>> => {
  const { history, clock } = watching
  const times = new Map<string, number>()
  if (!clusters.some(({ schedules }) => schedules.some(({ cron }) => cron !== undefined))) return times
  for (const { cluster: key, schedule, run, at } of await history.watch.latestRuns().catch(() => [])) {
    const cluster = clusters.find((one) => one.key === key)
    if (cluster?.schedules.find(({ profile }) => profile === schedule)?.cron === undefined) continue
    const report = await history.report(run).catch(() => null)
    if (report === null) continue
    show(watching, cluster, schedule, cluster.complete(report), Math.max(clock.now() - at, 0))
    times.set(checkKey(key, schedule), at)
  }
  return times
}

/** Reports the clusters whose checks no longer end. `watchedMs` is the time in which this process could have received a result. */
export const reportOutdated = async (
  watching: Watching,
  clusters: readonly WatchedCluster[],
  watchedMs: number,
): Promise<void> => {
  const { live, clock } = watching
  for (const cluster of clusters) {
    const maxAgeMs = maxAgeIn(watching.outlines(), cluster.key)
    if (Math.min(live.ageOf(cluster.name), watchedMs) <= maxAgeMs) continue
    const checkedAt = live.get(cluster.name)?.report?.run.endedAt ?? instantOf(clock.now() - watchedMs)
    await change(watching, cluster.key, (state, outlines) => {
      const profiles = profilesIn(outlines, cluster.key)
      const [first] = profiles
      if (first === undefined) return unchanged(state)
      const times = { checkedAt, now: instantOf(clock.now()), maxAgeMs }
      return whenOutdated(state ?? noIncidents, watchedOf(watching, cluster, first, profiles), times)
    })
    // Open pages show that the result is outdated.
    live.update(cluster.name, {})
  }
}

/** Returns a function that closes the incidents of the clusters that workers have had, and that none has any more. */
export const removalCloser = (watching: () => Watching): (() => Promise<void>) => {
  const seen = new Set(clustersIn(watching().outlines()))
  return async () => {
    const { outlines, clock, log } = watching()
    const current = clustersIn(outlines())
    for (const key of current) seen.add(key)
    try {
      for (const key of seen.difference(current)) {
        await change(watching(), key, (state, all) =>
          clustersIn(all).has(key)
            ? unchanged(state)
            : onlyProfiles(state ?? noIncidents, [], instantOf(clock.now())),
        )
        seen.delete(key)
      }
    } catch {
      log('the incidents of removed clusters could not be closed yet')
    }
  }
}

const change = async (
  { history, entryFor, isShared }: Watching,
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

const updateAfter =
  (watching: Watching, cluster: WatchedCluster, { profile }: Schedule, report: Report): AlertUpdate =>
  (state, outlines) => {
    const profiles = profilesIn(outlines, cluster.key)
    // The cluster or the schedule was removed during its check.
    if (!profiles.includes(profile)) return unchanged(state)
    const watched = watchedOf(watching, cluster, profile, profiles)
    const received = watching.receivers.map(({ id }) => watching.earlierAlerts[id]?.[cluster.key])
    return afterRun(state ?? stateFromEarlier(received, watched, report), watched, report)
  }

const unchanged = (state: AlertState | null): Transition => ({ state: state ?? noIncidents, alerts: [] })

/** An alert waits at most this long for the next check. */
const soonMs = 5 * 60_000

const watchedOf = (
  { url, clock }: Watching,
  { name, schedules }: WatchedCluster,
  profile: string,
  profiles: readonly string[],
): Watched => {
  const { cron, intervalMs, failsOn } = schedules.find((one) => one.profile === profiles[0]) ?? schedules[0]
  const pauseMs = cron === undefined ? intervalMs : cron.next(clock.now()) - clock.now()
  return {
    cluster: name,
    profile,
    profiles,
    failsSoon: pauseMs <= soonMs ? failsOn : null,
    link: `${url}/clusters/${encodeURIComponent(name)}`,
  }
}

const noteRecording = ({ self, log }: Watching, failure: unknown): void => {
  if (failure !== undefined) self.count('history_failures')
  const error = failure === undefined ? null : toErrorRecord(failure)
  const problem = error && `Runs are not recorded: ${error.code} ${error.message}`
  if (self.set('history', problem)) log(problem ?? 'runs are recorded again')
}
