/** The open calls that other open calls have made or sent. The counts in reports and the list of `calls --children` share all of this. */
import { handlerKey } from '@restate-preflight/core/host'
import type { ChildCalls, ParentCalls } from '@restate-preflight/core/model'
import { placeColumns } from './call-rows.ts'
import type { HandlerRow } from './counts.ts'
import { isFailing } from './failures.ts'
import { isFromFuture } from './future-calls.ts'
import { results } from './outcome-queries.ts'
import type { Query } from './query-budget.ts'
import { type CallRead, findLateGroups } from './read-calls.ts'
import { amongOpen, type CallSample } from './sample.ts'

/** An open call, with the handler, the deployment and the status of its parent. */
export interface ChildRow extends HandlerRow, Pick<ParentCalls, 'status'> {
  readonly id: string
  readonly parent: string
  readonly is_delayed: boolean
}

/** A check counts up to this many children. */
const maxChildren = 10_000

/** The IDs of the children of these calls, and of their children. */
export const listChildren = async (ids: readonly string[], query: Query): Promise<readonly string[]> => {
  if (ids.length === 0) return []
  const byParent = Map.groupBy(await query<ChildRow>(childrenQuery()), ({ parent }) => parent)
  return findDescendants(ids, byParent).map(({ id }) => id)
}

/** Counts the children if a service that has some also has calls that advice may end. `areSlotsFull` makes that true for all services. */
export const readChildCalls = async (read: CallRead, areSlotsFull: boolean): Promise<ChildCalls> => {
  const open = read.counts.filter(({ result }) => result === results.open)
  const callers = [
    ...new Set(open.flatMap((row) => (row.invoked_by === 'service' ? (row.caller ?? []) : []))),
  ]
  const uncounted = { parents: [], uncounted: callers.sort() }
  if (callers.length === 0) return uncounted
  const registered = new Set(read.source.deployments.map(({ id }) => id))
  const troubled = [
    ...((await read.open()) ?? []).filter(isFailing),
    ...(await findLateGroups(read)),
    ...open.filter(isFromFuture),
    ...open.filter(({ deployment }) => deployment !== undefined && !registered.has(deployment)),
  ]
  if (!areSlotsFull && !troubled.some(({ service }) => callers.includes(service))) return uncounted
  const rows = await read.source.query<ChildRow>(`${childrenQuery(read.sample)} LIMIT ${maxChildren + 1}`)
  return rows.length > maxChildren ? uncounted : { parents: countChildren(rows), uncounted: [] }
}

/** Groups the parents in these rows. */
export const countChildren = (rows: readonly ChildRow[]): readonly ParentCalls[] => {
  const byParent = Map.groupBy(rows, ({ parent }) => parent)
  const groups = Map.groupBy(rows, (row) => `${handlerKey(row)} ${row.deployment} ${row.status}`)
  return [...groups.values()].flatMap((own) =>
    own.slice(0, 1).map(({ service, handler, deployment = null, status, parent: example }) => {
      const parents = [...new Set(own.map(({ parent }) => parent))]
      const all = findDescendants(parents, byParent)
      const delayedSends = all.filter((row) => row.is_delayed).length
      const counts = { count: parents.length, delayedSends, otherCalls: all.length - delayedSends }
      return { service, handler, deployment, status, example, ...counts }
    }),
  )
}

const findDescendants = (
  ids: readonly string[],
  byParent: ReadonlyMap<string, readonly ChildRow[]>,
): readonly ChildRow[] => {
  const seen = new Set(ids)
  const found: ChildRow[] = []
  // The loop also visits the IDs that it adds.
  for (const id of seen)
    for (const child of byParent.get(id) ?? []) {
      if (!seen.has(child.id)) found.push(child)
      seen.add(child.id)
    }
  return found
}

/** Restate keeps the left side of a join in memory. Most delayed sends have a parent that has ended, so they are on the right. */
export const childrenQuery = (sample?: CallSample): string => `-- restate-preflight: children
  SELECT c.id, p.id AS parent, c.status = 'scheduled' AS is_delayed, service, handler, deployment, p.status
  FROM (SELECT id, status, ${placeColumns} FROM sys_invocation_status
    WHERE ${amongOpen(sample)} AND status IN ('invoked', 'suspended', 'paused')) p
  JOIN (SELECT id, status, invoked_by_id FROM sys_invocation_status
    WHERE ${amongOpen(sample)} AND status <> 'completed') c ON c.invoked_by_id = p.id`
