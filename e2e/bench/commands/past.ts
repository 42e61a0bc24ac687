import { randomUUID } from 'node:crypto'
import { DatabaseSync } from 'node:sqlite'
import { hourMs, instantOf } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { openHistory } from '@restate-preflight/history'

const keptHours = 14 * 24

/**
 * Writes the history that checking each minute leaves after these days. The last full hour is recorded, with other figures of calls in each
 * run, and the earlier hours are copies of it, because recording a year would take hours. Returns the ID of the last run.
 */
export const writePast = async (
  file: string,
  report: Report,
  days: number,
  random: () => number,
): Promise<string> => {
  const start = (Math.floor(Date.now() / hourMs) - 1) * hourMs
  const ids = Array.from({ length: 60 }, () => randomUUID())
  {
    await using history = await openHistory(file, { synchronous: 'normal' })
    for (const [minute, id] of ids.entries()) {
      const run = { ...report.run, id, endedAt: new Date(start + minute * 60_000).toISOString() }
      await history.record({ report: { ...varyTraffic(report, random), run } })
    }
  }
  await writeIncidents(file, report, start, days)
  using db = new DatabaseSync(file)
  db.exec(`
    create temp table shift as with recursive shift (hours) as (
      select 1 union all select hours + 1 from shift where hours < ${days * 24 - 1}) select hours from shift;
    insert into run (id, cluster, at, profile, verdict, state, findings, numbers, report, base)
      select hours || '-' || id, cluster, at - hours * ${hourMs}, profile, verdict, state, findings, numbers,
        case when hours < ${keptHours} then report end, hours || '-' || base
      from shift, run where hours < ${keptHours} or at = ${start} order by 3;
    insert into hour select cluster, hour - hours, at - hours * ${hourMs}, numbers, fingerprint from shift, hour;
    update period set began = began - ${(days * 24 - 1) * hourMs}, since = since - ${(days * 24 - 1) * hourMs} where since = ${start};`)
  return ids.at(-1) ?? ''
}

/** Replaces the rows of a history that an earlier release has created by those of this one, in the columns that it knows. */
export const copyPast = (from: string, to: string): void => {
  using db = new DatabaseSync(to, { enableForeignKeyConstraints: false })
  db.prepare('attach ? as own').run(from)
  const tables = db.prepare(`
    select tables.name, group_concat(columns.name) as columns
    from main.sqlite_schema as tables, pragma_table_info(tables.name, 'main') as columns
    where tables.type = 'table' and tables.name not like 'sqlite%' group by 1`)
  for (const { name, columns } of tables.all() as { name: string; columns: string }[])
    db.exec(
      `delete from main.${name}; insert into main.${name} (${columns}) select ${columns} from own.${name}`,
    )
}

/** Three outages a day, each with an incident of two alerts. */
const writeIncidents = async (file: string, { run }: Report, end: number, days: number): Promise<void> => {
  await using history = await openHistory(file, { synchronous: 'normal' })
  using db = new DatabaseSync(file)
  const addOutage = db.prepare(`
    insert into period (cluster, kind, subject, value, label, began, since, until, ended)
      select id, 'outage', 'handler Service0/add', '', :title, :since, :since, :until, :until from cluster`)
  const [cluster, title] = [run.cluster ?? 'default', 'all calls to Service0/add fail']
  const alerts = Array.from({ length: 3 * days - 1 }, (_, index) => {
    const since = end - (3 * days - 1 - index) * 8 * hourMs
    const times = {
      since: instantOf(since),
      lastSeenAt: instantOf(since + 120_000),
      until: instantOf(since + 120_000),
    }
    addOutage.run({ title, since, until: since + 120_000 })
    const incident = `incident${index}`
    const findings = [
      { check: 'services/calls-succeed', severity: 'high', summary: title, details: 'Error: timeout.' },
    ]
    const common = {
      incident,
      cluster,
      profile: run.profile,
      severity: 'critical',
      answer: title,
      problem: title,
      effect: '',
      run: null,
    }
    const course = {
      since: times.since,
      problems: [{ kind: 'outage', key: 'handler Service0/add', title, ...times }],
      durationSeconds: 120,
    }
    return [
      { revision: 1, status: 'firing', change: 'opened', changedAt: times.since, findings },
      { revision: 2, status: 'resolved', change: 'resolved', changedAt: times.until, findings: [] },
    ].map((own) => {
      const id = `${incident}-${own.revision}`
      return { id, body: { id, ...common, ...course, ...own }, receivers: [] }
    })
  })
  await history.watch.change(cluster, () => ({ state: {}, alerts: alerts.flat() }))
}

const varyTraffic = (report: Report, random: () => number): Report => {
  const { services } = report.cluster
  if (services?.traffic === undefined) throw new Error('the report has no figures of calls')
  const varied = services.traffic.services.map((calls) => ({
    ...calls,
    failed: Math.floor(random() * 3),
    medianMs: 10 + 90 * random(),
    perMinute: 1 + 99 * random(),
  }))
  const traffic = { ...services.traffic, services: varied }
  return { ...report, cluster: { ...report.cluster, services: { ...services, traffic } } }
}
