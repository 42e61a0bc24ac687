import { isDeepStrictEqual } from 'node:util'
import { parsed, unpackText } from '../rules/pack.ts'
import type { Access, Queries, StoreContext, Tables } from '../store/database.ts'
import { followRun } from '../store/periods.ts'
import { insertRun } from '../store/runs.ts'
import { findRun } from '../store/whole-runs.ts'

/** Where runs are copied to. */
export interface Destination {
  readonly session: StoreContext
  readonly cluster: number
  /** From this time on, the target has its own periods, which each added run changes. */
  readonly followFrom: number
}

type Row = Omit<Tables['run'], 'cluster'>

/**
 * Adds the runs with these IDs that the target lacks, and returns their number. Most runs are stored as their difference from a base, and
 * keep their bytes if the target has the same base. The others are packed again, which also shrinks the runs of earlier versions.
 */
export const copyRuns = async (
  source: Access,
  ids: readonly string[],
  destination: Destination,
): Promise<number> => {
  const { session, cluster, followFrom } = destination
  const known = await session.db.selectFrom('run').select('id').where('id', 'in', ids).execute()
  const missing = ids.filter((id) => !known.some((run) => run.id === id))
  const rows = await source.read(({ db }) => readRows(db, missing))
  const earlier = rows.filter(({ at }) => at < followFrom)
  const bases = earlier.filter(({ base, report }) => base === null && report !== null)
  for (const { id } of bases) await repackRun(source, id, destination)

  const texts = await readSharedBases(source, session.db, earlier)
  const kept = earlier.filter((row) => isIntact(row, texts))
  if (kept.length > 0)
    await session.db
      .insertInto('run')
      .values(kept.map((row) => ({ ...row, cluster })))
      .onConflict((conflict) => conflict.doNothing())
      .execute()

  const done = new Set([...bases, ...kept])
  for (const row of rows) if (!done.has(row)) await repackRun(source, row.id, destination)
  return rows.length
}

/** Leaves out what is damaged. */
const repackRun = async (
  source: Access,
  id: string,
  { session: { db }, cluster, followFrom }: Destination,
): Promise<void> => {
  const { run } = (await source.read((session) => findRun(session, id))) ?? {}
  if (run === undefined || !(await insertRun(db, cluster, run))) return
  if (run.at >= followFrom && run.report?.run.aborted === false) await followRun(db, cluster, run.report)
}

/** The texts of the bases of these rows that both histories store in the same way, by their IDs. */
const readSharedBases = async (
  source: Access,
  target: Queries,
  rows: readonly Row[],
): Promise<ReadonlyMap<string, Buffer | null>> => {
  const ids = [...new Set(rows.flatMap(({ base }) => base ?? []))]
  const originals = await source.read(({ db }) => readRows(db, ids))
  const copies = await readRows(target, ids)
  const shared = originals.filter((original) => copies.some((copy) => isDeepStrictEqual(copy, original)))
  return new Map(shared.map(({ id, report }) => [id, report && unpackText(report)]))
}

/** Whether a row that is not a base can be read with these bases. */
const isIntact = ({ base, numbers, report }: Row, texts: ReadonlyMap<string, Buffer | null>): boolean => {
  if (parsed(numbers) === null) return false
  if (base === null || report === null) return base === null && report === null
  const text = texts.get(base)
  return text != null && unpackText(report, text) !== null
}

/** The rows in the same form from both databases, the earliest first. */
const readRows = async (db: Queries, ids: readonly string[]): Promise<readonly Row[]> => {
  if (ids.length === 0) return []
  const rows = await db.selectFrom('run').selectAll().where('id', 'in', ids).orderBy('at').execute()
  return rows.map(({ cluster: _, report, ...row }) => ({ ...row, report: report && Buffer.from(report) }))
}
