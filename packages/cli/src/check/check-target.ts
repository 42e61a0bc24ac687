import type { LoadedConfig, Settings } from '@restate-preflight/config'
import {
  abortCause,
  concludeReport,
  type Report,
  type RunResult,
  signalExitCode,
} from '@restate-preflight/engine'
import { type RunFlags, startRun } from '../running/command-run.ts'
import { deliverSignals } from '../processes/signals.ts'
import { checkCluster, type CheckClusterInput } from './check-cluster.ts'
import { loadRunWaivers } from '../plugins/prepare.ts'

/** What `check` and `gate` know once their command line is parsed and their plugins are loaded. */
export interface CheckRequest extends Pick<CheckClusterInput, 'prepared' | 'tool' | 'policy' | 'earlier'> {
  readonly loaded: LoadedConfig
  readonly flags: RunFlags & { readonly record: boolean }
  /** Set to check again until the gate passes. */
  readonly wait?: Wait | undefined
}

interface Wait {
  readonly forMs: number
  /** Called whenever the gate has a new reason not to pass. */
  readonly onObstacle: ((report: Report) => void) | undefined
}

/** Checks the cluster or the snapshot that the user has named. The commands in the advice of the report reach the same cluster. */
export const checkTarget = async (settings: Settings, request: CheckRequest): Promise<RunResult> => {
  const { loaded, flags, wait, ...input } = request
  const { prepared } = input
  const waivers = await loadRunWaivers(loaded, settings, prepared.plugins)
  using run = startRun(flags, settings, { prepared, timeoutMs: wait?.forMs ?? settings.timeoutMs })
  const { streams, signal, progress } = run
  const history = flags.record ? await import('../history/recorder.ts') : undefined
  const onNotPassed = (report: Report, hasChanged: boolean): void => {
    progress.done()
    if (hasChanged) wait?.onObstacle?.(report)
  }
  const { report, recording } = await checkCluster({
    ...input,
    settings,
    waivers,
    open: run.open,
    openRecorder: history && (() => history.openRecorder(settings, streams.stderr)),
    untilPassed: wait && { attemptTimeoutMs: settings.timeoutMs, onNotPassed },
    signal,
    progress,
  })
  await deliverSignals()
  // After a signal, the gate does not pass, even if the report is complete.
  const abortedBy = abortCause(signal)
  const context = { plan: prepared.plan, nowMs: Date.now(), abortedBy }
  const last =
    signalExitCode(abortedBy) === null ? report : concludeReport(report, input.policy ?? settings, context)
  return { report: run.completed(last), recording }
}
