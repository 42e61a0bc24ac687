import { outagesInReport, type Report } from '@restate-preflight/engine'
import { follow, knownAt } from '../rules/follow.ts'
import type { Period } from '../rules/period.ts'
import type { Queries, Tables } from './database.ts'
import type { PeriodsQuery } from './history.ts'

/** Changes the periods of a cluster for a run that has just been added. */
export const followRun = async (db: Queries, cluster: number, report: Report): Promise<void> => {
  const at = Date.parse(report.run.endedAt)
  const others = db
    .selectFrom('run')
    .select('at')
    .where('cluster', '=', cluster)
    .where('id', '!=', report.run.id)
    .limit(1)
  const neighbors = await db
    .selectNoFrom([
      others.where('at', '<=', at).orderBy('at', 'desc').as('previous'),
      others.where('at', '>', at).orderBy('at').as('next'),
    ])
    .executeTakeFirstOrThrow()
  // A subject has one value at a time.
  if (neighbors.previous === at) return
  const around = await selectPeriods(db, cluster)
    .where('since', '<=', neighbors.next ?? at)
    .where((where) => where.or([where('ended', 'is', null), where('ended', '>', at)]))
    .execute()
  const hasStarts = outagesInReport(report).some(({ since }) => since !== null)
  const { saved, deleted } = follow(report, {
    ...neighbors,
    around: around.map(toPeriod),
    endedOutages: hasStarts ? await readEndedOutages(db, cluster, at) : [],
  })
  for (const { kind, subject, since } of deleted)
    await db
      .deleteFrom('period')
      .where((where) => where.and({ cluster, kind, subject, since }))
      .execute()
  await savePeriods(db, cluster, saved)
}

const readEndedOutages = (db: Queries, cluster: number, at: number) =>
  db
    .selectFrom('period')
    .select(({ fn }) => ['subject', fn.max('until').as('until'), fn.max<number>('ended').as('ended')])
    .where('cluster', '=', cluster)
    .where('kind', '=', 'outage')
    .where('ended', '<=', at)
    .groupBy('subject')
    .execute()

/** Both databases limit the number of values in a statement. */
const maxRows = 1_000

/** Adds periods, or changes those with the same kind, subject and start. */
export const savePeriods = async (
  db: Queries,
  cluster: number,
  periods: readonly Period[],
): Promise<void> => {
  for (let start = 0; start < periods.length; start += maxRows)
    await db
      .insertInto('period')
      .values(
        periods.slice(start, start + maxRows).map((period) => ({ magnitude: null, ...period, cluster })),
      )
      .onConflict((conflict) =>
        conflict.columns(['cluster', 'kind', 'subject', 'since']).doUpdateSet(({ ref }) => ({
          label: ref('excluded.label'),
          magnitude: ref('excluded.magnitude'),
          until: ref('excluded.until'),
          ended: ref('excluded.ended'),
        })),
      )
      .execute()
}

/** The periods that ended after `from`, as they were known at `until`. */
export const readPeriods = async (
  db: Queries,
  cluster: number,
  { from, kinds }: PeriodsQuery,
  until: number,
): Promise<readonly Period[]> => {
  const periods = await selectPeriods(db, cluster)
    .where('since', '<=', until)
    .where((where) => where.or([where('until', '>=', from), where('ended', '>', from)]))
    .$if(kinds !== undefined, (query) => query.where('kind', 'in', kinds ?? []))
    .orderBy('since')
    .orderBy('kind')
    .orderBy('subject')
    .execute()
  return periods.map((row) => knownAt(toPeriod(row), until))
}

const selectPeriods = (db: Queries, cluster: number) =>
  db.selectFrom('period').selectAll().where('cluster', '=', cluster)

/** A reader does not migrate PostgreSQL. A row of version 2 has no start, and keeps a change of the metadata in its label. */
const toPeriod = ({ cluster: _, began, magnitude, ...row }: Tables['period']): Period => {
  if (began != null) return { ...row, began, ...(magnitude != null && { magnitude }) }
  const isChange = row.kind === 'metadata' || row.kind === 'routine'
  return { ...row, began: row.since, ...(isChange && { value: row.label, label: '' }) }
}
