import type { CallsWithoutSlot, StalledCalls } from '@restate-preflight/core/model'
import type { HandlerRow } from './counts.ts'
import { secondsSince, utcMs } from './queries.ts'

/** A row of `queries.ready` and `queries.blocked`. */
export interface SlotRow {
  readonly service: string
  readonly count: number
  readonly since: string
  readonly now: string
}

/** A row of `queries.stalled`. */
export interface StalledRow extends SlotRow, HandlerRow {
  readonly example: string
  readonly waits: boolean
}

export const withoutSlotIn = ({ service, count, since, now }: SlotRow): CallsWithoutSlot => ({
  service,
  count,
  oldestSeconds: secondsSince(since, now),
})

export const stalledIn = (row: StalledRow): StalledCalls => ({
  service: row.service,
  handler: row.handler,
  deployment: row.deployment ?? null,
  count: row.count,
  example: row.example,
  since: new Date(utcMs(row.since)).toISOString(),
  idleSeconds: secondsSince(row.since, row.now),
  isWaiting: row.waits,
})
