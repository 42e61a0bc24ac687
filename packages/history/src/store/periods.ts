import type { Report } from '@restate-preflight/engine'
import { follow, knownAt } from '../rules/follow.ts'
import type { Period } from '../rules/period.ts'
import type { Queries } from './database.ts'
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
  const around = await periodsIn(db, cluster)
    .where('since', '<=', neighbors.next ?? at)
    .where((where) => where.or([where('ended', 'is', null), where('ended', '>', at)]))
    .execute()
  const { saved, deleted } = follow(withPeaks(around), report, neighbors)
  for (const { kind, subject, since } of deleted)
    await db
      .deleteFrom('period')
      .where((where) => where.and({ cluster, kind, subject, since }))
      .execute()
  await savePeriods(db, cluster, saved.flatMap(rowsOf))
}

/** The magnitude of a period is in a row of its own, which earlier releases ignore. A new column would make them refuse the database. */
const rowsOf = ({ magnitude, ...period }: Period): readonly Period[] =>
  magnitude === undefined || period.label === ''
    ? [period]
    : [
        period,
        { ...period, kind: 'peak', subject: `${period.kind} ${period.subject}`, label: String(magnitude) },
      ]

const withPeaks = (rows: readonly Period[]): readonly Period[] => {
  const peaks = new Map(
    rows
      .filter(({ kind }) => kind === 'peak')
      .map(({ subject, since, label }) => [`${subject} ${since}`, label]),
  )
  return rows
    .filter(({ kind }) => kind !== 'peak')
    .map((period) => {
      const peak = peaks.get(`${period.kind} ${period.subject} ${period.since}`)
      return peak === undefined ? period : { ...period, magnitude: Number(peak) }
    })
}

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
      .values(periods.slice(start, start + maxRows).map((period) => ({ ...period, cluster })))
      .onConflict((conflict) =>
        conflict.columns(['cluster', 'kind', 'subject', 'since']).doUpdateSet(({ ref }) => ({
          label: ref('excluded.label'),
          until: ref('excluded.until'),
          ended: ref('excluded.ended'),
        })),
      )
      .execute()
}

/** The periods that ended after `from`, as they were known at `until`. */
export const periodsOf = async (
  db: Queries,
  cluster: number,
  { from, kinds }: PeriodsQuery,
  until: number,
): Promise<readonly Period[]> => {
  const periods = await periodsIn(db, cluster)
    .where('kind', '!=', 'peak')
    .where('since', '<=', until)
    .where((where) => where.or([where('until', '>=', from), where('ended', '>', from)]))
    .$if(kinds !== undefined, (query) => query.where('kind', 'in', kinds ?? []))
    .orderBy('since')
    .orderBy('kind')
    .orderBy('subject')
    .execute()
  return periods.map((period) => knownAt(period, until))
}

const periodsIn = (db: Queries, cluster: number) =>
  db
    .selectFrom('period')
    .select(['kind', 'subject', 'value', 'label', 'since', 'until', 'ended'])
    .where('cluster', '=', cluster)
