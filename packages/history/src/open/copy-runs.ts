import { isDeepStrictEqual } from 'node:util'
import type { Access, Queries, StoreContext } from '../store/database.ts'
import { followRun } from '../store/periods.ts'
import { findRun, insertRun } from '../store/runs.ts'

/** Where runs are copied to. */
export interface Destination {
  readonly session: StoreContext
  readonly cluster: number
  /** From this time on, the target has its own periods, which each added run changes. */
  readonly followFrom: number
}

/** Adds the runs with these IDs that the target lacks, and returns their number. */
export const copyRuns = async (
  source: Access,
  ids: readonly string[],
  { session: { db }, cluster, followFrom }: Destination,
): Promise<number> => {
  const known = await db.selectFrom('run').select('id').where('id', 'in', ids).execute()
  const missing = new Set(ids).difference(new Set(known.map(({ id }) => id)))
  const rows = await source.read((session) => readRows(session.db, [...missing]))
  const outside = new Set(rows.flatMap(({ base }) => base ?? [])).difference(missing)
  const usable = missing.union(await findEqualRows(source, db, [...outside]))
  // A run is stored as its difference from a base, so its bytes only mean the same next to the same base.
  const { packed = [], unpacked = [] } = Object.groupBy(rows, ({ at, base }) =>
    at < followFrom && (base === null || usable.has(base)) ? 'packed' : 'unpacked',
  )
  if (packed.length > 0)
    await db
      .insertInto('run')
      .values(packed.map((row) => ({ ...row, cluster })))
      .onConflict((conflict) => conflict.doNothing())
      .execute()
  for (const { id } of unpacked) {
    const { run } = (await source.read((session) => findRun(session, id))) ?? {}
    if (run === undefined || !(await insertRun(db, cluster, run))) continue
    if (run.at >= followFrom && run.report?.run.aborted === false) await followRun(db, cluster, run.report)
  }
  return rows.length
}

const findEqualRows = async (
  source: Access,
  db: Queries,
  ids: readonly string[],
): Promise<ReadonlySet<string>> => {
  const originals = await source.read((session) => readRows(session.db, ids))
  const copies = await readRows(db, ids)
  const equal = originals.filter((original) => copies.some((copy) => isDeepStrictEqual(copy, original)))
  return new Set(equal.map(({ id }) => id))
}

/** The rows in the same form from both databases, the earliest first. */
const readRows = async (db: Queries, ids: readonly string[]) => {
  if (ids.length === 0) return []
  const rows = await db.selectFrom('run').selectAll().where('id', 'in', ids).orderBy('at').execute()
  return rows.map(({ cluster: _, report, ...row }) => ({ ...row, report: report && Buffer.from(report) }))
}
