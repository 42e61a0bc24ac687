import type { Snapshot } from '@restate-preflight/core'
import { recheckRequest } from '../decide/requests.ts'
import { type Decide, done, type Moment, type NextRead } from '../../drive/decide.ts'
import { ageMs } from '../sightings.ts'
import type { JudgedPlan } from '../../judge/judge.ts'
import type { JudgedCheck } from '../../judge/judged-check.ts'
import {
  afterRecheck,
  confirmedChecks,
  type Confirming,
  countUndecided,
  dueAt,
  startConfirming,
} from './rechecks.ts'
import { type ConfirmPolicy, recheckRules } from './next-recheck.ts'

export interface Confirmed {
  readonly checks: readonly JudgedCheck[]
  readonly rereads: readonly Snapshot[]
}

/** How many findings are re-checked, and after how many milliseconds. */
export interface RecheckProgress {
  readonly pending: number
  readonly ms: number
}

/** Confirms findings without settling or starting over. `judged` is from the first read of the timeline, and the re-checks follow it. */
export const confirming =
  (input: ConfirmPolicy & { readonly judged: readonly JudgedPlan[] }): Decide<Confirmed, RecheckProgress> =>
  ({ reads: [first, ...later] }, now) => {
    if (first === undefined) throw new RangeError('the timeline lacks the read of the findings')
    let state = startConfirming(first.snapshot, input.judged, (found) =>
      ageMs(found, first.snapshot, new Map()),
    )
    for (const { snapshot, request } of later) {
      if (request.recheckAfterMs === undefined) break
      state = afterRecheck(state, { snapshot, afterMs: request.recheckAfterMs })
    }
    const afterMs = recheckRules.map((rule) => rule.afterMs(state, input)).find((ms) => ms !== null)
    const isOver = afterMs === undefined || now.isAborted || state.rechecks.length < later.length
    return isOver
      ? done({ checks: confirmedChecks(state), rereads: state.rechecks.map(({ snapshot }) => snapshot) })
      : recheckRead(state, afterMs, now)
  }

/** The read of the re-check that is due this long after the snapshot. If later ones are overdue too, it is the last of those. */
export const recheckRead = (
  state: Confirming,
  wantedMs: number,
  { nowMs, isLive }: Moment,
): Pick<NextRead<never>, 'kind' | 'request' | 'atMs'> & { readonly progress: RecheckProgress } => {
  const endedMs = Date.parse(state.snapshot.endedAt)
  const afterMs = Math.max(wantedMs, ...state.schedule.filter((ms) => isLive && endedMs + ms <= nowMs))
  const due = dueAt(state, afterMs)
  const atMs = endedMs + afterMs
  return {
    kind: 'read',
    request: recheckRequest(state.snapshot, due, afterMs),
    atMs,
    progress: { pending: due.length + countUndecided(state), ms: Math.max(atMs - nowMs, 0) },
  }
}
