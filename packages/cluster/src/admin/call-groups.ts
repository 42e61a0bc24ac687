import type { CallError, CallGroup, CallState, Deployment, UnmovedCalls } from '@restate-preflight/core/model'
import type { CountRow, GroupRow } from './counts.ts'
import type { WaitColumns } from './ended-waits.ts'
import { errorText } from './error-text.ts'
import { earlierDeployment, type FailingRow, isFailing, readLastError, stepOf } from './failures.ts'
import { results } from './outcome-queries.ts'
import { spreadIn } from './quick-durations.ts'

/** A row of `openQuery`. */
export interface OpenRow extends GroupRow, FailingRow, WaitColumns {
  readonly state: UnmovedCalls['state'] | 'retrying' | 'paused' | 'in-step' | 'waiting'
  readonly example: string
  readonly lock?: string
  readonly blocked_on?: string
}

/**
 * The groups in the rows of both queries. If the open calls were too young to ask for their details, `open` is undefined, and they count as
 * running. All ages are measured from `nowMs`, so that those of both queries can be compared.
 */
export const callGroupsIn = (
  counts: readonly CountRow[],
  open: readonly OpenRow[] | undefined,
  deployments: readonly Deployment[],
  nowMs: number,
): Readonly<Record<'sampled' | 'unsampled', readonly CallGroup[]>> => {
  const ageOf = (ms: number): number => Math.max(nowMs - ms, 0) / 1_000
  const kinds = new Map<string, number>()
  const errorOf = (text: string, status = 500, code?: string): CallError => {
    const reason = errorText(text)
    // Errors of one kind often differ in an ID or a quoted value.
    const words = `${status} ${reason
      .split(' ')
      .filter((word) => /^[\p{L}:,.]+$/u.test(word))
      .slice(0, 2)
      .join(' ')}`
    return { status, ...(code !== undefined && { code }), reason, kind: kinds.getOrInsert(words, kinds.size) }
  }
  const groupOf = (row: GroupRow, state: CallState, firstMs: number, lastMs: number): CallGroup => ({
    service: row.service,
    handler: row.handler,
    deployment: row.deployment ?? null,
    state,
    count: row.count,
    started: [ageOf(row.first_start), ageOf(row.last_start)],
    changed: [ageOf(firstMs), ageOf(lastMs)],
    seconds: Math.max(Math.round(row.took_ms / row.count), 0) / 1_000,
    ...(row.erred !== undefined && { erredSeconds: ageOf(row.erred) }),
    ...(row.example !== undefined && { example: row.example }),
    ...(row.caller !== undefined && { caller: row.caller }),
    ...(row.retention === 'result' && { keepsOnlyResult: true }),
  })
  const ofCounts = (row: CountRow): CallGroup | [] => {
    const { result, status, reason = '' } = row
    const weight = Math.round((100 * (row.estimate ?? row.count)) / row.count) / 100
    const as = (state: CallState): CallGroup => ({
      ...groupOf(row, state, nowMs - row.first_ms, nowMs - row.last_ms),
      ...(weight > 1 && { weight }),
    })
    if (result === results.succeeded) return { ...as('succeeded'), ...spreadIn(row) }
    if (result === results.failed)
      return { ...as('failed'), error: errorOf(reason, Number(/^\[(\d+)\]/.exec(reason)?.[1] ?? 500)) }
    if (status === 'suspended') return as('waiting')
    return result === results.open && status !== 'scheduled' && open === undefined ? as('running') : []
  }
  const ofOpen = (row: OpenRow): CallGroup | [] => {
    const { state, lock, blocked_on: limit, resumed } = row
    // Until the service answers, nothing shows that a further attempt has got past the error.
    const isUnanswered = state === 'running' && row.deployment === undefined
    const message = isFailing(row) || isUnanswered ? readLastError(row) : undefined
    if (isFailing(row) && message === undefined) return []
    const failedOn = isFailing(row) ? earlierDeployment(row, deployments) : undefined
    return {
      ...groupOf(row, state, row.first_since, row.newest[0] ?? row.first_since),
      ...(lock !== undefined && { lock }),
      ...(state === 'unstarted' && limit != null && { limit }),
      ...(failedOn !== undefined && { deployment: failedOn ?? '' }),
      ...(message !== undefined && {
        error: { ...errorOf(message, row.error_status, row.code), ...stepOf(row) },
      }),
      ...(resumed !== undefined && { resumed }),
    }
  }
  const groupsOf = (isSampled: boolean): readonly CallGroup[] => [
    ...counts.filter((row) => row.is_sampled === isSampled).flatMap(ofCounts),
    ...(open ?? []).filter((row) => row.is_sampled === isSampled).flatMap(ofOpen),
  ]
  return { sampled: groupsOf(true), unsampled: groupsOf(false) }
}
