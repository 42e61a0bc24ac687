import type { AbortCause } from '@restate-preflight/core/host'
import { abortCause } from '../abort-cause.ts'
import type { Clock } from '../clock.ts'
import type { BanHistorySource } from '../select/ban-history.ts'
import type { SnapshotSource } from '../source.ts'
import type { Decide, Moment, NextRead } from './decide.ts'
import type { TimedRead, Timeline } from './timeline.ts'

export interface DriveInput<Progress = never> {
  readonly source: SnapshotSource
  /** Given by a command that stops nodes, if it has a history. */
  readonly history?: BanHistorySource | undefined
  readonly clock: Clock
  /** Fires on interruption and at the deadline of the run. */
  readonly signal: AbortSignal
  /** Called before each pause for which the decision names its progress. */
  readonly onProgress?: ((progress: Progress) => void) | undefined
}

/** Reads and waits as a decision asks, until it has a result. All waiting of the engine happens here, and no judging. */
export const drive = async <Result, Progress = never>(
  first: Decide<Result, Progress>,
  input: DriveInput<Progress>,
): Promise<Result> => {
  const { source, clock, signal } = input
  input.history?.prepare?.()
  let decide = first
  let timeline: Timeline = { startedMs: clock.now(), reads: [] }
  for (;;) {
    const now = momentOf(input)
    const next = decide(timeline, now)
    if (next.kind === 'done') return next.result
    if (source.live && next.progress !== undefined) input.onProgress?.(next.progress)
    if (source.live && next.atMs !== undefined)
      await clock.sleep(Math.max(next.atMs - clock.now(), 0), signal)
    // A read after an interruption would be empty, so the decision is asked whether it still wants one.
    if (signal.aborted && !now.isAborted) continue
    if (next.handOver !== undefined) {
      decide = next.handOver
      timeline = { startedMs: clock.now(), reads: [] }
    }
    timeline = { ...timeline, reads: [...timeline.reads, await read(next, input)] }
  }
}

const momentOf = ({ source, clock, signal }: Omit<DriveInput, 'onProgress'>): Moment => {
  const cause = abortCause(signal)
  return {
    nowMs: clock.now(),
    isAborted: cause !== null,
    interruptedBy: cause === null || cause === 'deadline' ? undefined : cause,
    isLive: source.live,
    random: clock.random(),
  }
}

const read = async (
  { request, deadlineMs }: Pick<NextRead<unknown>, 'request' | 'deadlineMs'>,
  { source, history: recorded, clock, signal: ofRun }: Omit<DriveInput, 'onProgress'>,
): Promise<TimedRead> => {
  const startedMs = clock.now()
  const limit = new AbortController()
  const signal = deadlineMs === undefined ? ofRun : AbortSignal.any([ofRun, limit.signal])
  const timer =
    deadlineMs === undefined
      ? undefined
      : setTimeout(
          () => limit.abort('deadline' satisfies AbortCause),
          Math.min(Math.max(deadlineMs - startedMs, 0), maxTimerMs),
        )
  try {
    const snapshot = await source.collect({ ...request, signal })
    const history = await recorded?.read(snapshot, signal)
    return { request, snapshot, history, startedMs, endedMs: clock.now(), isCutShort: signal.aborted }
  } finally {
    clearTimeout(timer)
  }
}

/** Node.js fires longer timers immediately. */
const maxTimerMs = 2 ** 31 - 1
