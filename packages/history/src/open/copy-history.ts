import { setImmediate } from 'node:timers/promises'
import { knownAt } from '../rules/follow.ts'
import { parsed } from '../rules/pack.ts'
import { accessTo, type HistoryOptions } from './access.ts'
import { copyRuns } from './copy-runs.ts'
import { addAlert } from '../store/alerts.ts'
import { recordedClusters, saveCluster } from '../store/clusters.ts'
import type { Access, StoreContext } from '../store/database.ts'
import type { RecordedCluster } from '../store/history.ts'
import { listLatest, replaceLatest } from '../store/latest.ts'
import { readPeriods, savePeriods } from '../store/periods.ts'

/** What was copied of a cluster. */
export interface CopiedCluster {
  readonly name: string
  readonly added: number
  /** Number of runs that the target already had. */
  readonly known: number
}

export interface CopyOptions extends HistoryOptions {
  /** Called whenever more runs of a cluster are in the target. */
  readonly onProgress?: (cluster: string, done: number, all: number) => void
}

/** The rows of one statement. */
const pageSize = 200

/**
 * Adds everything in one history to another one, and yields each cluster when it is done. It can be repeated, also after an interruption.
 * @throws PreflightError RP1224 if the source does not exist, and the errors of `openHistory`.
 */
export async function* copyHistory(
  from: string,
  to: string,
  options: CopyOptions = {},
): AsyncIterable<CopiedCluster> {
  await using source = accessTo(from, { ...options, readOnly: true })
  await using target = accessTo(to, options)
  const clusters = await source.read(({ db }) => recordedClusters(db, options.now?.() ?? Date.now()))
  // The IDs keep their order, because the last created cluster at an address is the current one.
  for (const cluster of clusters.toSorted((a, b) => a.id - b.id))
    yield await copyCluster(source, target, cluster, options)
  await copyWatch(source, target)
}

const copyCluster = async (
  source: Access,
  target: Access,
  cluster: RecordedCluster,
  { onProgress }: CopyOptions,
): Promise<CopiedCluster> => {
  const stored = await source.read((session) => readCluster(session, cluster.id))
  /** Each step is a short transaction, so that other processes can record runs in the meantime. */
  const step = <T>(action: (session: StoreContext, id: number) => Promise<T>) =>
    target.write(async (session) =>
      action(session, await saveCluster(session, stored.identity, cluster.addresses)),
    )
  const followFrom = await step((session, id) => saveSummaries(session, id, stored))
  const ids = stored.runs.map(({ id }) => id)
  let added = 0
  for (let start = 0; start < ids.length; start += pageSize) {
    const page = ids.slice(start, start + pageSize)
    added += await step((session, id) => copyRuns(source, page, { session, cluster: id, followFrom }))
    onProgress?.(cluster.name, start + page.length, ids.length)
    // SQLite never waits, so timers and signals would have no turn.
    await setImmediate()
  }
  return { name: cluster.name, added, known: ids.length - added }
}

const readCluster = async (session: StoreContext, id: number) => {
  const { db } = session
  return {
    identity: await db.selectFrom('cluster').selectAll().where('id', '=', id).executeTakeFirstOrThrow(),
    periods: await readPeriods(db, id, { from: Number.MIN_SAFE_INTEGER }, Number.MAX_SAFE_INTEGER),
    hours: await db.selectFrom('hour').selectAll().where('cluster', '=', id).execute(),
    snapshots: await listLatest(session, id),
    runs: await db.selectFrom('run').select('id').where('cluster', '=', id).orderBy('at').execute(),
  }
}

/**
 * Saves the periods, the hours and the last snapshots. Periods outlast reports, so they are copied for the time before the target has any.
 * Returns that time: later runs have to be followed like new ones.
 */
const saveSummaries = async (
  session: StoreContext,
  cluster: number,
  { periods, hours, snapshots }: Awaited<ReturnType<typeof readCluster>>,
): Promise<number> => {
  const { db } = session
  const own = await db
    .selectFrom('period')
    .select(({ fn }) => fn.min<number | null>('since').as('first'))
    .where('cluster', '=', cluster)
    .executeTakeFirstOrThrow()
  const first = own.first ?? Infinity
  const earlier = periods.filter(({ since }) => since < first).map((period) => knownAt(period, first - 1))
  await savePeriods(
    db,
    cluster,
    earlier.map((period) => ({ ...period, ended: period.ended ?? own.first })),
  )
  for (let start = 0; start < hours.length; start += pageSize)
    await db
      .insertInto('hour')
      .values(hours.slice(start, start + pageSize).map((hour) => ({ ...hour, cluster })))
      .onConflict((conflict) => conflict.doNothing())
      .execute()
  const kept = await listLatest(session, cluster)
  for (const { fingerprint, snapshot } of snapshots) {
    const isNewer = kept.every(
      (one) => one.fingerprint !== fingerprint || one.snapshot.endedAt < snapshot.endedAt,
    )
    if (isNewer) await replaceLatest(db, { cluster, fingerprint }, Date.parse(snapshot.endedAt), snapshot)
  }
  return first
}

/** With the alert state, `serve` does not report open incidents again after it has moved to the target. */
const copyWatch = async (source: Access, target: Access): Promise<void> => {
  const { runs, states, alerts, outbox } = await source.read(async ({ db }) => ({
    runs: await db.selectFrom('watched_run').selectAll().execute(),
    states: await db.selectFrom('alert_state').selectAll().execute(),
    alerts: await db.selectFrom('alert').selectAll().orderBy('position').execute(),
    outbox: Map.groupBy(await db.selectFrom('outbox').selectAll().execute(), ({ alert }) => alert),
  }))
  await target.write(async ({ db }) => {
    for (const run of runs)
      await db
        .insertInto('watched_run')
        .values(run)
        .onConflict((conflict) => conflict.doNothing())
        .execute()
    for (const state of states)
      await db
        .insertInto('alert_state')
        .values(state)
        .onConflict((conflict) => conflict.doNothing())
        .execute()
    for (const { position, id, cluster, body: text } of alerts) {
      const body = parsed(text)
      const receivers = (outbox.get(position) ?? []).map(({ receiver }) => receiver)
      if (body !== null) await addAlert(db, cluster, { id, body, receivers })
    }
  })
}
