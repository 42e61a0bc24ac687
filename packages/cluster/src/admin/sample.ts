import { countOf, sqlText } from '@restate-preflight/core/host'
import type { Query } from './query-budget.ts'

/** Up to this number of stored calls, all of them are read. */
export const maxScanned = 100_000

/** A call costs more in a sample than in a scan. */
const [maxSampled, maxKeys, maxOpenCalls] = [25_000, 1_000, 10_000]

/** A second read may be this many times as large, and each service in its focus gets this many times the share of another. */
export const deeperFactor = 4
const focusFactor = 16

/** The calls that are read in place of all: those with some partition keys, and all open calls. Restate finds both without a scan. */
export interface CallSample {
  /** `weight`: how many ended calls each one in the queue stands for. */
  readonly queues: readonly { readonly service: string; readonly key: string; readonly weight: number }[]
  readonly openIds: readonly string[]
  /** The number of ended calls that Restate retains for each service. */
  readonly retained: ReadonlyMap<string, number>
}

/** How a sample is divided. */
interface SamplePlan {
  /** The number of registered services. */
  readonly services: number
  readonly focus: readonly string[]
  readonly isDeeper: boolean
}

/**
 * How many calls Restate stores; `many` is more than `maxScanned`, where it stops counting. Counting by queues loads no call into the
 * server's cache, but misses calls without a queue, so only the calls themselves show that there are none.
 */
export const amountOfCalls = async (
  query: Query,
  by: keyof typeof sizeQueries,
): Promise<'none' | 'some' | 'many'> => {
  const [row] = await query<{ readonly count: number }>(sizeQueries[by])
  if (row?.count === 0) return by === 'calls' ? 'none' : amountOfCalls(query, 'calls')
  return (row?.count ?? 0) > maxScanned ? 'many' : 'some'
}

/** Chooses a sample with an equal part of each service. Undefined if too many calls are open to name them. Needs Restate 1.8. */
export const chooseSample = async (query: Query, plan: SamplePlan): Promise<CallSample | undefined> => {
  const size = plan.isDeeper ? deeperFactor : 1
  const open = await query<{ readonly id: string }>(openIdsQuery)
  if (open.length > maxOpenCalls) return undefined
  const queues = await query<QueueRow>(queuesQuery(plan, size * maxKeys))
  // Restate reads the stages separately, so one list can miss a call that begins or ends an attempt.
  const again = await query<{ readonly id: string }>(openIdsQuery)
  if (again.length > maxOpenCalls) return undefined
  const turns = [...Map.groupBy(queues, ({ service }) => service).values()].flatMap((own) => {
    let taken = 0
    const fitting = own.filter(({ count }) => count <= size * maxSampled)
    return (fitting.length > 0 ? fitting : own.slice(0, 1)).map((queue) => ({
      ...queue,
      before: ((taken += queue.count) - queue.count) / (plan.focus.includes(queue.service) ? focusFactor : 1),
    }))
  })
  let left = size * maxSampled
  const chosen = turns
    .sort((a, b) => a.before - b.before)
    .filter(({ count, before }) => (left -= count) >= 0 || before === 0)
  return {
    queues: [...Map.groupBy(chosen, ({ service, age }) => `${service} ${age}`).values()].flatMap((same) => {
      const count = Math.max(countOf(same), 1)
      return same.map(({ service, key, of_age: all }) => ({ service, key, weight: Math.max(all / count, 1) }))
    }),
    openIds: [...new Set([...open, ...again].map(({ id }) => id))],
    retained: new Map(queues.map(({ service, retained }) => [service, retained])),
  }
}

/** The ended calls of these services, by default of all. */
export const retainedIn = (
  { retained }: CallSample,
  services: readonly string[] = [...retained.keys()],
): number => services.reduce((sum, service) => sum + (retained.get(service) ?? 0), 0)

/** These calls with the column `weight`. */
export const selectWeightedCalls = (calls: string, sample: CallSample | undefined): string => {
  const values = new Map(sample?.queues.map(({ key, weight }) => [BigInt(key), weight.toFixed(2)]))
  if (values.size === 0) return `(SELECT *, 1 AS weight FROM ${calls})`
  const cases = [...Map.groupBy(values.keys(), (key) => values.get(key))].map(
    ([weight, keys]) => `WHEN partition_key IN (${keys.join(', ')}) THEN ${weight}`,
  )
  return `(SELECT *, CASE ${cases.join(' ')} ELSE 1.0 END AS weight FROM ${calls})`
}

/** A condition that keeps a query for open calls from scanning the ended ones. */
export const amongOpen = (sample: CallSample | undefined): string =>
  sample === undefined ? 'true' : among('id', sample.openIds.map(sqlText))

/** The rows of a table for the calls that are read, with the column `is_sampled`. */
export const rowsToRead = (table: string, sample: CallSample | undefined, onlyOpen: boolean): string => {
  if (sample === undefined) return `(SELECT *, true AS is_sampled FROM ${table})`
  const isSampled = among(
    'partition_key',
    sample.queues.map(({ key }) => String(BigInt(key))),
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
  readonly age: number
  /** The ended calls in all queues of the service with this age, and with any age. */
  readonly of_age: number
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

/**
 * Queues from each service and each doubling of the time since their last call, so that nearly all of the newest calls are read, and old
 * ones too. Taking one queue from each slot bounds the memory that the query needs. The key becomes a text last: sorting such texts
 * exhausts the default query memory at about 10,000 slots (seen on 1.8.1).
 */
const queuesQuery = ({ services, focus }: SamplePlan, keys: number): string => {
  const share = `CASE WHEN ${among('service', focus.map(sqlText))} THEN ${focusFactor} ELSE 1 END`
  const slots = Math.ceil((4 * keys) / Math.max(services + (focusFactor - 1) * focus.length, 1))
  return `-- restate-preflight: queues
    WITH slots AS (
      SELECT service, partition_key % CAST(${slots} * ${share} AS BIGINT UNSIGNED) AS slot,
        floor(log2(greatest(CAST(now() AS BIGINT) / 1e6 - CAST(last_enqueued_at AS BIGINT), 1000))) AS age,
        min(partition_key) AS key, first_value(num_finished ORDER BY partition_key) AS count, sum(num_finished) AS ended
      FROM (SELECT *, service_name AS service FROM sys_vqueue_meta) WHERE ${callsInQueue} > 0 GROUP BY 1, 2, 3
    ), ranks AS (
      SELECT *, sum(ended) OVER (PARTITION BY service) AS retained, sum(ended) OVER (PARTITION BY service, age) AS of_age,
        row_number() OVER (PARTITION BY service, age ORDER BY slot) AS place FROM slots
    )
    SELECT service, CAST(key AS VARCHAR) AS key, count, age, of_age, retained,
      (row_number() OVER (PARTITION BY service ORDER BY place, age) - 1.0) / ${share} AS turn
    FROM ranks ORDER BY turn LIMIT ${keys}`
}
