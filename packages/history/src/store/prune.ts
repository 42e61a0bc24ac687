import { hourMs } from '@restate-preflight/core/host'
import { sql } from 'kysely'
import { hourOf } from '../rules/clock.ts'
import { expiryOf } from '../rules/retention.ts'
import type { Queries } from './database.ts'
import { basesOf } from './runs.ts'

/** Deletes what had expired before the hour of a new run. */
export const prune = async (db: Queries, cluster: number, at: number): Promise<void> => {
  const hours = await db
    .selectFrom('hour')
    .select('hour')
    .where('cluster', '=', cluster)
    .where('hour', '<', hourOf(at))
    .orderBy('hour', 'desc')
    .execute()
  const { reportsBefore, numbersBefore } = expiryOf(hours.map(({ hour }) => hour))
  if (reportsBefore !== null) await thinOut(db, cluster, reportsBefore)
  if (numbersBefore === null) return
  for (const table of ['run', 'hour'] as const)
    await db.deleteFrom(table).where('cluster', '=', cluster).where('at', '<', numbersBefore).execute()
  await db.deleteFrom('period').where('cluster', '=', cluster).where('until', '<', numbersBefore).execute()
}

/** Keeps the first run of each hour, which needs no base, and deletes its report. */
const thinOut = async (db: Queries, cluster: number, before: number): Promise<void> => {
  const kept = await lastScheduledRuns(db, cluster)
  const isNotKept = sql<boolean>`id not in (${sql.join(['', ...kept])})`
  const oldest = await basesOf(db, cluster)
    .where(isNotKept)
    .select('at')
    .orderBy('at')
    .limit(1)
    .executeTakeFirst()
  if (oldest === undefined || oldest.at >= before) return
  const isExpired = sql<boolean>`cluster = ${cluster} and at >= ${hourOf(oldest.at) * hourMs} and at < ${before}`
  const firstOfHours = db
    .selectFrom('run')
    .select(({ fn }) => fn.min('at').as('at'))
    .where(isExpired)
    .groupBy(sql`at / ${sql.lit(hourMs)}`)
  await db.deleteFrom('run').where(isExpired).where(isNotKept).where('at', 'not in', firstOfHours).execute()
  await db.updateTable('run').set({ report: null }).where(isExpired).where(isNotKept).execute()
}

const keptOfSchedule = 12

/** The latest reports of each schedule of `serve` are kept, so that a monthly audit has an earlier one to be compared with. */
const lastScheduledRuns = async (db: Queries, cluster: number): Promise<readonly string[]> => {
  const scheduled = db
    .selectFrom('watched_run')
    .innerJoin('run as last', 'last.id', 'watched_run.run')
    .select('last.profile')
    .where('last.cluster', '=', cluster)
  const bases = await basesOf(db, cluster)
    .select(['id', 'profile'])
    .where('profile', 'in', scheduled)
    .orderBy('at', 'desc')
    .execute()
  return [...Map.groupBy(bases, ({ profile }) => profile).values()].flatMap((own) =>
    own.slice(0, keptOfSchedule).map(({ id }) => id),
  )
}
