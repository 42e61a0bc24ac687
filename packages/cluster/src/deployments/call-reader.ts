import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { hasAbility } from '@restate-preflight/core/helpers'
import type { CallReader } from '@restate-preflight/core/host'
import type { AdminApi } from '@restate-preflight/core/model'
import { openAdminClient } from '../admin/admin-client.ts'
import { callsIdleSince, callsWithoutSteps, describedCalls } from '../admin/call-lookups.ts'
import { listChildren } from '../admin/child-calls.ts'
import { readDeadlocks } from '../admin/deadlocks.ts'
import { originsOf } from '../admin/error-origins.ts'
import { listingQuery } from '../admin/listing-query.ts'
import { readCallPositions } from '../admin/positions.ts'
import type { Query } from '../admin/query-budget.ts'
import { rowsOf } from '../admin/read-services.ts'
import { findAdminEndpoint, type AdminOptions } from './with-deployment-facts.ts'

/** The number of calls whose journals one query reads. */
const batchSize = 500

/** Reads single calls from the Admin API of a snapshot. */
export const openCallReader = async (
  snapshot: Snapshot,
  { address, version }: AdminApi,
  options: AdminOptions,
  signal: AbortSignal,
): Promise<CallReader> => {
  const client = await openAdminClient(await findAdminEndpoint(snapshot, address, options, signal))
  const query: Query = (sql) => rowsOf(client, sql, signal, Infinity)
  const inBatches = async <T>(
    ids: readonly string[],
    read: (batch: readonly string[], query: Query, version: string) => Promise<Iterable<T>>,
  ): Promise<readonly T[]> => {
    const found: T[] = []
    for (let from = 0; from < ids.length; from += batchSize)
      found.push(...(await read(ids.slice(from, from + batchSize), query, version)))
    return found
  }
  const positions: CallReader['positions'] = async (ids) => new Map(await inBatches(ids, readCallPositions))
  const deadlockedIds = async (): Promise<ReadonlySet<string>> => {
    const found = await readDeadlocks(query, valueOf(snapshot, facts.services) ?? [], { isComplete: true })
    return new Set(found.flatMap(({ ids = [] }) => ids))
  }
  return {
    positions,
    children: (ids) => listChildren(ids, query),
    describe: (ids) => inBatches(ids, describedCalls),
    origins: (ids) => originsOf(ids, query),
    list: async (selection) => {
      const rows = await query<{ readonly id: string; readonly age_ms: number; readonly changed: number }>(
        listingQuery(selection, hasAbility(version, 'scheduler')),
      )
      const deadlocked = selection.deadlocked === true ? await deadlockedIds() : undefined
      const ids = rows.map(({ id }) => id)
      const safe =
        selection.withoutSteps === true ? new Set(await inBatches(ids, callsWithoutSteps)) : undefined
      const sinceMs = selection.idleSince === undefined ? Infinity : Date.parse(selection.idleSince)
      const suspended = rows.filter(({ changed }) => changed > sinceMs).map(({ id }) => id)
      const idle = new Set(await inBatches(suspended, (batch) => callsIdleSince(sinceMs, batch, query)))
      const calls = rows
        .filter(({ id, changed }) => changed <= sinceMs || idle.has(id))
        .filter(({ id }) => (deadlocked?.has(id) ?? true) && (safe?.has(id) ?? true))
        .toSorted((a, b) => b.age_ms - a.age_ms)
        .map(({ id, age_ms: ms }) => ({ id, ageSeconds: Math.max(ms, 0) / 1_000 }))
      if (selection.withoutWaiting !== true || selection.withEndedWaits !== true) return calls
      const found = await positions(calls.map(({ id }) => id))
      return calls.filter(({ id }) => !['timer', 'signal', 'call'].includes(found.get(id)?.kind ?? 'call'))
    },
    [Symbol.dispose]: () => client[Symbol.dispose](),
  }
}
