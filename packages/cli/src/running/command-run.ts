import type { Settings } from '@restate-preflight/config'
import type { Snapshot } from '@restate-preflight/core'
import { abortCause, signalExitCode } from '@restate-preflight/engine'
import type { ClusterFlags } from '../flags/cluster-flags.ts'
import { interruptible } from '../processes/interruption.ts'
import { type NotStarted, runCommand, type RunOptions } from '../processes/run-command.ts'
import { type Output, writeReport } from '../output/outputs.ts'
import type { Prepared } from '../plugins/prepare.ts'
import { type Progress, showProgress } from '../output/progress.ts'
import { onSameCluster, onSameClusters } from '../advice/same-cluster.ts'
import type { OpenSource } from '../connect/disposable-source.ts'
import { openSource } from '../connect/source.ts'
import { standardStreams, type Streams, type StreamTraits } from '../output/streams.ts'

/** What every command that reads a cluster does at its start and at its end. Until it is disposed, it handles Ctrl-C and SIGTERM. */
export interface CommandRun extends Disposable {
  readonly streams: Streams
  /** Fires on Ctrl-C, SIGTERM or the timeout. */
  readonly signal: AbortSignal
  readonly progress: Progress
  /**
   * The cluster with the custom facts of the plugins, or the snapshot of `--from`.
   * @throws PreflightError RP1001, RP1008, or RP1201 to RP1204.
   */
  open(): Promise<OpenSource>
  /** Runs a command as a step of this run, unless the run is interrupted. Any signal during the command interrupts the run. */
  runStep(command: readonly string[], options: RunOptions): Promise<number | NotStarted>
  /** A copy of a report whose advice reaches the same cluster. A report that does not name its addresses needs `snapshot`. */
  completed<Report extends object>(report: Report, snapshot?: Snapshot): Report
  /** Clears the progress, completes the advice, sets the exit code, and writes the report. */
  finish<Report extends object>(report: Report, end: End<Report>): void
}

/** The flags that a run looks at. A command need not have all of them. */
export interface RunFlags extends ClusterFlags {
  readonly from?: string | undefined
  readonly verbose?: boolean
  readonly 'no-color'?: boolean
}

interface Start {
  /** The loaded plugins; null for a command that runs no checks. */
  readonly prepared: Pick<Prepared, 'collectors'> | null
  /** Default: the timeout in the settings. */
  readonly timeoutMs?: number
  /** Whether the command shows its progress in another way. */
  readonly isSilent?: boolean
  /** The settings of each cluster of the configuration, for `--all`. */
  readonly settingsOf?: (cluster: string | undefined) => Settings
}

interface End<Report> {
  readonly outputs: readonly Output<'pretty' | 'json'>[]
  readonly exitCode: number
  readonly pretty: (report: Report, style: StreamTraits & { readonly verbose: boolean }) => string
  readonly snapshot?: Snapshot
}

/** Starts the timeout. Call it after the command line is validated and the plugins are loaded. */
export const startRun = (flags: RunFlags, settings: Settings, start: Start): CommandRun => {
  const { prepared, timeoutMs = settings.timeoutMs, isSilent = false, settingsOf } = start
  const streams = standardStreams(flags['no-color'])
  const interruption = interruptible(timeoutMs)
  const progress = showProgress({ ...streams.stderr, isTerminal: streams.stderr.isTerminal && !isSilent })
  const completed: CommandRun['completed'] = (report, snapshot) => {
    if (settingsOf !== undefined && hasReports(report)) return onSameClusters(report, flags, settingsOf)
    const addresses = snapshot?.addresses ?? settings.addresses
    return onSameCluster(report, flags, { ...settings, addresses }, snapshot)
  }
  return {
    streams,
    signal: interruption.signal,
    progress,
    open: () => openSource(settings, flags.from, progress, prepared?.collectors ?? []),
    runStep: async (command, options) => {
      // While a command runs, SIGHUP does not end this process.
      using _hangUp = interruption.includeHangUp()
      return await runCommand(command, { ...options, unless: interruption.signal })
    },
    completed,
    finish: (report, { outputs, exitCode, pretty, snapshot }) => {
      progress.done()
      process.exitCode = exitCode
      writeReport(outputs, streams.stdout, completed(report, snapshot), (shown, style) =>
        pretty(shown, { ...style, verbose: flags.verbose === true }),
      )
    },
    [Symbol.dispose]: () => {
      progress.done()
      // The signal may have arrived after the result. A script must not go on all the same.
      const interrupted = signalExitCode(abortCause(interruption.signal))
      if (interrupted !== null) process.exitCode ||= interrupted
      interruption[Symbol.dispose]()
    },
  }
}

const hasReports = (report: object): report is Parameters<typeof onSameClusters>[0] => 'reports' in report
