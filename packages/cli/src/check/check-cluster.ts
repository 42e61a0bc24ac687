import { randomUUID } from 'node:crypto'
import type { Settings } from '@restate-preflight/config'
import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { markReportedLosses } from '@restate-preflight/core/host'
import {
  comparedWith,
  type RunInput,
  type RunResult,
  runChecks,
  type WaiverSet,
  withUnreadHistory,
  withUnrecordedRun,
} from '@restate-preflight/engine'
import { withCustomNotes } from '../plugins/custom-notes.ts'
import type { Recorder } from '../history/recorder.ts'
import { type Judging, judgingOf } from './judging.ts'
import { throughKnownNodes } from '../connect/known-nodes.ts'
import { openOrExplain } from '../connect/open-or-explain.ts'
import type { Prepared } from '../plugins/prepare.ts'
import { withSkippedRequired } from './skipped-required.ts'
import type { Progress } from '../output/progress.ts'
import type { OpenSource } from '../connect/disposable-source.ts'

export interface CheckClusterInput extends Pick<
  RunInput,
  'also' | 'isFrequent' | 'signal' | 'onPause' | 'untilPassed'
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
  await using opened = await openForRun(input)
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
    also: input.also ?? [],
    isFrequent: input.isFrequent,
    runId: input.runId ?? randomUUID(),
    signal: input.signal,
    untilPassed: input.untilPassed,
    onWait: progress?.waiting,
    onSettling: progress?.settling,
    onPause: input.onPause,
  })
  progress?.done()
  const recording = markReportedLosses(result.recording, result.report)
  let { report } = result
  const readError = recorder?.error() ?? null
  if (readError !== null)
    report = withUnreadHistory(report, readError, {
      planned: prepared.plan.planned,
      snapshot: recording,
      policy,
    })
  else if (recorder !== undefined && lacksEarlierRun(result, prepared))
    report = { ...report, firstRecordedRun: true }
  report = withCustomNotes(withSkippedRequired(report, prepared, settings), prepared, settings)
  if (recorder === undefined || !shouldRecord()) return { report, recording }

  report = await recorder.record({ report, recording })
  const recordError = recorder.error()
  if (recordError !== null) report = withUnrecordedRun(report, recordError, policy)
  return { report, recording }
}

/** A recorded run is compared anyway. */
const openForRun = async ({
  open,
  openRecorder,
  settings,
  prepared,
}: CheckClusterInput): Promise<OpenSource> => {
  if (settings.gate !== 'maintenance' || openRecorder !== undefined) return open()
  const { compareForBans } = await import('../history/compare-for-bans.ts')
  const { planned, unplannedGuards = [] } = prepared.plan
  return compareForBans(await open(), {
    settings,
    config: prepared.config,
    checks: [...planned, ...unplannedGuards],
  })
}

/** A cluster that does not answer may only not have been recognized in the history. */
const lacksEarlierRun = ({ report, recording }: RunResult, { plan }: Prepared): boolean =>
  report.cluster.lifecycle.state !== 'no-contact' &&
  valueOf(recording, facts.earlierSnapshot) === undefined &&
  plan.planned.some(({ check }) => check.phase === 'compared')
