import { instantOf, messageOf, toErrorRecord } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import type { ProblemRecord } from '@restate-preflight/history'
import { stateFromEarlier } from '../alerts/earlier-file.ts'
import { afterRun } from '../alerts/incidents.ts'
import { noIncidents } from '../alerts/state.ts'
import { whenFailed } from '../alerts/without-run.ts'
import type { AlertUpdate } from '../fleet/ledger.ts'
import { profilesIn } from '../fleet/outline.ts'
import type { WatchedCluster, Schedule } from '../setup.ts'
import type { Turn } from '../task.ts'
import { changeAlerts, keepState, describeSchedule } from './alert-changes.ts'
import { show } from './show-results.ts'
import type { TaskContext } from './task-context.ts'

/** Checks a cluster once, records the run with its alerts, and shows it. Rejects if another process has to repeat it. */
export const checkOnce = async (
  context: TaskContext,
  cluster: WatchedCluster,
  schedule: Schedule,
  turn: Turn,
): Promise<void> => {
  const { live, self, log } = context
  const entry = context.entryFor(cluster.key)
  const failures: unknown[] = []
  let report: Report
  try {
    report = await schedule.check({
      runId: turn.id,
      signal: turn.signal,
      watched: {
        cluster: cluster.key,
        schedule: schedule.profile,
        decide: (stored, recorded, fleet, record) =>
          entry.decide(
            stored,
            fleet,
            updateAfter(context, cluster, schedule, cluster.complete(recorded), record),
          ),
      },
      onStatus: (status) => live.update(cluster.name, { status }),
      onUnrecorded: (error) => failures.push(error),
    })
  } catch (error) {
    self.count('check_failures', cluster.name)
    log(`${cluster.name}: the check failed: ${messageOf(error)}`)
    if (!turn.signal.aborted) await alertAboutFailure(context, cluster, schedule, error)
    return
  }
  // An interrupted check says nothing about the cluster.
  if (turn.signal.aborted) return
  const [failure] = failures
  noteRecording(context, failure)
  if (failures.length > 0 && context.isShared) throw failure
  show(context, cluster, schedule.profile, report)
  if (failures.length === 0) entry.saved()
  else entry.keepInMemory(updateAfter(context, cluster, schedule, report))
}

const alertAboutFailure = (
  context: TaskContext,
  cluster: WatchedCluster,
  { profile }: Schedule,
  error: unknown,
): Promise<void> => {
  const { live, clock } = context
  const failedAt = new Map(live.get(cluster.name)?.failedAt).set(profile, clock.now())
  if (profile !== cluster.schedules[0].profile) live.update(cluster.name, { failedAt })
  return changeAlerts(context, cluster.key, (state, outlines) => {
    const subject = describeSchedule(context, cluster, profile, profilesIn(outlines, cluster.key))
    if (!subject.profiles.includes(profile)) return keepState(state)
    return whenFailed(state ?? noIncidents, subject, toErrorRecord(error), instantOf(clock.now()))
  })
}

const updateAfter =
  (
    context: TaskContext,
    cluster: WatchedCluster,
    { profile }: Schedule,
    report: Report,
    record?: ProblemRecord,
  ): AlertUpdate =>
  (state, outlines) => {
    const profiles = profilesIn(outlines, cluster.key)
    // The cluster or the schedule was removed during its check.
    if (!profiles.includes(profile)) return keepState(state)
    const subject = describeSchedule(context, cluster, profile, profiles)
    const received = context.receivers.map(({ id }) => context.earlierAlerts[id]?.[cluster.key])
    return afterRun(state ?? stateFromEarlier(received, subject, report), subject, report, record)
  }

const noteRecording = ({ self, log }: TaskContext, failure: unknown): void => {
  if (failure !== undefined) self.count('history_failures')
  const error = failure === undefined ? null : toErrorRecord(failure)
  const problem = error && `Runs are not recorded: ${error.code} ${error.message}`
  if (self.set('history', problem)) log(problem ?? 'runs are recorded again')
}
