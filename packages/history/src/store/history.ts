import type { DatabaseSync, SQLInputValue } from 'node:sqlite'
import type { Snapshot } from '@restate-preflight/core'
import { dayMs, hourMs, isCounted, type Recording } from '@restate-preflight/core/host'
import type { HistoryEventKind, Report } from '@restate-preflight/engine'
import { type MetricId, numberKey, numbersOf } from '../metrics/metrics.ts'
import { weekMs, withFindingHistory } from './finding-history.ts'
import { isOver, observationsOf, type Period } from './observations.ts'
import { pack, unpack } from './pack.ts'
import { inTransaction } from './transaction.ts'

/** A cluster with recorded runs. */
export interface RecordedCluster {
  readonly id: number
  /** The name in the configuration, or else the address of the last run. */
  readonly name: string
  readonly firstRunAt: number
  readonly lastRunAt: number
}

/** A recorded run without its report. */
export interface RecordedRun {
  readonly id: string
  /** End of the run in milliseconds since the epoch, like all times of the history. */
  readonly at: number
  readonly profile: string
  readonly verdict: Report['verdict']
  readonly state: Report['cluster']['lifecycle']['state']
  /** Number of counted findings. */
  readonly findings: number
}

/** A run with everything that the history still has of it. */
export interface ExportedRun extends Omit<RecordedRun, 'at'> {
  readonly endedAt: string
  /** `leaders N1` for a node, `log-length 12` for a log, `nodes-serving` for the cluster. */
  readonly numbers: Readonly<Record<string, number>>
  /** Null if it has expired. */
  readonly report: Report | null
}

/** All numbers of a run. */
export interface RecordedNumbers extends Pick<ExportedRun, 'numbers'> {
  readonly at: number
}

/** A recorded number. */
export interface Sample {
  readonly at: number
  readonly value: number
}

/** Recorded runs of all clusters. */
export interface History extends AsyncDisposable {
  /**
   * Saves a run, and returns its report with the history of its findings. When it returns, the run is on the disk. Once an hour, it
   * also deletes what has expired.
   * @throws PreflightError RP1221 or RP1222.
   */
  record(run: { readonly report: Report; readonly recording?: Recording }): Promise<Report>
  /** All clusters, the last checked first. */
  clusters(): Promise<readonly RecordedCluster[]>
  /** The cluster that a run of these settings belongs to; undefined if none was recorded. */
  find(identity: Identity): Promise<RecordedCluster | undefined>
  /** The newest runs first. */
  runs(
    cluster: number,
    query: { readonly from: number; readonly limit: number },
  ): Promise<readonly RecordedRun[]>
  /**
   * The report of a run with the history of its findings, by its ID or the unique beginning of it; null if it is unknown or only its
   * numbers are kept.
   */
  report(run: string): Promise<Report | null>
  /** All runs with their numbers and reports, the earliest first. Reads them one by one. */
  export(cluster: number): AsyncIterable<ExportedRun>
  /** The snapshot of the last run. */
  latest(cluster: number): Promise<Snapshot | null>
  /** Periods that ended after `from`, the earliest first. */
  periods(
    cluster: number,
    query: { readonly from: number; readonly kinds?: readonly HistoryEventKind[] },
  ): Promise<readonly Period[]>
  /** The values of a metric, the oldest first. `subject` is the ID of a node or log, or null for metrics of the cluster. */
  series(
    cluster: number,
    query: { readonly metric: MetricId; readonly subject: string | null; readonly from: number },
  ): Promise<readonly Sample[]>
  /**
   * The last numbers in each hour since the cluster was provisioned, the oldest first. A number that the last run did not read is from an earlier
   * one. This is much faster than reading all runs.
   */
  hourlyNumbers(cluster: number, from: number): Promise<readonly RecordedNumbers[]>
}

/** What identifies a cluster in a run. */
export interface Identity {
  /** The name in the configuration. */
  readonly name: string | null
  readonly fingerprint: string | null
  /** The first address that was given. */
  readonly address: string | null
}

/** How long all runs are kept with their reports. */
const fullMs = 14 * dayMs
/** How long the numbers of one run an hour are kept, and the periods. */
const hourlyMs = 365 * dayMs

/** `guard` translates the errors of an access to the database. */
export const createHistory = (database: DatabaseSync, guard: <T>(access: () => T) => T): History => {
  const all = <T>(sql: string, ...values: SQLInputValue[]): readonly T[] =>
    guard(() => database.prepare(sql).all(...values)) as unknown as readonly T[]
  const run = (sql: string, ...values: SQLInputValue[]): void => {
    database.prepare(sql).run(...values)
  }
  const transaction = (action: () => void): void => {
    guard(() => {
      inTransaction(database, action)
    })
  }

  const clusterId = (identity: Identity): number => {
    const { name, fingerprint, address } = identity
    const known = idOf(all, identity)
    if (known === undefined) {
      run('insert into cluster (name, fingerprint, address) values (?, ?, ?)', name, fingerprint, address)
      return idOf(all, identity) ?? 0
    }
    run(
      `update cluster set name = coalesce(?, name), fingerprint = coalesce(?, fingerprint),
       address = coalesce(?, address) where id = ?`,
      ...[name, fingerprint, address, known],
    )
    return known
  }

  const follow = (cluster: number, report: Report, at: number): void => {
    const observed = new Map(observationsOf(report).map((one) => [`${one.kind} ${one.subject}`, one]))
    const open = all<{
      kind: HistoryEventKind
      subject: string
      value: string
      since: number
      until: number
    }>('select kind, subject, value, since, until from period where cluster = ? and ended is null', cluster)
    for (const { kind, subject, value, since, until } of open) {
      const now = observed.get(`${kind} ${subject}`)
      // A run that ended earlier than another one is recorded later.
      if (until >= at) observed.delete(`${kind} ${subject}`)
      else if (now?.value === value) {
        observed.delete(`${kind} ${subject}`)
        run(
          `update period set until = ?, label = coalesce(nullif(?, ''), label) where cluster = ? and kind = ? and subject = ? and since = ?`,
          ...[at, now.label, cluster, kind, subject, since],
        )
      } else if (now !== undefined || isOver(kind, subject, report))
        run(
          'update period set ended = ? where cluster = ? and kind = ? and subject = ? and since = ?',
          ...[at, cluster, kind, subject, since],
        )
    }
    for (const { kind, subject, value, label } of observed.values())
      run(
        'insert or ignore into period (cluster, kind, subject, value, label, since, until) values (?, ?, ?, ?, ?, ?, ?)',
        ...[cluster, kind, subject, value, label, at, at],
      )
  }

  /** Whether this is the first run of an hour. Deleting more often would only cost time. */
  const isFirstOfHour = (cluster: number, at: number): boolean =>
    all('select 1 from run where cluster = ? and at >= ? and at < ? limit 1', cluster, at - (at % hourMs), at)
      .length === 0

  const prune = (cluster: number, now: number): void => {
    run('delete from run where cluster = ? and at < ?', cluster, now - hourlyMs)
    run('delete from hour where cluster = ? and at < ?', cluster, now - hourlyMs)
    run('delete from period where cluster = ? and until < ?', cluster, now - hourlyMs)
    run(
      `delete from run where cluster = ? and at < ? and id not in
       (select id from (select id, max(at) from run where cluster = ? and at < ? group by at / ${hourMs}))`,
      ...[cluster, now - fullMs, cluster, now - fullMs],
    )
    run(
      'update run set report = null where cluster = ? and at < ? and report is not null',
      ...[cluster, now - fullMs],
    )
  }

  const periods: History['periods'] = async (cluster, { from, kinds }) =>
    all<Period>(
      `select kind, subject, value, label, since, until, ended from period
       where cluster = ? and until >= ? and (? is null or kind in (select value from json_each(?))) order by since, kind, subject`,
      ...[cluster, from, kinds === undefined ? null : 1, JSON.stringify(kinds ?? [])],
    )

  const withHistory = async (report: Report, cluster: number): Promise<Report> => {
    const from = Date.parse(report.run.endedAt) - weekMs
    return withFindingHistory(report, await periods(cluster, { from, kinds: ['finding'] }))
  }

  return {
    record: async ({ report, recording }) => {
      const at = Date.parse(report.run.endedAt)
      const packed = pack(report)
      const snapshot = recording === undefined ? undefined : pack(firstSnapshot(recording))
      const numbers = JSON.stringify(numbersOf(report, recording))
      let cluster = 0
      transaction(() => {
        cluster = clusterId(identityOf(report))
        run(
          'insert into run (id, cluster, at, profile, verdict, state, findings, numbers, report) values (?, ?, ?, ?, ?, ?, ?, ?, ?)',
          ...[report.run.id, cluster, at, report.run.profile, report.verdict],
          ...[report.cluster.lifecycle.state, report.findings.filter(isCounted).length, numbers, packed],
        )
        if (isFirstOfHour(cluster, at)) prune(cluster, at)
        run(
          `insert into hour (cluster, hour, at, numbers, fingerprint)
           values (?1, ?2, ?3, ?4, (select fingerprint from cluster where id = ?1)) on conflict (cluster, hour)
           do update set at = max(at, excluded.at), fingerprint = excluded.fingerprint,
           numbers = iif(fingerprint is excluded.fingerprint, json_patch(numbers, excluded.numbers), excluded.numbers)`,
          ...[cluster, Math.floor(at / hourMs), at, numbers],
        )
        // What an aborted run did not read is unknown, not gone.
        if (report.run.aborted) return
        follow(cluster, report, at)
        if (snapshot !== undefined)
          run(
            `insert into latest (cluster, at, recording) values (?, ?, ?)
             on conflict (cluster) do update set at = excluded.at, recording = excluded.recording where excluded.at > at`,
            ...[cluster, at, snapshot],
          )
      })
      return withHistory(report, cluster)
    },
    clusters: async () => all<RecordedCluster>(`${clusterRows} order by lastRunAt desc`),
    find: async (identity) => {
      const id = idOf(all, identity)
      return id === undefined ? undefined : all<RecordedCluster>(`${clusterRows} and cluster.id = ?`, id)[0]
    },
    runs: async (cluster, { from, limit }) =>
      all<RecordedRun>(
        `select id, at, profile, verdict, state, findings from run
         where cluster = ? and at >= ? order by at desc limit ?`,
        ...[cluster, from, limit],
      ),
    report: async (id) => {
      const [found, other] = all<{ report: Uint8Array | null; cluster: number }>(
        'select report, cluster from run where id >= ? and id < ? limit 2',
        ...[id, `${id}\u{10ffff}`],
      )
      return found?.report == null || other !== undefined
        ? null
        : withHistory(unpack(found.report) as Report, found.cluster)
    },
    async *export(cluster) {
      for (const { id } of all<{ id: string }>('select id from run where cluster = ? order by at', cluster)) {
        const [found] = all<RecordedRun & { numbers: string; report: Uint8Array | null }>(
          'select id, at, profile, verdict, state, findings, numbers, report from run where id = ?',
          id,
        )
        // Another process may have deleted it in the meantime.
        if (found === undefined) continue
        const { at, numbers, report, ...run } = found
        yield {
          ...run,
          endedAt: new Date(at).toISOString(),
          numbers: JSON.parse(numbers) as ExportedRun['numbers'],
          report: report === null ? null : (unpack(report) as Report),
        }
      }
    },
    latest: async (cluster) => {
      const [found] = all<{ recording: Uint8Array }>(
        'select recording from latest where cluster = ?',
        cluster,
      )
      return found === undefined ? null : (unpack(found.recording) as Snapshot)
    },
    periods,
    series: async (cluster, { metric, subject, from }) =>
      all<Sample>(
        `select at, value from (select at, json_extract(numbers, ?) as value from run where cluster = ? and at >= ?)
         where value is not null order by at`,
        ...[`$."${numberKey(metric, subject)}"`, cluster, from],
      ),
    hourlyNumbers: async (cluster, from) =>
      all<{ at: number; numbers: string }>(
        `select at, numbers from hour where cluster = ?1 and hour >= ?3 and at >= ?2
         and fingerprint is (select fingerprint from cluster where id = ?1) order by hour`,
        ...[cluster, from, Math.floor(from / hourMs)],
      ).map(({ at, numbers }) => ({
        at,
        numbers: JSON.parse(numbers) as ExportedRun['numbers'],
      })),
    [Symbol.asyncDispose]: async () => {
      database.close()
    },
  }
}

/** Later runs are compared with the first snapshot of a run. The others only confirm its findings. */
const firstSnapshot = ({ rereads: _rereads, previous: _previous, ...snapshot }: Recording): Snapshot =>
  snapshot

/** The recorded clusters. The subqueries read one entry of the index each. */
const clusterRows = `select cluster.id, coalesce(name, address, fingerprint, 'unknown') as name,
  (select min(at) from run where run.cluster = cluster.id) as firstRunAt,
  (select max(at) from run where run.cluster = cluster.id) as lastRunAt
  from cluster where lastRunAt is not null`

/** The identity of a run. If nothing answers, only the name in the configuration and the address are known. */
const identityOf = ({ run, cluster }: Report): Identity => ({
  name: run.cluster,
  fingerprint: cluster.fingerprint,
  address: run.addresses[0] ?? null,
})

/**
 * The name comes first: the fingerprint changes if a cluster is created again. The address is only used if nothing answered there,
 * because another cluster may use it later.
 */
const idOf = (
  all: <T>(sql: string, ...values: SQLInputValue[]) => readonly T[],
  { name, fingerprint, address }: Identity,
): number | undefined => {
  const matching = (column: string, value: string | null) =>
    value === null
      ? undefined
      : all<{ id: number }>(
          `select id from cluster where ${column} = ? and (name is null or ? is null) order by id desc limit 1`,
          ...[value, name],
        )[0]?.id
  const named = name === null ? undefined : all<{ id: number }>('select id from cluster where name = ?', name)
  const unnamed = fingerprint === null ? matching('address', address) : matching('fingerprint', fingerprint)
  return named?.[0]?.id ?? unnamed
}
