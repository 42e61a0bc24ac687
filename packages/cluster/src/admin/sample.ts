import { countOf, sqlText } from '@restate-preflight/core/host'
import type { Query } from './query-budget.ts'

/** Up to this number of stored calls, all of them are read. */
export const maxScanned = 100_000

/** A call costs more in a sample than in a scan. */
const [maxSampled, maxKeys, maxOpenCalls] = [40_000, 1_000, 10_000]

/** The calls that are read in place of all: those with some partition keys, and all open calls. Restate finds both without a scan. */
export interface Sample {
  readonly keys: readonly string[]
  readonly openIds: readonly string[]
  /** The number of ended calls that Restate retains. */
  readonly retained: number
}

/** Whether Restate stores more than `maxScanned` calls. It stops counting there. Counting by queues loads no call into the server's cache. */
export const hasManyCalls = async (query: Query, by: keyof typeof sizeQueries): Promise<boolean> =>
  countOf(await query<{ readonly count: number }>(sizeQueries[by])) > maxScanned

/** Chooses a sample in which each of these services has an equal part. Undefined if too many calls are open to name them. Needs Restate 1.8. */
export const chooseSample = async (
  query: Query,
  services: readonly string[] | undefined,
): Promise<Sample | undefined> => {
  const open = await query<{ readonly id: string }>(openIdsQuery)
  if (open.length > maxOpenCalls) return undefined
  const queues = await query<QueueRow>(queuesQuery(services))
  // Restate reads the stages separately, so one list can miss a call that begins or ends an attempt.
  const again = await query<{ readonly id: string }>(openIdsQuery)
  if (again.length > maxOpenCalls) return undefined
  const turns = [...Map.groupBy(queues, ({ service }) => service).values()].flatMap((own) => {
    let taken = 0
    const fitting = own.filter(({ count }) => count <= maxSampled)
    return (fitting.length > 0 ? fitting : own.slice(0, 1)).map((queue) => ({
      ...queue,
      before: (taken += queue.count) - queue.count,
    }))
  })
  let left = maxSampled
  const keys = turns
    .sort((a, b) => a.before - b.before)
    .flatMap(({ key, count, before }) => ((left -= count) >= 0 || before === 0 ? key : []))
  return {
    keys,
    openIds: [...new Set([...open, ...again].map(({ id }) => id))],
    retained: queues[0]?.retained ?? 0,
  }
}

/** A condition that keeps a query for open calls from scanning the ended ones. */
export const amongOpen = (sample: Sample | undefined): string =>
  sample === undefined ? 'true' : among('id', sample.openIds.map(sqlText))

/** The rows of a table for the calls that are read, with the column `is_sampled`. */
export const rowsToRead = (table: string, sample: Sample | undefined, onlyOpen: boolean): string => {
  if (sample === undefined) return `(SELECT *, true AS is_sampled FROM ${table})`
  const isSampled = among(
    'partition_key',
    sample.keys.map((key) => String(BigInt(key))),
  )
  if (onlyOpen) return `(SELECT *, ${isSampled} AS is_sampled FROM ${table} WHERE ${amongOpen(sample)})`
  return `(SELECT *, true AS is_sampled FROM ${table} WHERE ${isSampled}
    UNION ALL SELECT *, false AS is_sampled FROM ${table} WHERE ${amongOpen(sample)} AND NOT (${isSampled}))`
}

const among = (column: string, values: readonly string[]): string =>
  values.length === 0 ? 'false' : `${column} IN (${values.join(', ')})`

interface QueueRow {
  readonly service: string
  readonly key: string
  readonly count: number
  readonly retained: number
}

const callsInQueue = 'num_finished + num_inbox + num_running + num_suspended + num_paused'

const sizeQueries = {
  calls: `-- restate-preflight: size
    SELECT count(*) AS count FROM (SELECT partition_key FROM sys_invocation_status LIMIT ${maxScanned + 1})`,
  queues: `-- restate-preflight: size
    SELECT coalesce(sum(calls), 0) AS count
    FROM (SELECT CAST(${callsInQueue} AS BIGINT) AS calls FROM sys_vqueue_meta WHERE ${callsInQueue} > 0 LIMIT ${maxScanned + 1})`,
} as const

const openIdsQuery = `-- restate-preflight: ids
  SELECT entry_id AS id FROM sys_vqueues
  WHERE stage IN ('inbox', 'running', 'paused', 'suspended') AND entry_kind = 'invocation' LIMIT ${maxOpenCalls + 1}`

/** Up to 64 queues for each service and each doubling of the time since their last call, so that both new and old calls are read. */
const queuesQuery = (services: readonly string[] | undefined): string => `-- restate-preflight: queues
  SELECT *, sum(ended) OVER () AS retained, row_number() OVER (PARTITION BY service ORDER BY slot, age) AS turn FROM (
    SELECT service_name AS service, partition_key % 64 AS slot,
      floor(log2(greatest(CAST(now() AS BIGINT) / 1e6 - CAST(last_enqueued_at AS BIGINT), 1000))) AS age,
      CAST(min(partition_key) AS VARCHAR) AS key, first_value(num_finished ORDER BY partition_key) AS count, sum(num_finished) AS ended
    FROM sys_vqueue_meta WHERE ${callsInQueue} > 0
      AND ${services === undefined ? 'true' : among('service_name', services.map(sqlText))} GROUP BY 1, 2, 3
  ) ORDER BY turn LIMIT ${maxKeys}`
