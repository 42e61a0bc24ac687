import { type Call, graceMs, type Run, slowMs } from '@restate-preflight/local-cluster/harness'

/** A call of a handler, as seen by the caller. */
export interface ServiceCall {
  readonly handler: string
  readonly beganMs: number
  readonly endedMs: number | null
  /** Null while the call is open, and if the caller got what it expected, which can be a terminal error. */
  readonly error: string | null
}

/** A fault of services. */
export interface Breakage {
  readonly text: string
  readonly beganMs: number
  readonly repairedMs: number | null
}

export interface ServiceRecord {
  /** The calls to all partitions. */
  readonly calls: readonly Call[]
  readonly serviceCalls: readonly ServiceCall[]
  readonly breakages: readonly Breakage[]
}

type Span = Pick<Run, 'beganMs' | 'endedMs'>

/** How long callers must have failed before a pass is wrong, or succeeded before an alarm is wrong. */
export const noticeMs = 10_000
export const blipMs = 6_000
/** A busy machine can make a blip longer than planned. It then counts as a fault. */
const longestBlipMs = blipMs + 1_000
/** The time for a call that meets a blip, which includes the pause before its next attempt. */
const retriedMs = 20_000

/** The handlers to which no call succeeded from `noticeMs` before the run until `graceMs` after it, although they were called. */
export const failingHandlers = (run: Span, { serviceCalls }: ServiceRecord): readonly string[] => {
  const sinceMs = run.beganMs - noticeMs
  return [...Map.groupBy(serviceCalls, ({ handler }) => handler)]
    .filter(([, calls]) => {
      const first = calls.findLast(({ beganMs }) => beganMs <= sinceMs)
      const successes = calls.filter((call) => hasSucceeded(call, run.endedMs + graceMs))
      return (
        first !== undefined &&
        calls.some(({ beganMs }) => beganMs > sinceMs && beganMs <= run.endedMs) &&
        !successes.some(({ endedMs }) => (endedMs ?? 0) >= first.beganMs)
      )
    })
    .map(([handler]) => handler)
}

/**
 * Whether all callers got what they expected, in time, from `noticeMs` before the run until its end. A blip only gives them more time.
 * The answer is `not yet` while it depends on open calls.
 */
export const haveCallersSucceeded = (
  run: Span,
  { calls, serviceCalls, breakages }: ServiceRecord,
  nowMs: number,
): 'yes' | 'no' | 'not yet' => {
  const span = { beganMs: run.beganMs - noticeMs, endedMs: run.endedMs }
  const isBlip = ({ text, beganMs, repairedMs }: Breakage): boolean =>
    text === 'blip' && (repairedMs ?? nowMs) - beganMs <= longestBlipMs
  if (breakages.some((one) => !isBlip(one) && meets(one, span))) return 'no'
  const during = [...serviceCalls, ...calls.map(asServiceCall)].filter(
    ({ beganMs, endedMs }) => beganMs <= span.endedMs && (endedMs ?? Infinity) >= span.beganMs,
  )
  const isLate = ({ beganMs, endedMs }: ServiceCall): boolean => {
    const call = { beganMs, endedMs: endedMs ?? nowMs }
    const hasMetBlip = breakages.some((one) => isBlip(one) && meets(one, call))
    return call.endedMs - beganMs > (hasMetBlip ? retriedMs : slowMs)
  }
  const hasCalledLongEnough = serviceCalls.some(({ beganMs }) => beganMs <= span.beganMs)
  if (!hasCalledLongEnough || during.some((call) => call.error !== null || isLate(call))) return 'no'
  return during.some(({ endedMs }) => endedMs === null) ? 'not yet' : 'yes'
}

/** Whether the fault lasted at any time in the span. */
export const meets = ({ beganMs, repairedMs }: Breakage, span: Span): boolean =>
  beganMs <= span.endedMs && (repairedMs ?? Infinity) >= span.beganMs

const hasSucceeded = ({ endedMs, error }: ServiceCall, byMs: number): boolean =>
  error === null && endedMs !== null && endedMs <= byMs

const asServiceCall = ({ beganMs, answeredMs, givenUpMs }: Call): ServiceCall => ({
  handler: 'Counter/add',
  beganMs,
  endedMs: answeredMs ?? givenUpMs,
  error: givenUpMs === null ? null : 'given up',
})
