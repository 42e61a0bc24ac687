import type { Snapshot } from '@restate-preflight/core'
import { supersedes } from '../rules/clock.ts'
import { packQuickly, parsed, unpack } from '../rules/pack.ts'
import type { Queries, StoreContext } from './database.ts'

/** Keeps the snapshot that the next run is compared with, unless a later run has left one. */
export const saveLatest = async (
  db: Queries,
  cluster: number,
  at: number,
  snapshot: Snapshot,
): Promise<void> => {
  const stored = await db.selectFrom('latest').select('at').where('cluster', '=', cluster).executeTakeFirst()
  if (supersedes(at, stored?.at)) await replaceLatest(db, cluster, at, snapshot)
}

/** Keeps the snapshot that the next run is compared with, whatever its time is. */
export const replaceLatest = async (
  db: Queries,
  cluster: number,
  at: number,
  snapshot: Snapshot,
): Promise<void> => {
  await db
    .insertInto('latest')
    .values({ cluster, at, recording: packQuickly(JSON.stringify(snapshot)) })
    .onConflict((conflict) =>
      conflict
        .column('cluster')
        .doUpdateSet(({ ref }) => ({ at: ref('excluded.at'), recording: ref('excluded.recording') })),
    )
    .execute()
}

/** The snapshot of the last run; null if there is none, or it is damaged. */
export const latestOf = async ({ db, damaged }: StoreContext, cluster: number): Promise<Snapshot | null> => {
  const stored = await db
    .selectFrom('latest')
    .select('recording')
    .where('cluster', '=', cluster)
    .executeTakeFirst()
  if (stored === undefined) return null
  const snapshot = parsed<Snapshot>(unpack(stored.recording))
  if (snapshot === null) damaged('the snapshot of the last run')
  return snapshot
}
