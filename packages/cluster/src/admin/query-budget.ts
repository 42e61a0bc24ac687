/**
 * Keeps the query engine of a cluster busy for at most a fifth of the time, however often a command reads. One read is on credit, so that
 * the read that confirms an answer does not wait. Only a loop does.
 * @packageDocumentation
 */

import { setTimeout as delay } from 'node:timers/promises'
import type { AdminClient } from './admin-client.ts'

/** Returns the rows of a query. */
export type Query = <Row>(sql: string) => Promise<readonly Row[]>

const busyShare = 1 / 5

/** When the queries to an Admin API are paid for. */
interface Debt {
  readonly allPaidAtMs: number
  /** Without the queries of the last read. */
  readonly earlierPaidAtMs: number
}

/** `serve` opens a cluster again for each run, so this belongs to the process. */
const debts = new Map<string, Debt>()

const findDebt = (url: string): Debt => debts.get(url) ?? { allPaidAtMs: 0, earlierPaidAtMs: 0 }

/** How long it takes until all queries to this Admin API are paid for. */
export const owedMs = (url: string): number => Math.max(findDebt(url).allPaidAtMs - performance.now(), 0)

/** How long the next read of this Admin API has to wait. */
export const restMs = (url: string): number => Math.max(findDebt(url).earlierPaidAtMs - performance.now(), 0)

/** Waits until the next read may begin, or until the signal fires. */
export const rest = async (url: string, signal: AbortSignal): Promise<void> => {
  if (restMs(url) > 0) await delay(restMs(url), undefined, { signal }).catch(() => undefined)
}

/** Forgets the earlier queries, because they have only waited for a partition. */
export const forgive = (url: string): void => void debts.delete(url)

/** A client for one read. It rests before its first query, and all of its queries count against the budget. */
export const withBudget = (client: AdminClient): AdminClient => {
  const { url } = client
  const beginRead = async (signal: AbortSignal): Promise<void> => {
    await rest(url, signal)
    const { allPaidAtMs } = findDebt(url)
    debts.set(url, { allPaidAtMs, earlierPaidAtMs: allPaidAtMs })
  }
  let begun: Promise<void> | undefined
  return {
    ...client,
    query: async (sql, signal) => {
      await (begun ??= beginRead(signal))
      const startedMs = performance.now()
      try {
        return await client.query(sql, signal)
      } finally {
        const debt = findDebt(url)
        const costMs = (performance.now() - startedMs) / busyShare
        debts.set(url, { ...debt, allPaidAtMs: Math.max(debt.allPaidAtMs, startedMs) + costMs })
      }
    },
  }
}
