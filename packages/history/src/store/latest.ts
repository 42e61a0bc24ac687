/**
 * The snapshots that the next runs are compared with: one for each fingerprint that has answered under the name or address of a cluster.
 * @packageDocumentation
 */

import type { Snapshot } from '@restate-preflight/core'
import { supersedes } from '../rules/clock.ts'
import { packQuickly, parsed, unpackText } from '../rules/pack.ts'
import { forgetReplacement } from '../rules/returned-cluster.ts'
import type { Queries, StoreContext } from './database.ts'

/** A pipeline can create a new cluster at the same address for each job. */
const maxFingerprints = 10

/** Where a snapshot belongs. Without a fingerprint, it is that of the last run that has read one. */
export interface LatestKey {
  readonly cluster: number
  readonly fingerprint: string | null
}

/** Keeps the snapshot, unless a later run has left one. */
export const saveLatest = async (
  db: Queries,
  place: LatestKey,
  at: number,
  snapshot: Snapshot,
): Promise<void> => {
  const stored = await db
    .selectFrom('latest')
    .select('at')
    .where('cluster', '=', place.cluster)
    .where('fingerprint', '=', await resolveFingerprint(db, place))
    .executeTakeFirst()
  if (supersedes(at, stored?.at)) await replaceLatest(db, place, at, snapshot)
}

/** Keeps the snapshot, whatever its time is. */
export const replaceLatest = async (
  db: Queries,
  place: LatestKey,
  at: number,
  snapshot: Snapshot,
): Promise<void> => {
  const { cluster } = place
  const fingerprint = await resolveFingerprint(db, place)
  await db
    .insertInto('latest')
    .values({ cluster, fingerprint, at, recording: packQuickly(JSON.stringify(snapshot)) })
    .onConflict((conflict) =>
      conflict
        .columns(['cluster', 'fingerprint'])
        .doUpdateSet(({ ref }) => ({ at: ref('excluded.at'), recording: ref('excluded.recording') })),
    )
    .execute()
  const others = db
    .selectFrom('latest')
    .select('fingerprint')
    .where('cluster', '=', cluster)
    .where('fingerprint', 'not in', ['', fingerprint])
    .orderBy('at', 'desc')
    .limit(maxFingerprints - 1)
  await db
    .deleteFrom('latest')
    .where('cluster', '=', cluster)
    .where('fingerprint', '!=', fingerprint)
    .where('fingerprint', 'not in', others)
    .execute()
}

/** The last snapshot with this fingerprint, or else that of the last run; null if there is none, or it is damaged. */
export const readLatestSnapshot = async (
  session: StoreContext,
  place: LatestKey,
): Promise<Snapshot | null> => {
  const rows = await listRows(session.db, place.cluster)
  const own =
    rows.find(({ fingerprint, current }) => fingerprint === (place.fingerprint ?? current)) ?? rows[0]
  if (own === undefined) return null
  const snapshot = unpackSnapshot(session, own.recording)
  const seenSince = rows.filter(({ at }) => at > own.at).map(({ fingerprint }) => fingerprint)
  return snapshot && forgetReplacement(snapshot, seenSince)
}

/** All snapshots of a cluster that are not damaged. */
export const listLatest = async (
  session: StoreContext,
  cluster: number,
): Promise<readonly { readonly fingerprint: string; readonly snapshot: Snapshot }[]> =>
  (await listRows(session.db, cluster)).flatMap(({ fingerprint, recording }) => {
    const snapshot = unpackSnapshot(session, recording)
    return snapshot === null ? [] : { fingerprint, snapshot }
  })

/** The newest first. */
const listRows = async (db: Queries, cluster: number) => {
  const rows = await db
    .selectFrom('latest')
    .innerJoin('cluster', 'cluster.id', 'latest.cluster')
    .selectAll('latest')
    .select('cluster.fingerprint as current')
    .where('latest.cluster', '=', cluster)
    .orderBy('at', 'desc')
    .execute()
  return rows.map((row) => ({ ...row, fingerprint: row.fingerprint ?? row.current ?? '' }))
}

const unpackSnapshot = ({ damaged }: StoreContext, recording: Uint8Array): Snapshot | null => {
  const snapshot = parsed<Snapshot>(unpackText(recording))
  if (snapshot === null) damaged('the snapshot of the last run')
  return snapshot
}

const resolveFingerprint = async (db: Queries, { cluster, fingerprint }: LatestKey): Promise<string> => {
  if (fingerprint !== null) return fingerprint
  const row = await db
    .selectFrom('cluster')
    .select('fingerprint')
    .where('id', '=', cluster)
    .executeTakeFirst()
  return row?.fingerprint ?? ''
}
