/**
 * Measures how much space 14 days of one cluster take at one run a minute. The runs of one hour are real: a cluster with three nodes and 24
 * partitions executes calls while it is checked 59 times and audited once. They are recorded again for each hour.
 *
 *   npm run bench -- history      in SQLite and in PostgreSQL
 */
import { randomUUID } from 'node:crypto'
import { mkdtemp, readFile, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { dayMs, type Recording } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { copyHistory, openHistory } from '@restate-preflight/history'
import { startCluster, startPostgres } from '@restate-preflight/local-cluster'
import { callAll, registerService, runCli, serveCounter } from '@restate-preflight/local-cluster/harness'
import { printFigures } from './goals/goals.ts'

const partitions = 24
const minutes = 14 * 24 * 60
const limitMegabytes = 30
/** On a busy machine, runs would otherwise wait for findings about that machine. */
const withoutWaits = ['--settle', '0', '--confirm', 'off', '--skip', 'health/metadata-reads-are-quick']

interface Run {
  readonly report: Report
  readonly recording: Recording
}

const realRuns = async (folder: string): Promise<readonly Run[]> => {
  await using service = await serveCounter()
  await using cluster = await startCluster({ driver: 'processes', nodes: 3, startTimeoutMs: 60_000 })
  await cluster.provision({ partitions })
  await registerService(cluster.node('n1'), service)
  await cluster.waitUntilServing()
  await using _callers = callAll(cluster.nodes, partitions, { everyMs: 10_000, patienceMs: 10_000 })
  const runs: Run[] = []
  const snapshot = join(folder, 'snapshot.json')
  for (const profile of [...Array.from({ length: 59 }, () => 'default'), 'audit']) {
    const flags = ['-s', cluster.addresses[0] ?? '', '-o', 'json', '--save-snapshot', snapshot]
    const { stdout } = await runCli(['check', profile, ...flags, ...withoutWaits])
    runs.push({ report: JSON.parse(stdout), recording: JSON.parse(await readFile(snapshot, 'utf8')) })
  }
  return runs
}

const start = (Math.floor(Date.now() / dayMs) - 14) * dayMs
const ids = Array.from({ length: minutes }, () => randomUUID())

const runAt = (hour: readonly Run[], minute: number): Run => {
  const { report, recording } = hour[minute % hour.length] as Run
  const run = {
    ...report.run,
    id: ids[minute] ?? '',
    endedAt: new Date(start + minute * 60_000).toISOString(),
  }
  return { report: { ...report, run }, recording }
}

const fill = async (file: string, hour: readonly Run[]): Promise<void> => {
  await using history = await openHistory(file, { synchronous: 'normal' })
  const before = process.cpuUsage()
  for (let minute = 0; minute < minutes; minute++) await history.record(runAt(hour, minute))
  const { user, system } = process.cpuUsage(before)
  console.log(`recording a run: ${((user + system) / 1_000 / minutes).toFixed(1)} ms of CPU time`)
}

/** Verifies that every report is whole, and prints the size. */
const judge = async (name: string, location: string, bytes: number, hour: readonly Run[]): Promise<void> => {
  await using history = await openHistory(location)
  const [cluster] = await history.clusters()
  let whole = 0
  for await (const line of history.export(cluster?.id ?? 0))
    if (
      JSON.stringify((JSON.parse(line.toString()) as Run).report) ===
      JSON.stringify(runAt(hour, whole).report)
    )
      whole++
  if (whole !== minutes) throw new Error(`run ${whole} is not whole in ${name}`)
  printFigures({ figure: `MB of ${minutes} whole runs in ${name}`, value: bytes / 1e6, goal: limitMegabytes })
}

const folder = await mkdtemp(join(tmpdir(), 'bench-history-'))
try {
  const hour = await realRuns(folder)
  console.log(`a report: ${(JSON.stringify(hour[0]?.report).length / 1_000).toFixed(0)} kB of JSON`)
  const file = join(folder, 'history.db')
  await fill(file, hour)
  await judge('SQLite', file, (await stat(file)).size, hour)

  // A copy stores the same rows as a recording, with far fewer queries.
  await using postgres = await startPostgres()
  const url = await postgres.createDatabase()
  for await (const { added } of copyHistory(file, url)) console.log(`${added} runs copied`)
  const [bytes] = await postgres.query(
    url,
    'select sum(pg_total_relation_size(relid)) from pg_stat_user_tables',
  )
  await judge('PostgreSQL', url, Number(bytes), hour)
} finally {
  await rm(folder, { recursive: true })
}
