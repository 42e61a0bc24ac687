import { dayMs, hourMs } from '@restate-preflight/core/host'
import { sql } from 'kysely'
import { isOfMetric, numberKey, type Numbers } from '../metrics/metrics.ts'
import { type NumberReader, numberReaderOf } from '../rules/number-changes.ts'
import { parsed } from '../rules/pack.ts'
import type { Queries } from './database.ts'
import type { NumbersQuery, RecordedCluster, RecordedNumbers } from './history.ts'

/** A run can have 20 kB of numbers, of which a reader keeps a few. */
const pageSize = 200

/** Twice as many as a chart has points. */
const parts = 400

/** A sample of a shorter time would save little. */
const minSampledMs = dayMs + hourMs

/** The wanted numbers of the runs that a query selects, the oldest first. Runs with damaged numbers are left out. */
export const readNumbers = async (
  db: Queries,
  cluster: RecordedCluster,
  query: NumbersQuery,
): Promise<readonly RecordedNumbers[]> => {
  const ids = (await selectRuns(db, cluster, query)).map(({ id }) => id)
  const isWanted = createFilter(query)
  const found: RecordedNumbers[] = []
  for (let start = 0; start < ids.length; start += pageSize)
    found.push(...(await readPage(db, ids.slice(start, start + pageSize), isWanted)))
  return found
}

const selectRuns = (
  db: Queries,
  { id, firstRunAt, lastRunAt }: RecordedCluster,
  { from, isSampled = false, profile, verdict }: NumbersQuery,
): Promise<readonly { readonly id: string }[]> => {
  const runs = db
    .selectFrom('run')
    .where('cluster', '=', id)
    .$if(profile !== undefined, (all) => all.where('profile', '=', profile ?? ''))
    .$if(verdict !== undefined, (all) => all.where('verdict', '=', verdict ?? 'ok'))
  const inTime = runs.where('at', '>=', from).where('at', '<=', lastRunAt)
  const lengthMs = lastRunAt - Math.max(from, firstRunAt)
  if (!isSampled || lengthMs <= minSampledMs) return inTime.select('id').orderBy('at').execute()
  // Some numbers are only read by the runs of one profile.
  const rank = sql<number>`row_number() over (
    partition by at / ${sql.lit(Math.ceil(lengthMs / parts))}, profile order by findings desc, at desc)`
  const ranked = inTime.select(['at', rank.as('rank')]).as('ranked')
  const times = db.selectFrom(ranked).select('at').where('rank', '=', 1)
  return runs.select('id').where('at', 'in', times).orderBy('at').execute()
}

const createFilter = ({ metrics, subjects }: NumbersQuery): ((key: string) => boolean) => {
  if (subjects === undefined) return (key) => metrics.some((metric) => isOfMetric(key, metric))
  const keys = new Set(metrics.flatMap((metric) => subjects.map((subject) => numberKey(metric, subject))))
  return (key) => keys.has(key)
}

const readPage = async (
  db: Queries,
  ids: readonly string[],
  isWanted: (key: string) => boolean,
): Promise<readonly RecordedNumbers[]> => {
  const listed = db.selectFrom('run').where('id', 'in', ids)
  const rows = await db
    .selectFrom('run')
    .select(['id', 'at', 'base', 'numbers'])
    .where('id', 'in', listed.select('id').union(listed.select('base as id').$castTo<{ id: string }>()))
    .orderBy('at')
    .execute()
  const selected = new Set(ids)
  const readers = new Map<string, NumberReader>()
  return rows.flatMap(({ id, at, base, numbers: text }) => {
    const whole = base === null ? parsed<Numbers>(text) : null
    if (whole !== null) readers.set(id, numberReaderOf(whole, isWanted))
    const numbers = readers.get(base ?? id)?.(base === null ? '{}' : text)
    return numbers != null && selected.has(id) ? { at, numbers } : []
  })
}
