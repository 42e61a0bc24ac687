import { randomUUID } from 'node:crypto'
import type { Settings } from '@restate-preflight/config'
import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { markReportedLosses } from '@restate-preflight/core/host'
import {
  comparedWith,
  concludeReport,
  type RunInput,
  type RunResult,
  runChecks,
  type WaiverSet,
} from '@restate-preflight/engine'
import { describeCustomChecks } from '../plugins/custom-results.ts'
import { openHistoryOfRun } from '../history/ban-history.ts'
import type { Recorder } from '../history/recorder.ts'
import { type Judging, judgingOf } from './judging.ts'
import { throughKnownNodes } from '../connect/known-nodes.ts'
import { openOrExplain } from '../connect/open-or-explain.ts'
import type { Prepared } from '../plugins/prepare.ts'
import type { Progress } from '../output/progress.ts'
import type { OpenSource } from '../connect/disposable-source.ts'

export interface CheckClusterInput extends Pick<
  RunInput,
  'also' | 'isFrequent' | 'signal' | 'clock' | 'onPause' | 'untilPassed'
> {
  readonly settings: Settings
  readonly prepared: Prepared
  readonly waivers: WaiverSet | undefined
  readonly tool: Omit<Judging['tool'], 'plugins'>
  /** Opens the cluster or a saved snapshot. */
  readonly open: () => Promise<OpenSource>
  /** Opens the history; undefined if the run is not recorded. */
  readonly openRecorder?: (() => Recorder) | undefined
  /** Whether to record the run once it has ended. Default: always. */
  readonly shouldRecord?: () => boolean
  /** The snapshot to compare with, instead of the last recorded one. */
  readonly earlier?: Snapshot | undefined
  /** Default: the policy in the settings. */
  readonly policy?: RunInput['policy']
  /** Default: a random ID. */
  readonly runId?: string
  readonly progress?: Progress
  /** The clock for nodes that are only known from the history. Default: that of this machine. */
  readonly now?: () => number
}

/** Checks a cluster and records the run. The report of a recorded run has the history of its findings. */
export const checkCluster = async (input: CheckClusterInput): Promise<RunResult> => {
  const { settings, prepared, waivers, tool, earlier, progress, shouldRecord = () => true } = input
  await using opened = await input.open()
  await using recorder = input.openRecorder?.()
  await using reached =
    recorder &&
    throughKnownNodes(opened, {
      settings,
      recordedOf: recorder.recordedOf,
      open: (widened) => openOrExplain(widened, prepared.collectors, input.now),
    })
  const read = reached ?? opened
  const source = recorder?.comparing(read) ?? read
  const policy = input.policy ?? settings
  const result = await runChecks({
    ...judgingOf(settings, prepared, waivers, tool),
    policy,
    source: earlier === undefined ? source : comparedWith(source, earlier),
    // A recorded run is compared anyway.
    history: recorder === undefined ? openHistoryOfRun(opened, settings, prepared) : undefined,
    findHistoryError: recorder && (() => recorder.error()),
    also: input.also ?? [],
    isFrequent: input.isFrequent,
    runId: input.runId ?? randomUUID(),
    signal: input.signal,
    clock: input.clock,
    untilPassed: input.untilPassed,
    onWait: progress?.waiting,
    onSettling: progress?.settling,
    onPause: input.onPause,
  })
  progress?.done()
  const checks = prepared.plugins.flatMap((plugin) => plugin.checks)
  const recording = markReportedLosses(result.recording, result.report, checks)
  const registered = valueOf(recording, facts.services)?.map(({ name }) => name)
  const described = describeCustomChecks(result.report, prepared, settings, { registered })
  if (recorder === undefined || !shouldRecord()) return { report: described, recording }

  const report = await recorder.record({ report: described, recording }, checks)
  const error = recorder.error()
  if (error === null || report.history !== undefined) return { report, recording }
  const unrecorded = { ...report, history: { failed: 'record', error, notChecked: [] } } as const
  const context = { plan: prepared.plan, nowMs: (input.now ?? Date.now)() }
  return { report: concludeReport(unrecorded, policy, context), recording }
}
