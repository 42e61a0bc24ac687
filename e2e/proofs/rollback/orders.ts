import type { Developer } from '@restate-preflight/local-cluster'
import { until } from '@restate-preflight/local-cluster/harness'
import { handlerOf, type Ledger, type Order } from './ledger.ts'
import type { Pair } from './pairs.ts'

/** An order with its call. */
export interface Placed extends Order {
  readonly id: string
}

/** Starts one call of each pair, on a key of its own. */
export const placeOrders = async (
  developer: Developer,
  pairs: readonly Pair[],
  prefix: string,
  round: string,
): Promise<readonly Placed[]> => {
  const placed: Placed[] = []
  for (const [index, pair] of pairs.entries()) {
    const input = { key: `${prefix}-${round}-${index}`, pair }
    const target = prefix + (pair.service === 'Plain' ? pair.service : `${pair.service}/${input.key}`)
    // The calls of a key run in the order of their arrival.
    if (pair.service !== 'Plain') await developer.send(`${target}/fill`)
    placed.push({ ...input, id: await developer.send(`${target}/${handlerOf(pair)}`, { input }) })
  }
  return placed
}

/** The condition in SQL for the calls of these orders. Restate refuses an empty ID. */
export const among = (orders: readonly { readonly id: string }[]): string =>
  orders.length === 0 ? 'false' : `id IN ('${orders.map(({ id }) => id).join("', '")}')`

/** The result, the effects and the state of each order; undefined while its call is open. One-way calls have no order, so the effects are sorted. */
export const readOutcomes = async (
  developer: Developer,
  orders: readonly Placed[],
  ledger: Ledger,
): Promise<readonly (string | undefined)[]> => {
  const ended = await developer.sql<{ id: string; result?: string }>(
    `SELECT id, coalesce(completion_failure, entry_json) AS result FROM sys_invocation_status
      LEFT JOIN (SELECT id AS owner, entry_json FROM sys_journal WHERE ${among(orders)} AND entry_type = 'Command: Output') ON owner = id
      WHERE ${among(orders)} AND status = 'completed'`,
  )
  await allEnd(developer, `invoked_by_${among(orders)} AND target_service_name = 'Bank'`)
  const state = await developer.sql<{ owner: string; value: string }>(
    'SELECT service_key AS owner, value_utf8 AS value FROM state ORDER BY key',
  )
  return orders.map(({ id, key }) => {
    const row = ended.find((one) => one.id === id)
    if (row === undefined) return undefined
    if (row.result === undefined) throw new Error(`The result of ${id} was not retained.`)
    return [
      row.result.replace(/.*\[([\d,]+)\].*/, (_, bytes: string) =>
        String.fromCodePoint(...bytes.split(',').map(Number)),
      ),
      ...(ledger.get(key) ?? []).toSorted(),
      ...state.flatMap(({ owner, value }) => (owner === key ? value : [])),
    ].join('; ')
  })
}

/** Waits until no call that meets the condition is open. */
export const allEnd = (developer: Developer, condition: string): Promise<unknown> =>
  until('the calls have ended', async () => {
    const open = await developer.sql(
      `SELECT id FROM sys_invocation_status WHERE status <> 'completed' AND ${condition}`,
    )
    return open.length === 0
  })
