import { hourMs } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import type { Numbers } from '../metrics/metrics.ts'
import { hourOf } from '../rules/clock.ts'
import { numberChangesOf, type NumberChanges, withChanges } from '../rules/number-changes.ts'
import { packText, parsed, unpackText } from '../rules/pack.ts'
import { parseStoredReport, reportText } from '../rules/report-text.ts'
import type { Queries, StoreContext } from './database.ts'
import type { RecordedRun, RunsQuery } from './history.ts'

/** A run with everything that is stored of it. */
export interface WholeRun extends RecordedRun {
  readonly numbers: Numbers
  /** Null if it has expired or is damaged. */
  readonly report: Report | null
}

const columns = ['run.id', 'run.at', 'run.profile', 'run.verdict', 'run.state', 'run.findings'] as const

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
    .select(columns)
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

/** The only run whose ID starts like this. */
export const findRun = async (
  session: StoreContext,
  id: string,
): Promise<{ readonly cluster: number; readonly run: WholeRun } | undefined> => {
  const [found, other] = await storedRuns(session.db)
    .where('run.id', '>=', id)
    .where('run.id', '<', `${id}\u{10ffff}`)
    .orderBy('run.id')
    .limit(2)
    .execute()
  if (found === undefined || (other !== undefined && found.id !== id)) return undefined
  return { cluster: found.cluster, run: wholeRunOf(session, found) }
}

/** The runs that follow another one, the earliest first. */
export const runsAfter = async (
  session: StoreContext,
  cluster: number,
  after: RecordedRun | undefined,
): Promise<readonly WholeRun[]> => {
  const { at = Number.MIN_SAFE_INTEGER, id = '' } = after ?? {}
  const rows = await storedRuns(session.db)
    .where('run.cluster', '=', cluster)
    .where('run.at', '>=', at)
    .where((where) => where.or([where('run.at', '>', at), where('run.id', '>', id)]))
    .orderBy('run.at')
    .orderBy('run.id')
    .limit(pageSize)
    .execute()
  return rows.map((row) => wholeRunOf(session, row))
}

const pageSize = 50

const storedRuns = (db: Queries) =>
  db
    .selectFrom('run')
    .leftJoin('run as whole', 'whole.id', 'run.base')
    .select([...columns, 'run.cluster', 'run.base', 'run.numbers', 'run.report'])
    .select(['whole.numbers as baseNumbers', 'whole.report as baseReport'])

type StoredRun = Awaited<ReturnType<ReturnType<typeof storedRuns>['execute']>>[number]

const wholeRunOf = ({ damaged }: StoreContext, stored: StoredRun): WholeRun => {
  const { id, at, profile, verdict, state, findings } = stored
  const report = unpackReport(stored)
  const numbers = numbersOf(stored)
  if (report === null && stored.report !== null) damaged(`the report of run ${id}`)
  if (numbers === null) damaged(`the list of numbers of run ${id}`)
  return { id, at, profile, verdict, state, findings, numbers: numbers ?? {}, report }
}

const unpackReport = ({ base, report, baseReport }: StoredRun): Report | null => {
  if (report === null) return null
  if (base === null) return parseStoredReport(unpackText(report))
  const baseText = baseReport && unpackText(baseReport)
  return baseText === null ? null : parseStoredReport(unpackText(report, baseText))
}

const numbersOf = ({ base, numbers, baseNumbers }: StoredRun): Numbers | null => {
  if (base === null) return parsed(numbers)
  const whole = parsed<Numbers>(baseNumbers)
  const changes = parsed<NumberChanges>(numbers)
  return whole && changes && withChanges(whole, changes)
}
