/**
 * Proves that three `serve` processes on one PostgreSQL database are one watcher. They check simulated clusters and a real one. One of them
 * is killed in the middle of a check, PostgreSQL crashes, a changed configuration is rolled out, and clusters fail before and
 * during that. The clock of one worker is 10 minutes ahead, and that of a later one 4 minutes behind.
 *
 *   npm run proof -- fleet [--clusters 300 --seconds 600 --interval 60]      exit code 1 if a promise is broken
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import type { Report } from '@restate-preflight/engine'
import { openHistory } from '@restate-preflight/history'
import { startCluster, startPostgres } from '@restate-preflight/local-cluster'
import { startReceiver, startRelay } from '@restate-preflight/local-cluster/harness'
import { simulate } from '@restate-preflight/testkit/simulation'
import { doubledRuns, type Run, waitsOf } from './fleet/verdicts.ts'
import { startWorker, type Worker } from './fleet/worker.ts'

const { values: options } = parseArgs({
  options: {
    clusters: { type: 'string', default: '300' },
    seconds: { type: 'string', default: '600' },
    interval: { type: 'string', default: '60' },
  },
})
const durationMs = 1_000 * Number(options.seconds)
const intervalMs = 1_000 * Number(options.interval)
/** Until then, the queue cannot tell a dead worker from a slow one. */
const detectionMs = 10_000
/** Within this time, all workers know what one has stored. They read it every 2 seconds. */
const spreadMs = 5_000
const maxMegabytes = 300

await using stack = new AsyncDisposableStack()
const folder = stack.adopt(await mkdtemp(join(tmpdir(), 'fleet-proof-')), (path) =>
  rm(path, { recursive: true }),
)
const postgres = stack.use(await startPostgres())
const url = await postgres.createDatabase()
const receiver = stack.use(await startReceiver())
const addedReceiver = stack.use(await startReceiver())
const real = stack.use(await startCluster({ driver: 'processes', nodes: 1, startTimeoutMs: 60_000 }))
await real.provision({ partitions: 4 })
const simulated = new Map<string, Awaited<ReturnType<typeof simulate>>>()
for (let seed = 0; seed < Number(options.clusters); seed++)
  simulated.set(`c${seed}`, stack.use(await simulate({ seed })))
await real.waitUntilServing({ settled: false })
const names = [...simulated.keys(), 'real']

let onConnection = (_port: number): void => undefined
const relay = stack.use(
  await startRelay(simulated.get('c0')?.addresses[0] ?? '', {
    onConnection: ({ remotePort = 0 }) => onConnection(remotePort),
  }),
)
const [config, changedConfig] = [join(folder, 'config.json'), join(folder, 'changed.json')]
const clusters = {
  ...Object.fromEntries([...simulated].map(([name, { addresses }]) => [name, { addresses }])),
  c0: { addresses: [relay.url] },
  real: { addresses: real.addresses, label: 'real' },
}
const serve = {
  interval: `${options.interval}s`,
  alerts: [{ url: receiver.alertsUrl }],
  heartbeat: receiver.heartbeatUrl,
}
const profiles = { renamed: { extends: 'default' } }
// How long a check waits for a cluster is not the subject here, and the pace of reads depends on the load of this machine.
const judging = { settle: 0, confirm: 'off', checks: { 'health/metadata-reads-are-quick': 'off' } }
await writeFile(config, JSON.stringify({ clusters, serve, profiles, ...judging }))
// The update gives a failing cluster another schedule, changes a setting of a second one, and adds a cluster and a receiver.
const added = stack.use(await simulate({ seed: simulated.size }))
const changed = {
  clusters: {
    ...clusters,
    c1: { addresses: simulated.get('c1')?.addresses, schedules: { default: 'off', renamed: serve.interval } },
    c5: { addresses: simulated.get('c5')?.addresses.toReversed() },
    added: { addresses: added.addresses },
  },
  serve: { ...serve, alerts: [...serve.alerts, { url: addedReceiver.alertsUrl }] },
}
await writeFile(changedConfig, JSON.stringify({ ...changed, profiles, ...judging }))

const workers: Worker[] = []
const addWorker = async (file: string, labels: readonly string[], clockAheadMs = 0) => {
  const flags = ['--config', file, '--history', url, ...labels.flatMap((label) => ['--label', label])]
  workers.push(stack.use(await startWorker(flags, clockAheadMs)))
}
const running = () => workers.filter(({ isRunning }) => isRunning)
const ofEach = <T>(path: string, read: (response: Response) => T | Promise<T>) =>
  Promise.all(running().map(async (worker) => read(await fetch(worker.url + path))))

const startedAt = Date.now()
const say = (line: string) =>
  console.log(`${((Date.now() - startedAt) / 1_000).toFixed(0).padStart(4)} s  ${line}`)
/** Both arguments are patterns. A job can change its state between two queries. */
const jobsIn = (states: string, keys = '') =>
  postgres.query(
    url,
    `select id from restate_preflight.job where name like 'check%' and state::text ~ '${states}' and singleton_key ~ '${keys}'`,
  )

/** The runs that workers have reported to the queue as done. The queue deletes them after a minute. */
const acknowledged = new Set<string>()
const until = async (share: number) => {
  for (const end = startedAt + share * durationMs; Date.now() < end;) {
    await setTimeout(Math.min(5_000, end - Date.now()))
    for (const id of await jobsIn('completed').catch(() => [])) acknowledged.add(id)
  }
}

const atMostAMinuteUntil = async (isDone: () => Promise<boolean>) => {
  for (const end = Date.now() + 60_000; Date.now() < end && !(await isDone());) await setTimeout(500)
}

/** The clusters that were made to fail. */
const provoked: string[] = []
const provoke = async (...failing: readonly string[]) => {
  for (const name of failing) {
    if (name === 'real') await real.node('n1').kill()
    else for (const node of ['n2', 'n3']) await simulated.get(name)?.kill(node)
  }
  provoked.push(...failing)
  say(`calls stop in ${failing.join(' and ')}`)
}

await addWorker(config, ['real'], 600_000)
for (const labels of [['real'], []]) await addWorker(config, labels)
await until(0.15)
await provoke('c1', 'c2')

const killed = Promise.withResolvers<number>()
onConnection = (port) => {
  const worker = workers.find((one) => one.connectsFrom(port))
  if (worker === undefined) return
  onConnection = () => undefined
  worker.kill()
  killed.resolve(Date.now())
}
const killedAt = await Promise.race([killed.promise, setTimeout(3 * intervalMs, null, { ref: false })])
if (killedAt === null) throw new Error(`c0 is not checked:\n${workers[0]?.log()}`)
const interrupted = await jobsIn('active')
say(`a worker was killed in the middle of a check; ${interrupted.length} checks were running on all workers`)
await provoke('c3', 'real')

await until(0.45)
const crashedAt = Date.now()
await postgres.crash()
say('PostgreSQL has crashed')
await provoke('c4')
await setTimeout(Math.max(8_000, durationMs / 20))
const down = {
  workers: running().length,
  readyz: await ofEach('/readyz', ({ status }) => status),
  metric: await ofEach('/metrics', async (response) =>
    /^restate_preflight_serve_up\{part="queue"\} 0$/mu.test(await response.text()),
  ),
  heartbeats: receiver.heartbeats.filter((at) => at > crashedAt + 2_000).length,
}
await postgres.start()
const restartedAt = Date.now()
say('PostgreSQL is back')
const isRepeating = async (keys?: string) =>
  (await jobsIn('retry|active', keys)).some((id) => interrupted.includes(id))
// A check whose settings change gets a new job, so its repeat would have another ID.
await atMostAMinuteUntil(async () => !(await isRepeating('^check c[15] ')))
const earlier = running()
const addUpdated = async (labels: readonly string[], clockAheadMs?: number) => {
  await addWorker(changedConfig, labels, clockAheadMs)
  const readiness = `${workers.at(-1)?.url}/readyz`
  await atMostAMinuteUntil(async () => (await fetch(readiness).catch(() => null))?.ok === true)
}
await addUpdated(['real'], -240_000)
const updatingSince = Date.now()
say('a worker with a changed configuration has started')
await provoke('c6')
await until(0.8)
const showsUpdate = (text: string) =>
  text.includes('differs from the newer one') && text.includes('4 min behind the database')
await setTimeout(Math.max(updatingSince + spreadMs - Date.now(), 0))
const notices = await ofEach('/api/notices', (response) => response.text())
for (const worker of earlier) {
  await addUpdated([])
  await worker[Symbol.asyncDispose]()
}
say('the other workers are replaced')
await until(1)
// An alert can be on its way. So can the repeat of a check: without a quorum it takes as long as a request may, and waits for the check before it.
const isReported = (name: string) => receiver.incidentsOf(name) === 1
await atMostAMinuteUntil(
  async () => provoked.every(isReported) && addedReceiver.incidentsOf('c6') > 0 && !(await isRepeating()),
)

// c1 has no result until the first check of its new schedule has ended.
await atMostAMinuteUntil(async () => (await jobsIn('completed', '^check c1 renamed')).length > 0)
await setTimeout(spreadMs)

const endedAt = Date.now()
const dashboards = await ofEach(
  '/api/clusters',
  (response) => response.json() as Promise<{ name: string; healthy: boolean; verdict: string | null }[]>,
)
const ready = await ofEach('/readyz', ({ ok }) => ok)
const usages = workers.map((worker) => worker.usage())
const sizes = await postgres.query(
  url,
  `select sum(pg_total_relation_size(relid)) from pg_stat_user_tables union all select pg_total_relation_size('restate_preflight.run')`,
)
const stored: (Run & { readonly profile: string })[] = []
const history = stack.use(await openHistory(url))
for (const { id: cluster, name } of await history.clusters())
  for await (const line of history.export(cluster)) {
    const { id, profile, report } = JSON.parse(line.toString()) as {
      id: string
      profile: string
      report: Report | null
    }
    if (report === null) throw new Error(`run ${id} has no report`)
    const [from, to] = [Date.parse(report.run.startedAt), Date.parse(report.run.endedAt)]
    stored.push({ id, profile, cluster: name, startedAt: from, endedAt: to })
  }

const ids = new Set(stored.map(({ id }) => id))
const regular = stored.filter(({ profile }) => profile === 'default')
const outages = [
  { from: killedAt, until: Math.min(killedAt + detectionMs, crashedAt) },
  { from: crashedAt, until: restartedAt },
]
const waits = [
  ...waitsOf(names, stored, { from: startedAt, until: endedAt }, outages),
  ...waitsOf(['added'], stored, { from: updatingSince, until: endedAt }, []),
]
const misdated = stored.filter((run) => run.startedAt < startedAt || run.endedAt > Date.now())
const closed = provoked.filter((name) =>
  receiver.changesOf(name).some((change) => change === 'resolved' || change === 'unwatched'),
)
const invented = [...names, 'added'].filter(
  (name) => !provoked.includes(name) && receiver.incidentsOf(name) > 0,
)
const failing = dashboards.map((shown) => shown.filter(({ healthy }) => !healthy).map(({ name }) => name))
const longest = (key: 'ms' | 'beyondOutagesMs') => Math.max(...waits.map((wait) => wait[key])) / 1_000
const lost = [...acknowledged].filter((id) => !ids.has(id))
const unfinished = interrupted.filter((id) => !ids.has(id))
const doubled = stored.length - ids.size + doubledRuns(regular).length
const reported = provoked.filter(isReported)
const megabytes = Math.max(...usages.map(({ peakMegabytes }) => peakMegabytes))
const cpuSeconds = usages.reduce((sum, usage) => sum + usage.cpuSeconds, 0)

const promises: readonly (readonly [isKept: boolean, text: string])[] = [
  [
    acknowledged.size > 0 && lost.length === 0,
    `${lost.length} of ${acknowledged.size} acknowledged runs are lost`,
  ],
  [
    unfinished.length === 0,
    `${unfinished.length} of ${interrupted.length} checks that ran during the kill have no run`,
  ],
  [doubled === 0, `${doubled} of ${stored.length} runs are stored twice, or overlap another one`],
  [
    reported.length === provoked.length,
    `${reported.length} of ${provoked.length} incidents have reached the receiver under one ID; ${receiver.repeats()} alerts were repeated`,
  ],
  [
    closed.length === 0 && invented.length === 0,
    `${closed.length} incidents were closed while they lasted, and ${invented.length} were opened without a failure`,
  ],
  [
    addedReceiver.incidentsOf('c6') === 1,
    'a receiver that only one worker had got the incident that began during the update',
  ],
  [
    notices.every(showsUpdate),
    `during the update, all ${notices.length} workers showed which ones differ, and the wrong clock`,
  ],
  [
    misdated.length === 0 && failing.flat().every((name) => provoked.includes(name)),
    `${misdated.length} runs have the time of a wrong clock, and only failed clusters are unhealthy`,
  ],
  [
    longest('beyondOutagesMs') <= (2 * intervalMs) / 1_000,
    `the longest wait of a cluster was ${longest('ms').toFixed(0)} s, and ${longest('beyondOutagesMs').toFixed(0)} s beyond outages`,
  ],
  [
    down.readyz.every((status) => status === 503) && down.metric.every(Boolean),
    `without the database, /readyz answered ${down.readyz.join(' and ')}, and the metric showed it`,
  ],
  [
    receiver.outages() === down.workers && down.heartbeats === 0,
    `without the database, ${down.workers} workers sent ${receiver.outages()} alerts and ${down.heartbeats} heartbeats`,
  ],
  [
    ready.every(Boolean) && receiver.heartbeats.some((at) => at > restartedAt),
    'afterwards, all workers are ready, and heartbeats arrive',
  ],
  [
    dashboards.every((shown) => shown.filter(({ verdict }) => verdict !== null).length === names.length + 1),
    `each worker shows results of all ${names.length + 1} clusters`,
  ],
  [megabytes <= maxMegabytes, `a worker used at most ${megabytes.toFixed(0)} MB (limit ${maxMegabytes})`],
]
for (const [isKept, text] of promises) console.log(`${isKept ? '✓' : '✗'} ${text}`)
const [all = 0, ofRuns = 0] = sizes.map(Number)
console.log(`${(stored.length / cpuSeconds).toFixed(1)} checks per CPU second of the workers`)
console.log(
  `database: ${(all / 1e6).toFixed(1)} MB, of which runs: ${(ofRuns / stored.length).toFixed(0)} bytes each`,
)
if (promises.some(([isKept]) => !isKept)) {
  for (const { cluster } of doubledRuns(regular))
    for (const run of regular.filter((one) => one.cluster === cluster))
      console.log(`${cluster}: ${run.id} from ${run.startedAt - startedAt} to ${run.endedAt - startedAt} ms`)
  for (const id of unfinished)
    console.log(
      `job ${id}:`,
      await postgres.query(url, `select job from restate_preflight.job where id = '${id}'`),
    )
  for (const [index, worker] of workers.entries())
    console.log(`worker ${index + 1}:\n${worker.log().slice(-2_000)}`)
  process.exitCode = 1
}
