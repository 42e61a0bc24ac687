/** Restores the numbers and the report of runs from what differs from their bases. */
import { instantOf } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import type { Numbers } from '../metrics/metrics.ts'
import { type NumberReader, numberReaderOf } from '../rules/number-changes.ts'
import { parsed, unpackText } from '../rules/pack.ts'
import { restoreReportJson } from '../rules/report-text.ts'
import type { Access, Queries, StoreContext } from './database.ts'
import type { RecordedRun } from './history.ts'
import { runColumns, type WholeRun } from './runs.ts'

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
  const { json, ...run } = restoreRun(session, found, await readBases(session.db, [found]))
  return { cluster: found.cluster, run: { ...run, report: parsed<Report>(json) } }
}

/** The JSON lines of all runs of a cluster, the earliest first. Reports are not parsed, which would take most of the time. */
export async function* exportRuns({ read }: Access, cluster: number): AsyncIterable<Buffer> {
  let last: RecordedRun | undefined
  do {
    const page = await read((session) => readPage(session, cluster, last))
    for (const { at, numbers, json, ...run } of page) {
      const start = JSON.stringify({ ...run, endedAt: instantOf(at), numbers }).slice(0, -1)
      yield Buffer.concat([
        Buffer.from(`${start},"report":`),
        json ?? Buffer.from('null'),
        Buffer.from('}\n'),
      ])
    }
    last = page.at(-1)
  } while (last !== undefined)
}

const pageSize = 50

const readPage = async (
  session: StoreContext,
  cluster: number,
  after: RecordedRun | undefined,
): Promise<readonly RestoredRun[]> => {
  const { at = Number.MIN_SAFE_INTEGER, id = '' } = after ?? {}
  const rows = await storedRuns(session.db)
    .where('run.cluster', '=', cluster)
    .where('run.at', '>=', at)
    .where((where) => where.or([where('run.at', '>', at), where('run.id', '>', id)]))
    .orderBy('run.at')
    .orderBy('run.id')
    .limit(pageSize)
    .execute()
  const bases = await readBases(session.db, rows)
  return rows.map((row) => restoreRun(session, row, bases))
}

const storedRuns = (db: Queries) =>
  db.selectFrom('run').select([...runColumns, 'run.cluster', 'run.base', 'run.numbers', 'run.report'])

type StoredRun = Awaited<ReturnType<ReturnType<typeof storedRuns>['execute']>>[number]

/** Each part is null if it is damaged. */
interface Base {
  readonly text: Buffer | null
  readonly readNumbers: NumberReader | null
}

/** The bases of these runs by their IDs. */
const readBases = async (db: Queries, runs: readonly StoredRun[]): Promise<ReadonlyMap<string, Base>> => {
  const ids = [...new Set(runs.flatMap(({ base }) => base ?? []))]
  const rows = ids.length === 0 ? [] : await storedRuns(db).where('run.id', 'in', ids).execute()
  return new Map(
    rows.map(({ id, numbers, report }) => {
      const whole = parsed<Numbers>(numbers)
      return [id, { text: report && unpackText(report), readNumbers: whole && numberReaderOf(whole) }]
    }),
  )
}

interface RestoredRun extends Omit<WholeRun, 'report'> {
  /** The report; null if it has expired or is damaged. */
  readonly json: Buffer | null
}

const restoreRun = (
  { damaged }: StoreContext,
  stored: StoredRun,
  bases: ReadonlyMap<string, Base>,
): RestoredRun => {
  const { id, at, profile, verdict, state, findings } = stored
  const { json, numbers } =
    stored.base === null ? restoreWhole(stored) : restoreChanged(stored, bases.get(stored.base))
  if (json === null && stored.report !== null) damaged(`the report of run ${id}`)
  if (numbers === null) damaged(`the list of numbers of run ${id}`)
  return { id, at, profile, verdict, state, findings, numbers: numbers ?? {}, json }
}

interface Contents {
  readonly json: Buffer | null
  readonly numbers: Numbers | null
}

const restoreWhole = ({ report, numbers }: StoredRun): Contents => {
  const text = report && unpackText(report)
  const json = text && restoreReportJson(text)
  // The reports of history 2 have no checksum, so only parsing them shows damage.
  return { json: parsed(json) && json, numbers: parsed(numbers) }
}

const restoreChanged = ({ report, numbers }: StoredRun, base: Base | undefined): Contents => {
  const text = report === null || base?.text == null ? null : unpackText(report, base.text)
  return { json: text && restoreReportJson(text), numbers: base?.readNumbers?.(numbers) ?? null }
}
