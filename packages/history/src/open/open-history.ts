import type { Snapshot } from '@restate-preflight/core'
import { isCounted, type Recording } from '@restate-preflight/core/host'
import { outagesInReport, type Report, withRecordedOutages } from '@restate-preflight/engine'
import { numbersOf } from '../metrics/metrics.ts'
import { weekMs, withFindingHistory } from '../rules/finding-history.ts'
import { identityOf } from '../rules/identity.ts'
import type { Period } from '../rules/period.ts'
import { listProblems } from '../rules/problems.ts'
import { changeIn } from '../timeline/events.ts'
import { accessTo, damageOf, type HistoryOptions } from './access.ts'
import { watchIn, watchRun } from '../store/alerts.ts'
import { addressesIn, clusterIdOf, recordedClusters, saveCluster } from '../store/clusters.ts'
import type { Access, Queries, StoreContext } from '../store/database.ts'
import type { History, NewRun, RecordedCluster } from '../store/history.ts'
import { addToHour, hourlyNumbersOf } from '../store/hours.ts'
import { readLatestSnapshot, replaceLatest, saveLatest } from '../store/latest.ts'
import { failuresOf } from '../store/failures.ts'
import { readNumbers } from '../store/numbers.ts'
import { pausesOf } from '../store/pauses.ts'
import { followRun, readPeriods, savePeriods } from '../store/periods.ts'
import { prune } from '../store/prune.ts'
import { insertRun, listProfiles, listRuns, runsAt } from '../store/runs.ts'
import { exportRuns, findRun } from '../store/whole-runs.ts'
import { followMetadata } from '../rules/metadata-periods.ts'

/**
 * Opens the history in a file or at a `postgres://` URL, and creates it if it does not exist. Several processes can use it at the same time.
 * @throws PreflightError RP1221 or RP1242 if it cannot be opened, RP1222 if it is damaged, RP1223 if a newer version of this tool has
 * written it, RP1241 if it belongs to another program.
 */
export const openHistory = async (location: string, options: HistoryOptions = {}): Promise<History> => {
  const access = accessTo(location, options)
  await access.read(async () => undefined)
  return historyIn(access, options)
}

/** Like `openHistory`, but it is opened when it is used. This is for a process that outlasts problems of its history. */
export const historyAt = (location: string, options: HistoryOptions = {}): History =>
  historyIn(accessTo(location, options), options)

const historyIn = (access: Access, { now = Date.now }: HistoryOptions): History => {
  const { read, write } = access
  /** Reads a list about a cluster, which ends with its last run. */
  const listOf = <T>(id: number, list: (db: Queries, cluster: RecordedCluster) => Promise<readonly T[]>) =>
    read(async ({ db }) => {
      const [cluster] = await recordedClusters(db, now(), id)
      return cluster === undefined ? [] : list(db, cluster)
    })
  return {
    record: (run) => write((session) => record(session, run)),
    clusters: () => read(({ db }) => recordedClusters(db, now())),
    find: (identity) =>
      read(async ({ db }) => {
        const id = await clusterIdOf(db, identity)
        return id === undefined ? undefined : (await recordedClusters(db, now(), id))[0]
      }),
    runs: (id, query) => listOf(id, (db, { lastRunAt }) => listRuns(db, id, query, lastRunAt)),
    profiles: (id) => read(({ db }) => listProfiles(db, id)),
    failures: (id, query) => listOf(id, (db, { lastRunAt }) => failuresOf(db, id, query, lastRunAt)),
    pauses: (id, query) => listOf(id, (db, { lastRunAt }) => pausesOf(db, id, query, lastRunAt)),
    runsAt: (id, times) => read(({ db }) => runsAt(db, id, times)),
    report: (id) =>
      read(async (session) => {
        let damage: string | undefined
        const found = await findRun({ ...session, damaged: (what) => (damage ??= what) }, id)
        if (found?.run.report != null) return withHistory(session.db, found.cluster, found.run.report)
        if (damage !== undefined) throw damageOf(access.name, damage)
        return null
      }),
    export: (id) => exportRuns(access, id),
    latest: (cluster, { fingerprint = null, onDamage } = {}) =>
      read((session) => {
        const damaged = (what: string): void => {
          session.damaged(what)
          onDamage?.(damageOf(access.name, what))
        }
        return readLatestSnapshot({ ...session, damaged }, { cluster, fingerprint })
      }),
    periods: (id, query) => listOf(id, (db, { lastRunAt }) => readPeriods(db, id, query, lastRunAt)),
    numbers: (id, query) => listOf(id, (db, cluster) => readNumbers(db, cluster, query)),
    hourlyNumbers: (id, from) => listOf(id, (db, cluster) => hourlyNumbersOf(db, cluster, from)),
    watch: watchIn(access),
    [Symbol.asyncDispose]: access[Symbol.asyncDispose],
  }
}

const record = async (
  session: StoreContext,
  { report: given, recording, watched }: NewRun,
): Promise<Report> => {
  const { db } = session
  const at = Date.parse(given.run.endedAt)
  const cluster = await saveCluster(session, identityOf(given), addressesIn(given))
  const place = { cluster, fingerprint: given.cluster.fingerprint }
  // A damaged snapshot is about to be replaced.
  const quiet = { ...session, damaged: () => undefined }
  const metadata =
    recording && !given.run.aborted
      ? followMetadata(await readLatestSnapshot(quiet, place), firstSnapshot(recording), at)
      : null
  const report = metadata ? await withMetadataChanges(db, cluster, given, metadata.periods) : given
  const run = {
    id: report.run.id,
    at,
    profile: report.run.profile,
    verdict: report.verdict,
    state: report.cluster.lifecycle.state,
    findings: report.findings.filter(isCounted).length,
    numbers: numbersOf(report, recording),
    report,
  }
  if (!(await insertRun(db, cluster, run))) return withHistory(db, cluster, report)
  const isFirstOfHour = await addToHour(db, cluster, run)
  // Deleting more often would only cost time.
  if (isFirstOfHour) await prune(db, cluster, run.at)
  // What an aborted run did not read is unknown, not gone.
  if (!report.run.aborted) {
    await followRun(db, cluster, report)
    // The runs of `serve` count in the order in which they are recorded.
    const save = watched === undefined ? saveLatest : replaceLatest
    if (metadata !== null) {
      await savePeriods(db, cluster, metadata.periods)
      await save(db, place, run.at, metadata.next)
    }
  }
  const recorded = await withHistory(db, cluster, report)
  if (watched !== undefined) await watchRun(session, watched, cluster, recorded)
  return recorded
}

const maxChanges = 50

/** Runs of other profiles have recorded most changes. `own` are those that this run is the first to see. */
const withMetadataChanges = async (
  db: Queries,
  cluster: number,
  report: Report,
  own: readonly Period[],
): Promise<Report> => {
  const { store } = report.cluster
  if (store == null) return report
  const at = Date.parse(report.run.endedAt)
  const [previous] = await listRuns(
    db,
    cluster,
    { from: 0, before: at, reportsOf: report.run.profile, limit: 1 },
    at,
  )
  if (previous === undefined) return report
  const recorded = await readPeriods(db, cluster, { from: previous.at, kinds: ['metadata'] }, at)
  const events = [...recorded, ...own]
    .filter(({ kind, since }) => kind === 'metadata' && since > previous.at)
    .flatMap(changeIn)
  const listed = events.slice(-maxChanges).map(({ since, value }) => ({ at: since, text: value }))
  const changes = { listed, omitted: events.length - listed.length }
  return { ...report, cluster: { ...report.cluster, store: { ...store, changes } } }
}

const withHistory = async (db: Queries, cluster: number, report: Report): Promise<Report> => {
  if (report.findings.length === 0 && outagesInReport(report).length === 0) return report
  const at = Date.parse(report.run.endedAt)
  const findings = await readPeriods(db, cluster, { from: at - weekMs, kinds: ['finding'] }, at)
  const outages = await readPeriods(db, cluster, { from: at, kinds: ['outage'] }, at)
  const ongoing = listProblems(outages).filter(({ until }) => until === null)
  return withRecordedOutages(withFindingHistory(report, findings), ongoing)
}

/** Later runs are compared with the first snapshot of a run. The others only confirm its findings. */
const firstSnapshot = ({ rereads: _rereads, previous: _previous, ...snapshot }: Recording): Snapshot =>
  snapshot
