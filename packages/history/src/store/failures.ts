import { sql } from 'kysely'
import type { Queries } from './database.ts'
import type { FailingSpan, FailuresQuery } from './history.ts'

/** The times in which the runs of a profile kept failing, and that end after `from`, the earliest first. */
export const failuresOf = async (
  db: Queries,
  cluster: number,
  { from, profile }: FailuresQuery,
  until: number,
): Promise<readonly FailingSpan[]> => {
  const runs = db.selectFrom('run').where('cluster', '=', cluster).where('profile', '=', profile)
  const before = await runs
    .select('at')
    .where('at', '<=', from)
    .orderBy('at', 'desc')
    .limit(1)
    .executeTakeFirst()
  const neighbors = runs
    .select(['at as since', 'verdict', sql<number>`coalesce(lead(at) over (order by at), at)`.as('until')])
    .where('at', '>=', before?.at ?? from)
    .where('at', '<=', until)
  const rows = await db
    .selectFrom(neighbors.as('neighbors'))
    .select(['since', 'until'])
    .where('verdict', '=', 'failing')
    .where('until', '>=', from)
    .orderBy('since')
    .execute()
  const failures: FailingSpan[] = []
  for (const row of rows) {
    const continued = failures.at(-1)?.until === row.since ? failures.pop() : undefined
    failures.push({ since: (continued ?? row).since, until: row.until })
  }
  return failures
}
