import { hourMs } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { sql } from 'kysely'
import { parsed } from '../rules/pack.ts'
import { listProblems, problemKinds } from '../rules/problems.ts'
import type { Access, Queries, StoreContext } from './database.ts'
import { readPeriods } from './periods.ts'
import type {
  Decision,
  FleetParts,
  IncidentsQuery,
  NewAlert,
  StoredAlert,
  StoredIncident,
  Watch,
  WatchedRun,
} from './watch.ts'

/** Per cluster. A limit by number does not depend on a clock. */
const maxAlerts = 1_000

/** The ID of an alert without its revision, with the name of its table. The index `alert_by_incident` has the same expression. */
const incidentPrefix = (table: string) => sql<string>`rtrim(${sql.ref(`${table}.id`)}, '0123456789')`

/** An incident that has relapsed can be open this long after its last outage. */
const recentMs = hourMs

/** The state of `serve` in a database. */
export const watchIn = ({ read, write }: Access): Watch => ({
  latestRuns: () =>
    read(({ db }) => db.selectFrom('watched_run').select(['cluster', 'schedule', 'run', 'at']).execute()),
  states: () =>
    read(async ({ db }) => {
      const rows = await db.selectFrom('alert_state').selectAll().execute()
      return new Map(rows.map(({ cluster, state }) => [cluster, parsed(state)]))
    }),
  change: (cluster, decide) => write((session) => changeState(session, cluster, decide)),
  changeFleet: (change) => write((session) => changeFleet(session, change)),
  now: () => read(({ db }) => timeOf(db)),
  alerts: ({ cluster, incident, before = Number.MAX_SAFE_INTEGER, limit }) =>
    read(async (session) => {
      const rows = await session.db
        .selectFrom('alert')
        .selectAll()
        .where('position', '<', before)
        .$if(cluster !== undefined, (query) => query.where('cluster', '=', cluster ?? ''))
        .$if(incident !== undefined, (query) => query.where(incidentPrefix('alert'), '=', `${incident}-`))
        .orderBy('position', 'desc')
        .limit(limit)
        .execute()
      return rows.flatMap((row) => alertOf(session, row) ?? [])
    }),
  incidents: (query) => read((session) => listIncidents(session, query)),
  pending: (receiver, limit) =>
    read(async (session) => {
      const rows = await session.db
        .selectFrom('outbox')
        .innerJoin('alert', 'alert.position', 'outbox.alert')
        .select(['position', 'id', 'cluster', 'body', 'attempts', 'error', 'retry_at'])
        .where('receiver', '=', receiver)
        .orderBy('outbox.alert')
        .limit(limit)
        .execute()
      const pending = []
      for (const { attempts, error, retry_at: retryAt, ...row } of rows) {
        const alert = alertOf(session, row)
        const failure = error === null || retryAt === null ? null : { error, retryAt }
        // A damaged alert would keep all later ones waiting.
        if (alert === null) await removeFromOutbox(session.db, receiver, [row.position])
        else pending.push({ ...alert, attempts, failure })
      }
      return pending
    }),
  delivered: (receiver, positions) => write(({ db }) => removeFromOutbox(db, receiver, positions)),
  failed: (receiver, positions, { error, retryAt }) =>
    write(async ({ db }) => {
      if (positions.length === 0) return
      await db
        .updateTable('outbox')
        .set((set) => ({ attempts: set('attempts', '+', 1), error, retry_at: Math.ceil(retryAt) }))
        .where('receiver', '=', receiver)
        .where('alert', 'in', positions)
        .execute()
    }),
})

const listIncidents = async (
  session: StoreContext,
  { cluster, before = Number.MAX_SAFE_INTEGER, limit }: IncidentsQuery,
): Promise<readonly StoredIncident[]> => {
  const { db } = session
  const earlier = db
    .selectFrom('alert as earlier')
    .select('earlier.position')
    .where(incidentPrefix('earlier'), '=', incidentPrefix('alert'))
    .where('earlier.position', '<', sql.ref<number>('alert.position'))
  const firsts = await db
    .selectFrom('alert')
    .select(['position', incidentPrefix('alert').as('prefix')])
    .where('position', '<', before)
    .$if(cluster !== undefined, (query) => query.where('cluster', '=', cluster ?? ''))
    .where((where) => where.not(where.exists(earlier)))
    .orderBy('position', 'desc')
    .limit(limit)
    .execute()
  if (firsts.length === 0) return []
  const prefixes = firsts.map(({ prefix }) => prefix)
  const rows = await db
    .selectFrom('alert')
    .selectAll()
    .select(incidentPrefix('alert').as('prefix'))
    .where(incidentPrefix('alert'), 'in', prefixes)
    .orderBy('position', 'desc')
    .execute()
  const byPrefix = Map.groupBy(rows, ({ prefix }) => prefix)
  return firsts.map(({ position, prefix }) => ({
    position,
    alerts: (byPrefix.get(prefix) ?? []).flatMap(({ prefix: _, ...row }) => alertOf(session, row) ?? []),
  }))
}

/** Makes a new run the last one of its schedule, and changes the alert state. The order of recording counts, because clocks can be wrong. */
export const watchRun = async (
  session: StoreContext,
  { cluster, schedule, decide }: WatchedRun,
  recordedCluster: number,
  report: Report,
): Promise<void> => {
  const { db } = session
  const previous = await db
    .selectFrom('watched_run')
    .select('at')
    .where('cluster', '=', cluster)
    .where('schedule', '=', schedule)
    .executeTakeFirst()
  const latest = { run: report.run.id, at: Date.parse(report.run.endedAt) }
  await db
    .insertInto('watched_run')
    .values({ cluster, schedule, ...latest })
    .onConflict((conflict) => conflict.columns(['cluster', 'schedule']).doUpdateSet(latest))
    .execute()
  if (decide === undefined) return
  const from = Math.min(previous?.at ?? latest.at, latest.at) - recentMs
  const periods = await readPeriods(db, recordedCluster, { from, kinds: problemKinds }, latest.at)
  const record = { problems: listProblems(periods), previousRunAt: previous?.at ?? null }
  await changeState(session, cluster, (state, fleet) => decide(state, report, fleet, record))
}

const changeState = async (
  { db, serialize, damaged }: StoreContext,
  cluster: string,
  decide: (state: unknown, fleet: FleetParts) => Decision,
): Promise<void> => {
  await serialize(`alerts ${cluster}`)
  const stored = await db
    .selectFrom('alert_state')
    .select('state')
    .where('cluster', '=', cluster)
    .executeTakeFirst()
  const before = parsed(stored?.state ?? null)
  if (stored !== undefined && before === null) damaged(`the alert state of ${cluster}`)
  const decision = decide(before, fleetIn(await fleetRows(db)))
  const state = JSON.stringify(decision.state)
  if (state !== stored?.state)
    await db
      .insertInto('alert_state')
      .values({ cluster, state })
      .onConflict((conflict) => conflict.column('cluster').doUpdateSet({ state }))
      .execute()
  for (const alert of decision.alerts) await addAlert(db, cluster, alert)
}

const changeFleet = async <Parts extends FleetParts>(
  { db, serialize }: StoreContext,
  change: (fleet: FleetParts) => Parts,
): Promise<Parts> => {
  await serialize('fleet')
  const stored = await fleetRows(db)
  const next = change(fleetIn(stored))
  for (const part of ['workers', 'configurations'] as const) {
    const state = JSON.stringify(next[part])
    if (state !== stored.get(part))
      await db
        .insertInto('fleet')
        .values({ part, state })
        .onConflict((conflict) => conflict.column('part').doUpdateSet({ state }))
        .execute()
  }
  return next
}

const fleetRows = async (db: Queries): Promise<ReadonlyMap<string, string>> => {
  const rows = await db.selectFrom('fleet').selectAll().execute()
  return new Map(rows.map(({ part, state }) => [part, state]))
}

const fleetIn = (rows: ReadonlyMap<string, string>): FleetParts => ({
  workers: parsed(rows.get('workers') ?? null),
  configurations: parsed(rows.get('configurations') ?? null),
})

/** SQLite returns text in UTC, without fractions of a second. */
const timeOf = async (db: Queries): Promise<number> => {
  const { now } = await db
    .selectNoFrom(sql<Date | string>`current_timestamp`.as('now'))
    .executeTakeFirstOrThrow()
  return typeof now === 'string' ? Date.parse(`${now}Z`) : now.getTime()
}

/** Adds an alert to the list and to the outboxes, unless its ID is known. */
export const addAlert = async (
  db: Queries,
  cluster: string,
  { id, body, receivers }: NewAlert,
): Promise<void> => {
  const added = await db
    .insertInto('alert')
    .values({ id, cluster, body: JSON.stringify(body) })
    .onConflict((conflict) => conflict.doNothing())
    .returning('position')
    .executeTakeFirst()
  if (added === undefined) return
  for (const receiver of new Set(receivers))
    await db.insertInto('outbox').values({ alert: added.position, receiver }).execute()
  const newestExpired = db
    .selectFrom('alert')
    .select('position')
    .where('cluster', '=', cluster)
    .orderBy('position', 'desc')
    .limit(1)
    .offset(maxAlerts)
  await db.deleteFrom('alert').where('cluster', '=', cluster).where('position', '<=', newestExpired).execute()
}

const removeFromOutbox = async (
  db: Queries,
  receiver: string,
  positions: readonly number[],
): Promise<void> => {
  if (positions.length === 0) return
  await db.deleteFrom('outbox').where('receiver', '=', receiver).where('alert', 'in', positions).execute()
}

const alertOf = (
  { damaged }: StoreContext,
  row: Omit<StoredAlert, 'body'> & { readonly body: string },
): StoredAlert | null => {
  const body = parsed(row.body)
  if (body === null) damaged(`the alert ${row.id}`)
  return body && { ...row, body }
}
