import { randomUUID } from 'node:crypto'
import { DatabaseSync } from 'node:sqlite'
import { hourMs } from '@restate-preflight/core/host'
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
