/** A call of the service, as seen by the caller. After a broken connection, another attempt is part of the same call. */
export interface Call {
  readonly partition: number
  /** The first node that it was sent to; undefined if all were down. */
  readonly node: string | undefined
  readonly beganMs: number
  readonly answeredMs: number | null
  /** When the caller gave up. */
  readonly givenUpMs: number | null
}

/** A change to the cluster. */
export interface Intervention {
  readonly text: string
  readonly beganMs: number
  /** Null while it is in progress. */
  readonly endedMs: number | null
  /** Whether the cluster is healthy after it. */
  readonly heals: boolean
}

/** A run of the tool. */
export interface Run {
  readonly beganMs: number
  readonly endedMs: number
  /** Null if it was ended by a signal or by the timeout. */
  readonly exitCode: number | null
  readonly timedOut: boolean
  /** Whether all servers were running and not stopped at the end of the run. */
  readonly allUp: boolean
}

export interface Record {
  readonly calls: readonly Call[]
  readonly interventions: readonly Intervention[]
}

export type Truthfulness =
  | { readonly kind: 'right' }
  | { readonly kind: 'false pass'; readonly partitions: readonly number[] }
  | { readonly kind: 'false alarm' | 'inconclusive' | 'crash' | 'hang' }

/** A call from before the run must still be unanswered this long after it. */
export const graceMs = 3_000
/** Time within which a call from after the run must be answered. */
export const answerMs = 10_000
/** How long the cluster must have been healthy before a failure counts as a false alarm. */
const calmMs = 40_000
/**
 * Admin nodes collect the state of the cluster about once a second, so the tool cannot know about changes in this time before its
 * end.
 */
const unseenMs = 2_000
/** Calls that take longer are not considered healthy. */
export const slowMs = 5_000

/**
 * Compares the result of a run with the results of the callers. Call it at least `answerMs` after the start of the last call that
 * counts.
 */
export const verdictOn = (run: Run, record: Record): Truthfulness => {
  if (run.timedOut) return { kind: 'hang' }
  switch (run.exitCode) {
    case 0: {
      const partitions = standing(run, record)
      return partitions.length > 0 ? { kind: 'false pass', partitions } : { kind: 'right' }
    }
    case 1:
      return isCalm(run, record) ? { kind: 'false alarm' } : { kind: 'right' }
    case 3:
      return isCalm(run, record) ? { kind: 'inconclusive' } : { kind: 'right' }
    default:
      return { kind: 'crash' }
  }
}

/** Partitions with an unanswered call from before the run. If the run passed, the result may be wrong. */
export const suspects = (
  { beganMs }: Pick<Run, 'beganMs'>,
  { calls }: Record,
  nowMs: number,
): readonly number[] => partitionsOf(pendingSince(beganMs, calls, nowMs))

/**
 * Partitions that answered neither calls from before the run nor calls from after it, through the same node, while the cluster was
 * not changed.
 */
const standing = (run: Run, record: Record): readonly number[] => {
  const lastMs = run.endedMs + graceMs + answerMs
  const knownMs = Math.min(run.beganMs, run.endedMs - unseenMs)
  if (record.interventions.some((one) => one.beganMs <= lastMs && (one.endedMs ?? Infinity) >= knownMs))
    return []
  const later = record.calls.filter(
    ({ beganMs }) => beganMs >= run.endedMs && beganMs <= run.endedMs + graceMs,
  )
  const hung = pendingSince(run.beganMs, record.calls, run.endedMs + graceMs).filter(
    ({ partition, node }) => {
      const all = later.filter((call) => call.partition === partition)
      const throughSame = all.filter((call) => call.node === node)
      const after = throughSame.length > 0 ? throughSame : all
      return after.length > 0 && after.every((call) => isOpen(call, call.beganMs + answerMs))
    },
  )
  return partitionsOf(hung)
}

/** Whether all nodes were running and all calls were answered from `calmMs` before the run until its end. */
export const isCalm = (run: Run, { calls, interventions }: Record): boolean => {
  const sinceMs = run.beganMs - calmMs
  const last = interventions.findLast(({ beganMs }) => beganMs <= run.endedMs)
  const during = calls.filter((call) => call.beganMs <= run.endedMs && !isOver(call, sinceMs))
  return (
    run.allUp &&
    last?.heals === true &&
    last.endedMs !== null &&
    last.endedMs <= sinceMs &&
    during.length > 0 &&
    during.every(({ beganMs, answeredMs }) => answeredMs !== null && answeredMs - beganMs <= slowMs)
  )
}

const pendingSince = (beforeMs: number, calls: readonly Call[], nowMs: number): readonly Call[] =>
  calls.filter((call) => call.beganMs < beforeMs && isOpen(call, nowMs))

const endOf = ({ answeredMs, givenUpMs }: Call): number => answeredMs ?? givenUpMs ?? Infinity
const isOver = (call: Call, atMs: number): boolean => endOf(call) < atMs
const isOpen = (call: Call, atMs: number): boolean => call.beganMs <= atMs && endOf(call) > atMs

const partitionsOf = (calls: readonly Call[]): readonly number[] =>
  [...new Set(calls.map(({ partition }) => partition))].sort((one, other) => one - other)
