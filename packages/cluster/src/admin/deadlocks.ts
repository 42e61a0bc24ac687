import { handlerKey } from '@restate-preflight/core/host'
import type { DeadlockedCalls, Service } from '@restate-preflight/core/model'
import { adminQueries, measureServerSeconds } from './queries.ts'
import type { Query } from './query-budget.ts'
import type { CallSample } from './sample.ts'

/** A row of `queries.waits`: a call with its caller and, if the call is queued, one call that has started on its key. */
export type WaitRow = { readonly id: string; readonly caller: string } & (
  HolderRow | { readonly holder?: undefined }
)

interface HolderRow {
  readonly holder: string
  readonly service: string
  readonly handler: string
  readonly deployment?: string
  readonly queued: number
}

/** A row of `queries.callees`. */
interface CallerRow {
  readonly caller: string
  readonly callees?: readonly string[]
  readonly since: string
  readonly now: string
}

/** A check searches this many calls between services, and reads the journals of one batch of callers. */
const [maxWaits, batchSize] = [5_000, 200]

/** Searches the open calls for deadlocks. With `isComplete`, the search has no limit. */
export const readDeadlocks = async (
  query: Query,
  services: readonly Service[],
  { isComplete = false, sample }: { readonly isComplete?: boolean; readonly sample?: CallSample | undefined },
): Promise<readonly DeadlockedCalls[]> => {
  const suspects = inCycles(
    await query<WaitRow>(adminQueries.waits(isComplete ? Infinity : maxWaits, sample)),
    services,
  )
  const callers = [...new Set(suspects.map(({ caller }) => caller))].slice(
    0,
    isComplete ? Infinity : batchSize,
  )
  const callees = new Set<string>()
  const idleSeconds = new Map<string, number>()
  for (let from = 0; from < callers.length; from += batchSize) {
    for (const row of await query<CallerRow>(adminQueries.callees(callers.slice(from, from + batchSize)))) {
      idleSeconds.set(row.caller, measureServerSeconds(row.since, row.now))
      for (const id of row.callees ?? []) callees.add(id)
    }
  }
  const awaited = suspects.filter(({ id }) => callees.has(id))
  return deadlocksIn(inCycles(awaited, services), idleSeconds)
}

/** The rows whose calls are part of a cycle, if each caller waits for its call, and each queued call for the holder of its key. */
export const inCycles = (rows: readonly WaitRow[], services: readonly Service[]): readonly WaitRow[] => {
  const shared = new Set(
    services.flatMap(({ name, handlers }) =>
      handlers.flatMap((handler) => (handler.kind === 'shared' ? [`${name}/${handler.name}`] : [])),
    ),
  )
  let left = rows.filter((row) => row.holder === undefined || !shared.has(handlerKey(row)))
  // A call in a cycle waits for another one in it, and so does its caller.
  for (;;) {
    const waiting = new Set(left.map(({ caller }) => caller))
    const awaited = new Set(left.flatMap(({ id, holder }) => (holder === undefined ? [id] : [holder])))
    const kept = left.filter(({ id, caller, holder = id }) => waiting.has(holder) && awaited.has(caller))
    if (kept.length === left.length) return kept
    left = kept
  }
}

/** The holders of keys in these rows, by handler and deployment. `idleSeconds` has the time since each caller made progress. */
export const deadlocksIn = (
  rows: readonly WaitRow[],
  idleSeconds: ReadonlyMap<string, number>,
): readonly DeadlockedCalls[] => {
  const holders = new Map(
    rows.flatMap((row) => (row.holder === undefined ? [] : [[row.holder, row] as const])),
  )
  const groups = Map.groupBy(holders.values(), (row) => `${handlerKey(row)} ${row.deployment}`)
  return [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map(({ service, handler, deployment = null, holder }) => ({
      service,
      handler,
      deployment,
      count: group.length,
      example: holder,
      oldestSeconds: Math.max(...group.map((row) => idleSeconds.get(row.holder) ?? 0)),
      queued: group.reduce((sum, { queued }) => sum + queued, 0),
      ids: group.map((row) => row.holder),
    })),
  )
}
