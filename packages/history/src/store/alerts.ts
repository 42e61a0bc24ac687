import type { Report } from '@restate-preflight/engine'
import { sql } from 'kysely'
import { parsed } from '../rules/pack.ts'
import type { Access, Queries, StoreContext, Tables } from './database.ts'
import type { Decision, FleetParts, NewAlert, StoredAlert, Watch, WatchedRun } from './watch.ts'

/** Per cluster. A limit by number does not depend on a clock. */
const maxAlerts = 1_000

/** These are rows among the alert states, which earlier releases ignore. A new table would make them refuse the database during an update. */
const fleetKeys = { workers: '# workers', configurations: '# configurations' } as const

/** The state of `serve` in a database. */
export const watchIn = ({ read, write }: Access): Watch => ({
  latestRuns: () =>
    read(({ db }) => db.selectFrom('watched_run').select(['cluster', 'schedule', 'run', 'at']).execute()),
  states: () =>
    read(async ({ db }) => {
      const rows = await alertStateRows(db)
      return new Map(rows.map(({ cluster, state }) => [cluster, parsed(state)]))
    }),
  change: (cluster, decide) => write((session) => changeState(session, cluster, decide)),
  changeFleet: (change) => write((session) => changeFleet(session, change)),
  now: () => read(({ db }) => timeOf(db)),
  alerts: ({ cluster, idPrefix = '', before = Number.MAX_SAFE_INTEGER, limit }) =>
    read(async (session) => {
      const rows = await session.db
        .selectFrom('alert')
        .selectAll()
        .where('position', '<', before)
        .$if(cluster !== undefined, (query) => query.where('cluster', '=', cluster ?? ''))
        .$if(idPrefix !== '', (query) =>
          query.where(sql`substr(id, 1, ${sql.lit(idPrefix.length)})`, '=', idPrefix),
        )
        .orderBy('position', 'desc')
        .limit(limit)
        .execute()
      return rows.flatMap((row) => alertOf(session, row) ?? [])
    }),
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

/** Makes a new run the last one of its schedule, and changes the alert state. The order of recording counts, because clocks can be wrong. */
export const watchRun = async (
  session: StoreContext,
  { cluster, schedule, decide }: WatchedRun,
  report: Report,
): Promise<void> => {
  const { db } = session
  const latest = { run: report.run.id, at: Date.parse(report.run.endedAt) }
  await db
    .insertInto('watched_run')
    .values({ cluster, schedule, ...latest })
    .onConflict((conflict) => conflict.columns(['cluster', 'schedule']).doUpdateSet(latest))
    .execute()
  if (decide !== undefined)
    await changeState(session, cluster, (state, fleet) => decide(state, report, fleet))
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
  if (state !== stored?.state) await saveState(db, cluster, state)
  for (const alert of decision.alerts) await addAlert(db, cluster, alert)
}

const saveState = async (db: Queries, cluster: string, state: string): Promise<void> => {
  await db
    .insertInto('alert_state')
    .values({ cluster, state })
    .onConflict((conflict) => conflict.column('cluster').doUpdateSet({ state }))
    .execute()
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
    if (state !== stored.get(fleetKeys[part])) await saveState(db, fleetKeys[part], state)
  }
  return next
}

const fleetRows = async (db: Queries): Promise<ReadonlyMap<string, string>> => {
  const keys = Object.values(fleetKeys)
  const rows = await db.selectFrom('alert_state').selectAll().where('cluster', 'in', keys).execute()
  return new Map(rows.map(({ cluster, state }) => [cluster, state]))
}

const fleetIn = (rows: ReadonlyMap<string, string>): FleetParts => ({
  workers: parsed(rows.get(fleetKeys.workers) ?? null),
  configurations: parsed(rows.get(fleetKeys.configurations) ?? null),
})

/** The rows with the alert states of clusters. */
export const alertStateRows = (db: Queries): Promise<readonly Tables['alert_state'][]> =>
  db.selectFrom('alert_state').selectAll().where('cluster', 'not in', Object.values(fleetKeys)).execute()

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
