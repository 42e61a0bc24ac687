import type { CallsWithoutSlot, FailingCalls } from '@restate-preflight/core/model'
import { errorText } from './error-text.ts'
import { secondsSince } from './queries.ts'

/** The columns that rows about calls share. */
interface CallsRow {
  readonly service: string
  readonly handler: string
  readonly deployment?: string
  readonly count: number
  readonly example: string
  readonly now: string
}

/** A row of `queries.failing`. */
export interface FailingRow extends CallsRow {
  readonly is_paused: boolean
  readonly code?: string
  readonly since: string
  readonly newest: readonly string[]
  readonly partition_keys: readonly (string | null)[]
  readonly lately: number
  readonly is_requested: boolean
  /** The beginning of a JSON string, without the quotes. */
  readonly escaped_message?: string
  readonly last_failure?: string
  readonly queued?: number
}

/** A row of `queries.ready` and `queries.blocked`. */
export interface SlotRow extends Pick<CallsRow, 'service' | 'count' | 'now'> {
  readonly since: string
}

/** `isUsual`: whether most successful calls of the handler were retried too. */
export const failingIn = (row: FailingRow, isUsual: boolean): FailingCalls => {
  const ageOf = (time: string): number => Math.max(secondsSince(time, row.now), 0)
  const message = row.escaped_message === undefined ? row.last_failure : unescaped(row.escaped_message)
  return {
    ...callsIn(row),
    status: row.is_paused ? 'paused' : 'retrying',
    code: row.code ?? null,
    reason: message === undefined ? null : errorText(message),
    oldestSeconds: ageOf(row.since),
    newestSeconds: row.newest.map(ageOf),
    queued: row.queued ?? 0,
    ...(isThrown(row) && (row.is_requested || isUsual) && { isPolling: true }),
    partitionKeys: row.partition_keys.flatMap((key) => (key === null ? [] : roughly(key))),
  }
}

/** Whether the calls are retried because their handler has thrown an error. */
export const isThrown = ({ code, is_paused: isPaused }: FailingRow): boolean => code === 'RT0007' && !isPaused

export const withoutSlotIn = ({ service, count, since, now }: SlotRow): CallsWithoutSlot => ({
  service,
  count,
  oldestSeconds: secondsSince(since, now),
})

const callsIn = ({ service, handler, deployment, count, example }: CallsRow) => ({
  service,
  handler,
  deployment: deployment ?? null,
  count,
  example,
})

/** A partition key is a hash of the key of the user. Its first 16 bits show the partition, but not that key. */
const roughly = (partitionKey: string): string => String((BigInt(partitionKey) >> 48n) << 48n)

/** The server shortens the text, possibly in the middle of an escape sequence. */
const unescaped = (text: string): string =>
  JSON.parse(`"${/^(?:[^\\]|\\u[0-9a-f]{4}|\\[^u])*/i.exec(text)?.[0]}"`) as string
