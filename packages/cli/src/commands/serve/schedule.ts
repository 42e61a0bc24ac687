import { hash } from 'node:crypto'
import type { LoadedConfig, Rhythm, Settings } from '@restate-preflight/config'
import { facts } from '@restate-preflight/core'
import { compareSeverity, hourMs, messageOf } from '@restate-preflight/core/host'
import type { Report, StatusReport } from '@restate-preflight/engine'
import { type History, historyReader } from '@restate-preflight/history'
import type { Schedule } from '@restate-preflight/server'
import { checkCluster } from '../../check/check-cluster.ts'
import { buildClusterFlags } from '../../flags/cluster-flags.ts'
import { recorderIn } from '../../history/recorder.ts'
import { shareLastRun } from '../../history/shared-run.ts'
import { printNotice } from '../../output/notices.ts'
import type { Judging } from '../../check/judging.ts'
import { limitedSignal } from '../../processes/limited-signal.ts'
import { openOrExplain } from '../../connect/open-or-explain.ts'
import { type Prepared, loadRunWaivers } from '../../plugins/prepare.ts'
import { onSameCluster } from '../../advice/same-cluster.ts'
import { buildSnapshotStatus } from '../status/open.ts'

interface ScheduleInput extends Rhythm {
  readonly settings: Settings
  /** Whether to read the trim points of logs once an hour, although no check of the profile needs them. */
  readonly readsTrimPoints: boolean
  readonly loaded: LoadedConfig
  readonly prepared: Prepared
  readonly history: History
  readonly now: () => number
  /** The flags and arguments that can change the result of a check. */
  readonly selection: object
  readonly tool: Omit<Judging['tool'], 'plugins'>
}

/** Checks the cluster in the settings, and records each run. Each check connects again, like a new client of the cluster. */
export const createSchedule = (input: ScheduleInput): Schedule => {
  const { settings, intervalMs, cron, loaded, prepared, history, now, tool } = input
  const reader = historyReader()
  const readHistory: typeof reader = (from, cluster, query) => reader(from, cluster, { ...query, now: now() })
  const completed = completerOf(settings)
  /** The history keeps one number for each hour. */
  let hourWithTrimPoints: number | undefined
  // An audit reads every value, because it also looks for damage that leaves the version as it is.
  const largeValues = settings.costly ? undefined : new Map()
  return {
    profile: settings.profile,
    intervalMs,
    cron,
    timeoutMs: settings.timeoutMs,
    variant: variantOf(input),
    failsOn: ({ check, severity }) =>
      settings.failOn !== 'never' &&
      compareSeverity(severity, settings.failOn) >= 0 &&
      prepared.plan.planned.some((one) => one.check.id === check && one.advisory !== true),
    check: async ({ runId, signal: stopped, watched, onStatus, onUnrecorded }) => {
      using limited = limitedSignal(stopped, settings.timeoutMs)
      const { signal } = limited
      const hour = Math.floor(now() / hourMs)
      const needsTrimPoints = input.readsTrimPoints && hour !== hourWithTrimPoints
      const { report, recording } = await checkCluster({
        settings,
        prepared,
        // Read again, because waivers are added and expire.
        waivers: await loadRunWaivers(loaded, settings, prepared.plugins, now()),
        tool,
        open: async () => {
          const source = await openOrExplain(settings, prepared.collectors, now)
          return { ...source, collect: (request) => source.collect({ ...request, largeValues }) }
        },
        now,
        also: [facts.memberReads, facts.stored, ...(needsTrimPoints ? [facts.trimPoint] : [])],
        isFrequent: !settings.costly,
        openRecorder: () => recorderIn(history, settings, { readHistory, watched, onFailure: onUnrecorded }),
        shouldRecord: () => !stopped.aborted,
        runId,
        signal,
        // Without a pause, the report follows immediately.
        onPause: (snapshot) =>
          onStatus(completed(buildSnapshotStatus(snapshot, settings, { tool, withStore: false, signal }))),
      })
      await shareLastRun(history, settings, recording).catch(warnAboutSharing)
      if (report.cluster.fingerprint !== null) hourWithTrimPoints = hour
      return completed(report)
    },
  }
}

/** The guard then compares with an older run. */
const warnAboutSharing = (error: unknown): void =>
  printNotice(`The run was not passed to the guard: ${messageOf(error)}`)

/** Other clusters, and the settings of the process itself, do not affect a check. The environment can set the connection. */
const variantOf = ({ settings, loaded, prepared, selection, tool }: ScheduleInput): string => {
  const { clusters, serve: _serve, history: _history, plugins: _plugins, ...common } = loaded.config
  const { schedules: _schedules, ...own } = clusters?.[settings.cluster ?? ''] ?? {}
  const { addresses, adminUrl, namespace } = settings
  const plugins = prepared.plugins.map(({ name, version }) => [name, version])
  return hash(
    'sha256',
    JSON.stringify([common, own, addresses, adminUrl, namespace, selection, plugins, tool.version]),
  )
}

/** Makes the commands in a report reach the cluster in the settings. Readers of the dashboard may not have the configuration. */
export const completerOf =
  (settings: Settings) =>
  <R extends Report | StatusReport>(report: R): R =>
    onSameCluster(report, buildClusterFlags(settings), { ...settings, isServed: true })
