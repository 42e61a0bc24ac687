import { setTimeout as delay } from 'node:timers/promises'
import type { AdminClient } from './admin-client.ts'

/** Returns the rows of a query. */
export type Query = <Row>(sql: string) => Promise<readonly Row[]>

/** Keeps the query engine of a cluster busy for at most a fifth of the time, however often a command reads. */
export interface QueryBudget {
  /** Waits until the earlier queries are paid for, or until the signal fires. */
  rest(signal: AbortSignal): Promise<void>
  /** A client whose queries count against the budget. */
  charging(client: AdminClient): AdminClient
}

const busyShare = 1 / 5

/** A budget that nothing has used yet. */
export const queryBudget = (): QueryBudget => {
  let paidAtMs = 0
  return {
    rest: async (signal) => {
      const leftMs = paidAtMs - performance.now()
      if (leftMs > 0) await delay(leftMs, undefined, { signal }).catch(() => undefined)
    },
    charging: (client) => ({
      ...client,
      query: async (sql, signal) => {
        const startedMs = performance.now()
        try {
          return await client.query(sql, signal)
        } finally {
          paidAtMs = Math.max(paidAtMs, startedMs) + (performance.now() - startedMs) / busyShare
        }
      },
    }),
  }
}
