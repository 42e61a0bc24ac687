import type { CallError, CallGroup, CallState, Deployment, UnmovedCalls } from '@restate-preflight/core/model'
import type { CountRow, GroupRow } from './counts.ts'
import type { Waits } from './ended-waits.ts'
import { errorText } from './error-text.ts'
import { earlierDeployment, type FailingRow, isFailing, messageOf } from './failures.ts'
import { results } from './outcome-queries.ts'

/** A row of `openQuery`. */
export interface OpenRow extends GroupRow, FailingRow, Waits {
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
): readonly CallGroup[] => {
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
    if (!kinds.has(words)) kinds.set(words, kinds.size)
    return { status, ...(code !== undefined && { code }), reason, kind: kinds.get(words) ?? 0 }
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
    ...(row.caller !== undefined && state !== 'succeeded' && state !== 'failed' && { caller: row.caller }),
  })
  const ofCounts = (row: CountRow): CallGroup | [] => {
    const { result, status, reason = '' } = row
    const as = (state: CallState) => groupOf(row, state, nowMs - row.first_ms, nowMs - row.last_ms)
    if (result === results.succeeded) return as('succeeded')
    if (result === results.failed)
      return { ...as('failed'), error: errorOf(reason, Number(/^\[(\d+)\]/.exec(reason)?.[1] ?? 500)) }
    if (status === 'suspended') return as('waiting')
    return result === results.open && status !== 'scheduled' && open === undefined ? as('running') : []
  }
  const ofOpen = (row: OpenRow): CallGroup | [] => {
    const { state, lock, blocked_on: limit } = row
    const group = groupOf(row, state, row.first_since, row.newest[0] ?? row.first_since)
    if (!isFailing(row))
      return {
        ...group,
        ...(lock !== undefined && { lock }),
        ...(state === 'unstarted' && limit != null && { limit }),
      }
    const [message, failedOn] = [messageOf(row), earlierDeployment(row, deployments)]
    if (message === undefined) return []
    return {
      ...group,
      ...(failedOn !== undefined && { deployment: failedOn ?? '' }),
      error: errorOf(message, row.error_status, row.code),
    }
  }
  const isSampled = (row: GroupRow): boolean => row.is_sampled
  return [...counts.filter(isSampled).flatMap(ofCounts), ...(open ?? []).filter(isSampled).flatMap(ofOpen)]
}
