/**
 * Keeps the query engine of a cluster busy for at most a fifth of the time, however often a command reads.
 * @packageDocumentation
 */

import { setTimeout as delay } from 'node:timers/promises'
import type { AdminClient } from './admin-client.ts'

/** Returns the rows of a query. */
export type Query = <Row>(sql: string) => Promise<readonly Row[]>

const busyShare = 1 / 5

/** When the queries to each Admin API are paid for. `serve` opens a cluster again for each run, so this belongs to the process. */
const paidAtMs = new Map<string, number>()

/** How long the next read of this Admin API has to wait. */
export const restMs = (url: string): number => Math.max((paidAtMs.get(url) ?? 0) - performance.now(), 0)

/** Waits until the earlier queries are paid for, or until the signal fires. */
export const rest = async (url: string, signal: AbortSignal): Promise<void> => {
  if (restMs(url) > 0) await delay(restMs(url), undefined, { signal }).catch(() => undefined)
}

/** Forgets the earlier queries, because they have only waited for a partition. */
export const forgive = (url: string): void => void paidAtMs.delete(url)

/** A client for one read. It rests before its first query, and all of its queries count against the budget. */
export const withBudget = (client: AdminClient): AdminClient => {
  let rested: Promise<void> | undefined
  return {
    ...client,
    query: async (sql, signal) => {
      await (rested ??= rest(client.url, signal))
      const startedMs = performance.now()
      try {
        return await client.query(sql, signal)
      } finally {
        const fromMs = Math.max(paidAtMs.get(client.url) ?? 0, startedMs)
        paidAtMs.set(client.url, fromMs + (performance.now() - startedMs) / busyShare)
      }
    },
  }
}
