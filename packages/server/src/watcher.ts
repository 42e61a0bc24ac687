import { toErrorRecord } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import type { History } from '@restate-preflight/history'
import { type EarlierAlerts, stateFromEarlier } from './alerts/earlier-file.ts'
import { afterRun, noIncidents, onlyProfiles, type Watched, whenOutdated } from './alerts/incidents.ts'
import type { Ledger, Step } from './alerts/ledger.ts'
import type { Receiver } from './alerts/receivers.ts'
import type { LiveClusters } from './live.ts'
import type { SelfReport } from './self-report.ts'
import { maxAgeOf, type Probe, type Schedule } from './setup.ts'
import { answerIn } from './summary.ts'
import type { Turn } from './task.ts'

/** What the tasks about clusters use. */
export interface Watching extends Ledger {
  readonly live: LiveClusters
  readonly history: History
  /** Whether other processes work on the same tasks. Then only the history decides about alerts. */
  readonly isShared: boolean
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
  probe: Probe,
  schedule: Schedule,
  turn: Turn,
): Promise<void> => {
  const { live, self, log } = watching
  const entry = watching.entryFor(probe.key)
  const failures: unknown[] = []
  let report: Report
  try {
    report = await schedule.check({
      runId: turn.id,
      signal: turn.signal,
      watched: {
        cluster: probe.key,
        schedule: schedule.profile,
        decide: (stored, recorded) =>
          entry.decide(stored, stepAfter(watching, probe, schedule, probe.complete(recorded))),
      },
      onStatus: (status) => live.update(probe.name, { status }),
      onUnrecorded: (error) => failures.push(error),
    })
  } catch (error) {
    self.count('check_failures', probe.name)
    return log(`${probe.name}: the check failed: ${error instanceof Error ? error.message : String(error)}`)
  }
  // An interrupted check says nothing about the cluster.
  if (turn.signal.aborted) return
  const [failure] = failures
  noteRecording(watching, failure)
  if (failures.length > 0 && watching.isShared) throw failure
  show(watching, probe, schedule.profile, report)
  if (failures.length === 0) entry.saved()
  else entry.keepInMemory(stepAfter(watching, probe, schedule, report))
}

/** Makes a report the latest result of a schedule. */
export const show = (
  { live, log }: Pick<Watching, 'live' | 'log'>,
  probe: Probe,
  profile: string,
  report: Report,
): void => {
  const { name, schedules } = probe
  const isFirst = profile === schedules[0].profile
  const { report: first = null, others = [] } = live.get(name) ?? {}
  const before = isFirst ? first : others.find(({ run }) => run.profile === profile)
  if (report.verdict !== before?.verdict)
    log(`${name}${isFirst ? '' : ` (${profile})`}: ${report.verdict}, ${answerIn(report)}`)
  live.update(
    name,
    isFirst ? { status: report, report } : { others: [...others.filter((one) => one !== before), report] },
  )
}

/** Reports the clusters whose checks no longer end. Before `watchedSince`, this process could not have received a result. */
export const reportOutdated = async (
  watching: Watching,
  probes: readonly Probe[],
  watchedSince: number,
): Promise<void> => {
  const now = new Date()
  for (const probe of probes) {
    const checkedAt =
      watching.live.get(probe.name)?.report?.run.endedAt ?? new Date(watchedSince).toISOString()
    if (now.getTime() - Math.max(Date.parse(checkedAt), watchedSince) <= maxAgeOf(probe)) continue
    const watched = watchedOf(watching, probe, probe.schedules[0])
    await change(watching, probe, (state) =>
      whenOutdated(state ?? noIncidents, watched, checkedAt, now.toISOString()),
    )
    // Open pages show that the result is outdated.
    watching.live.update(probe.name, {})
  }
}

/** Closes the incidents of the clusters and schedules that a new configuration no longer has. */
export const closeRemoved = async (
  watching: Watching,
  before: readonly Probe[],
  probes: readonly Probe[],
): Promise<void> => {
  for (const probe of before) {
    const kept = probes.find(({ key }) => key === probe.key)?.schedules.map(({ profile }) => profile) ?? []
    if (probe.schedules.every(({ profile }) => kept.includes(profile))) continue
    await change(watching, probe, (state) =>
      onlyProfiles(state ?? noIncidents, kept, new Date().toISOString()),
    )
  }
}

const change = async (
  { history, entryFor, isShared }: Watching,
  { key }: Probe,
  step: Step,
): Promise<void> => {
  const entry = entryFor(key)
  try {
    await history.watch.change(key, (stored) => entry.decide(stored, step))
    entry.saved()
  } catch (error) {
    if (isShared) throw error
    entry.keepInMemory(step)
  }
}

const stepAfter =
  (watching: Watching, probe: Probe, schedule: Schedule, report: Report): Step =>
  (state) => {
    // The cluster was removed during its check.
    if (watching.live.get(probe.name) === undefined)
      return onlyProfiles(state ?? noIncidents, [], report.run.endedAt)
    const watched = watchedOf(watching, probe, schedule)
    const profiles = probe.schedules.map(({ profile }) => profile)
    const received = watching.receivers.map(({ id }) => watching.earlierAlerts[id]?.[probe.key])
    // The schedules may have changed while no process was running.
    const closed = onlyProfiles(
      state ?? stateFromEarlier(received, watched, report),
      profiles,
      report.run.endedAt,
    )
    const next = afterRun(closed.state, watched, report)
    return { state: next.state, alerts: [...closed.alerts, ...next.alerts] }
  }

const watchedOf = ({ url }: Watching, { name, schedules }: Probe, { profile }: Schedule): Watched => ({
  cluster: name,
  profile,
  firstProfile: schedules[0].profile,
  link: `${url}/clusters/${encodeURIComponent(name)}`,
})

const noteRecording = ({ self, log }: Watching, failure: unknown): void => {
  if (failure !== undefined) self.count('history_failures')
  const error = failure === undefined ? null : toErrorRecord(failure)
  const problem = error && `Runs are not recorded: ${error.code} ${error.message}`
  if (self.set('history', problem)) log(problem ?? 'runs are recorded again')
}
