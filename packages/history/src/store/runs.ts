import { hourMs } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import type { Numbers } from '../metrics/metrics.ts'
import { hourOf } from '../rules/clock.ts'
import { numberChangesOf } from '../rules/number-changes.ts'
import { packText, parsed, unpackText } from '../rules/pack.ts'
import { reportText } from '../rules/report-text.ts'
import type { Queries } from './database.ts'
import type { RecordedRun, RunsQuery } from './history.ts'

/** A run with everything that is stored of it. */
export interface WholeRun extends RecordedRun {
  readonly numbers: Numbers
  /** Null if it has expired or is damaged. */
  readonly report: Report | null
}

export const runColumns = [
  'run.id',
  'run.at',
  'run.profile',
  'run.verdict',
  'run.state',
  'run.findings',
] as const

/** Adds a run, unless there is one with its ID. Returns whether it was added. */
export const insertRun = async (db: Queries, cluster: number, run: WholeRun): Promise<boolean> => {
  const added = await db
    .insertInto('run')
    .values({ ...run, cluster, ...(await contentsOf(db, cluster, run)) })
    .onConflict((conflict) => conflict.doNothing())
    .returning('id')
    .executeTakeFirst()
  return added !== undefined
}

/**
 * Stores what differs from the last run of this hour that was stored whole. A base is never in another hour, so a damaged one affects one
 * hour at most, and hours expire independently.
 */
const contentsOf = async (db: Queries, cluster: number, { at, profile, numbers, report }: WholeRun) => {
  if (report === null) return { base: null, numbers: JSON.stringify(numbers), report }
  const text = reportText(report)
  const base = await basesOf(db, cluster)
    .select(['id', 'numbers', 'report'])
    .where('at', '>=', hourOf(at) * hourMs)
    .where('at', '<', at)
    .where('profile', '=', profile)
    .orderBy('at', 'desc')
    .limit(1)
    .executeTakeFirst()
  const baseText = base?.report == null ? null : unpackText(base.report)
  const baseNumbers = parsed<Numbers>(base?.numbers ?? null)
  if (base?.report != null && baseText !== null && baseNumbers !== null) {
    const changes = packText(text, baseText)
    // After a large change, the next runs are smaller with this one as their base.
    const maxBytes = base.report.length / 3
    if (changes.length < maxBytes || packText(reportText(withoutTraffic(report)), baseText).length < maxBytes)
      return {
        base: base.id,
        numbers: JSON.stringify(numberChangesOf(baseNumbers, numbers)),
        report: changes,
      }
  }
  return { base: null, numbers: JSON.stringify(numbers), report: packText(text) }
}

/** The figures of calls differ from those in any base, so they are not a reason for a new base. */
const withoutTraffic = (report: Report): Report => {
  const { services } = report.cluster
  return {
    ...report,
    cluster: { ...report.cluster, services: services && { ...services, traffic: undefined } },
  }
}

/** The runs whose report is stored whole. They have an index. */
export const basesOf = (db: Queries, cluster: number) =>
  db
    .selectFrom('run')
    .where('cluster', '=', cluster)
    .where('base', 'is', null)
    .where('report', 'is not', null)

/** Each report has a base with the same profile. */
export const listProfiles = async (db: Queries, cluster: number): Promise<readonly string[]> =>
  (await basesOf(db, cluster).select('profile').distinct().execute()).map(({ profile }) => profile)

/** The newest runs until a time. */
export const listRuns = (
  db: Queries,
  cluster: number,
  { from, before = Infinity, reportsOf, isEarliestFirst, limit }: RunsQuery,
  until: number,
): Promise<readonly RecordedRun[]> =>
  db
    .selectFrom('run')
    .select(runColumns)
    .where('cluster', '=', cluster)
    .where('at', '>=', from)
    .where('at', '<', Math.min(before, until + 1))
    .$if(reportsOf !== undefined, (runs) =>
      runs.where('profile', '=', reportsOf ?? '').where('report', 'is not', null),
    )
    .orderBy('at', isEarliestFirst === true ? 'asc' : 'desc')
    .limit(limit)
    .execute()

/** The IDs of the runs at these times that have a report. */
export const runsAt = async (
  db: Queries,
  cluster: number,
  times: readonly number[],
): Promise<ReadonlyMap<number, string>> => {
  if (times.length === 0) return new Map()
  const rows = await db
    .selectFrom('run')
    .select(['at', 'id'])
    .where('cluster', '=', cluster)
    .where('at', 'in', [...new Set(times)])
    .where('report', 'is not', null)
    .execute()
  return new Map(rows.map(({ at, id }) => [at, id]))
}
