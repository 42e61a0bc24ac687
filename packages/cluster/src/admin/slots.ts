import { instantOf } from '@restate-preflight/core/host'
import type { CallsWithoutSlot, StalledCalls } from '@restate-preflight/core/model'
import type { HandlerRow } from './counts.ts'
import { falseWaitsIn, type WaitColumns } from './ended-waits.ts'
import { adminQueries, measureServerSeconds, utcMs } from './queries.ts'
import type { Query } from './query-budget.ts'
import type { CallSample } from './sample.ts'

/** A row of `queries.ready` and `queries.blocked`. */
export interface SlotRow {
  readonly service: string
  readonly count: number
  readonly since: string
  readonly now: string
}

/** A row of `queries.stalled`. */
interface StalledRow extends SlotRow, HandlerRow, WaitColumns {
  readonly example: string
}

export const withoutSlotIn = ({ service, count, since, now }: SlotRow): CallsWithoutSlot => ({
  service,
  count,
  oldestSeconds: measureServerSeconds(since, now),
})

/** The running calls without progress. */
export const readStalled = async (
  query: Query,
  showsWaits: boolean,
  sample: CallSample | undefined,
): Promise<readonly StalledCalls[]> => {
  const rows = await query<StalledRow>(adminQueries.stalled(showsWaits, sample))
  const hanging = await falseWaitsIn(
    rows.toSorted((a, b) => utcMs(a.since) - utcMs(b.since)),
    query,
  )
  return rows.map((row) => ({
    ...stalledIn(row),
    ...(hanging.get(row) === 'running' && { hasWaitEnded: true }),
  }))
}

const stalledIn = (row: StalledRow): StalledCalls => ({
  service: row.service,
  handler: row.handler,
  deployment: row.deployment ?? null,
  count: row.count,
  example: row.example,
  since: instantOf(utcMs(row.since)),
  idleSeconds: measureServerSeconds(row.since, row.now),
  isWaiting: row.waits === true,
})
