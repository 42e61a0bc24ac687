import { hourMs } from '@restate-preflight/core/host'
import { sql } from 'kysely'
import type { Queries } from './database.ts'
import type { RunGap, PausesQuery } from './history.ts'

/** Of the runs without a report, only one an hour is kept. */
const maxDistanceOfOldRunsMs = 2 * hourMs

/** The long times between two runs that end after `from`, the earliest first. */
export const pausesOf = async (
  db: Queries,
  cluster: number,
  { from, longerThanMs }: PausesQuery,
  until: number,
): Promise<readonly RunGap[]> => {
  const runs = db.selectFrom('run').where('cluster', '=', cluster)
  const before = await runs
    .select('at')
    .where('at', '<', from)
    .orderBy('at', 'desc')
    .limit(1)
    .executeTakeFirst()
  const neighbors = runs
    .select(['at as since', sql<number>`lead(at) over (order by at)`.as('until')])
    .where('at', '>=', before?.at ?? from)
    .where('at', '<=', until)
  const length = sql<number>`until - since`
  const withReport = runs
    .select('at')
    .where('at', '=', sql.ref<number>('since'))
    .where('report', 'is not', null)
  return db
    .selectFrom(neighbors.as('neighbors'))
    .selectAll()
    .where(length, '>', Math.ceil(longerThanMs))
    .where((where) => where.or([where(length, '>', maxDistanceOfOldRunsMs), where.exists(withReport)]))
    .orderBy('since')
    .execute()
}
