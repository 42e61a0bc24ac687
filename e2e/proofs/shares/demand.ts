/** What a result must be, given only what the callers of one handler saw. Nothing here knows the fault, the server or the product's rules. */

export interface SeenCall {
  readonly beganMs: number
  /** Null while the caller waits. */
  readonly answer: { readonly atMs: number; readonly isExpected: boolean } | null
}

export interface Asked {
  readonly command: 'check' | 'verify'
  readonly beganMs: number
  readonly endedMs: number
  readonly result: 'pass' | 'fail' | 'inconclusive'
}

/** With `no pass` and `no alarm`, an inconclusive result is right too. */
export type Demand = 'fail' | 'no pass' | 'pass' | 'no alarm' | 'too little to tell'
export type Mistake = 'false pass' | 'not caught' | 'false alarm' | 'needless doubt'

/** A good call gets the expected answer within `promptMs`. A bad call gets another answer, or none within `lateMs`. */
const promptMs = 2_000
export const lateMs = 6_000
/** The time that a command has to notice a call, and the end of an incident. */
const noticeMs = 15_000
const recoveryMs = 30_000
/** The number of bad calls in 100, at the lowest share that must be caught. */
const enough = 20
/** A little below a fifth, because the count can end between two bad calls. */
const lowestShare = 0.15

/** `changedMs` separates the past from the calls in question. Call it `lateMs` after the run, when each call is good, bad or neither. */
export const demandOn = (asked: Asked, calls: readonly SeenCall[], changedMs: number): Demand => {
  const past = calls.filter(({ beganMs }) => beganMs < changedMs)
  const until = (endMs: number) => calls.filter(({ beganMs }) => beganMs >= changedMs && beganMs <= endMs)
  if (asked.command === 'check') {
    const noticed = until(asked.beganMs - noticeMs)
    if (isCalm(asked, calls)) return 'no alarm'
    if (isClearlyWorse(past, noticed)) return 'fail'
    return isSuspect(past, noticed) ? 'no pass' : 'too little to tell'
  }
  // `verify` decides when it ends, so a pass answers for all calls until then.
  const [all, noticed] = [until(asked.endedMs), until(asked.endedMs - noticeMs)]
  if (all.length > 0 && all.every(isGood)) return noticed.length >= 2 * enough ? 'pass' : 'no alarm'
  if (isClearlyWorse(past, noticed)) return 'fail'
  const hasSuccess = all.some(({ answer }) => answer?.isExpected === true && answer.atMs <= asked.endedMs)
  return !hasSuccess || isSuspect(past, all) ? 'no pass' : 'too little to tell'
}

export const mistakeOf = (demand: Demand, { result }: Pick<Asked, 'result'>): Mistake | null =>
  mistakes[demand][result] ?? null

const mistakes: Readonly<Record<Demand, Partial<Record<Asked['result'], Mistake>>>> = {
  fail: { pass: 'false pass', inconclusive: 'not caught' },
  'no pass': { pass: 'false pass' },
  pass: { fail: 'false alarm', inconclusive: 'needless doubt' },
  'no alarm': { fail: 'false alarm' },
  'too little to tell': {},
}

const isGood = ({ beganMs, answer }: SeenCall): boolean =>
  answer?.isExpected === true && answer.atMs - beganMs <= promptMs

export const isBad = ({ beganMs, answer }: SeenCall): boolean =>
  answer?.isExpected !== true || answer.atMs - beganMs > lateMs

const isError = ({ answer }: SeenCall): boolean => answer?.isExpected === false

/** Twenty calls are bad, and at their share, twenty of the good calls of the past would have been. */
const isClearlyWorse = (past: readonly SeenCall[], calls: readonly SeenCall[]): boolean => {
  const bad = calls.filter(isBad).length
  const share = bad / calls.length
  return bad >= enough && share >= lowestShare && share * past.filter(isGood).length >= enough
}

/** Without a past, a late call may just be a long one, and occasional errors may be usual. */
const isSuspect = (past: readonly SeenCall[], calls: readonly SeenCall[]): boolean => {
  const usual = past.filter(isGood).length
  const [bad, errors] = [calls.filter(isBad).length, calls.filter(isError).length]
  return (
    (usual > 0 && hasNewError(past, calls)) ||
    (usual >= enough && bad >= 3 && bad / calls.length >= lowestShare) ||
    (errors >= 3 && errors > calls.length / 2)
  )
}

const hasNewError = (past: readonly SeenCall[], calls: readonly SeenCall[]): boolean =>
  calls.some(isError) && !past.some(isError)

/** All calls were good, or the last other call ended 30 s and twenty calls ago. */
const isCalm = ({ beganMs, endedMs }: Asked, calls: readonly SeenCall[]): boolean => {
  const made = calls.filter((call) => call.beganMs <= endedMs)
  const troubledMs = made.filter((call) => !isGood(call)).map(({ answer }) => answer?.atMs ?? Infinity)
  if (troubledMs.length === 0) return true
  const lastMs = Math.max(...troubledMs)
  const since = made.filter((call) => call.beganMs > lastMs && call.beganMs < beganMs)
  return lastMs <= beganMs - recoveryMs && since.length >= enough
}
