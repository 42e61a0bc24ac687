import { once } from 'node:events'
import { hostname } from 'node:os'
import { instantOf } from '@restate-preflight/core/host'
import type { FleetParts, History } from '@restate-preflight/history'
import type { Alert } from './alerts/alert.ts'
import { readEarlierAlerts } from './alerts/earlier-file.ts'
import { alertLedger } from './fleet/ledger.ts'
import { joinedOutbox, memoryOutbox, storedOutbox } from './alerts/outbox.ts'
import { databaseAlert } from './alerts/own-alerts.ts'
import { createReceivers } from './alerts/receivers.ts'
import { auditsOf } from './audits.ts'
import type { ServeClock } from './clock.ts'
import { describeSchedules } from './describe-schedules.ts'
import { findFleetMaxAge, outlineOf, type Outlines } from './fleet/outline.ts'
import { type FleetMember, rankFleetMembers } from './fleet/roster.ts'
import type { SchedulerHost } from './fleet/scheduler-host.ts'
import { differenceAmong, listServeWorkers, wrongClocksAmong } from './fleet/workers.ts'
import { serveGrpcHealth } from './grpc-health.ts'
import { createApp } from './http/app.ts'
import { listen, type TlsFiles } from './http/listen.ts'
import { createMetricsRenderer } from './http/metrics.ts'
import { type Patience, patienceWith, patientRecords } from './http/patience.ts'
import { recordsIn } from './http/records.ts'
import { type LiveCluster, liveClusters } from './live.ts'
import { noticesOf } from './notices.ts'
import { reloading, type SetupSource } from './reload.ts'
import { localScheduler } from './schedule.ts'
import { selfReport } from './self-report.ts'
import type { Setup } from './setup.ts'
import { summaryOf } from './summary.ts'
import { checkKey, type Scheduler } from './task.ts'
import { deliveryTasks, watchTasks } from './tasks.ts'
import { show, showLastCronRuns } from './watcher/show-results.ts'
import type { TaskContext } from './watcher/task-context.ts'
import { removalCloser } from './watcher/unchecked-clusters.ts'

export interface ServeInput {
  readonly setup: Setup
  readonly source: SetupSource
  readonly tls: TlsFiles
  readonly history: History
  /** The clock that the checks and the history use. */
  readonly clock: ServeClock
  /** Given if several processes share the history: runs each task on one of them. */
  readonly sharedScheduler?: ((host: SchedulerHost) => Scheduler) | undefined
  /** The folder with the script and the style of the dashboard. */
  readonly assets: string
  /** The file in which earlier releases kept the state of alerts. */
  readonly earlierAlertsFile: string
  /** Returns the number of unhandled errors of plugins since it was last called. */
  readonly takePluginErrors?: () => number
  /** Ends the server. */
  readonly signal: AbortSignal
  /** Prints a line for the operator. */
  readonly log: (line: string) => void
}

/**
 * Checks clusters regularly and serves the results, until the signal fires. Then it waits for running checks to end.
 * @throws PreflightError RP1025 if an address is not available, RP1225 if the file with earlier alerts has a newer format.
 */
export const serve = async (input: ServeInput): Promise<void> => {
  const { tls, history, clock, assets, signal, log } = input
  const { token, grpc } = input.setup.settings
  const earlierAlerts = readEarlierAlerts(input.earlierAlertsFile)
  let { setup } = input
  let receivers = createReceivers(setup.settings.alerts)
  let outline = outlineOf(setup.clusters, receivers)
  let members: readonly FleetMember[] = []
  let scheduler: Scheduler | null = null
  let activeSince = performance.now()
  const isShared = input.sharedScheduler !== undefined
  let isConnected = !isShared
  const self = selfReport()
  const live = liveClusters(setup.clusters.map(({ name }) => name))
  const [stored, memory] = [storedOutbox(history.watch), memoryOutbox()]
  const outbox = joinedOutbox(stored, memory)
  const watchedClusterOf = (name: string) => setup.clusters.find((watched) => watched.name === name)
  const outlines = (fleet?: FleetParts): Outlines => [
    ...new Set(
      (isShared && fleet ? rankFleetMembers(fleet) : members).map(({ configuration }) => configuration),
    ),
    outline,
  ]
  const findMaxAgeMs = (name: string) => findFleetMaxAge(outlines(), watchedClusterOf(name)?.key ?? '')
  const summarize = (cluster: LiveCluster) => {
    const now = Date.parse(cluster.report?.run.endedAt ?? '') + live.ageOf(cluster.name)
    return summaryOf(cluster, findMaxAgeMs(cluster.name), now)
  }
  const records = recordsIn(history, watchedClusterOf, clock.now)
  const patience: Patience = isShared ? patienceWith(() => history.watch.now()) : (read) => read()

  const app = createApp({
    live,
    summarize,
    records,
    pageRecords: patientRecords(records, patience),
    auditsOf: (cluster) => {
      const watched = watchedClusterOf(cluster.name)
      const dueAt = (profile: string) => scheduler?.dueAt(checkKey(watched?.key ?? '', profile)) ?? null
      return auditsOf(cluster, watched?.schedules ?? [], dueAt)
    },
    now: clock.now,
    unrecordedAlerts: () => memory.latest(),
    workers: () => listServeWorkers(members),
    assets,
    explain: (check) => setup.explain(check),
    metrics: await createMetricsRenderer(live, self, input.takePluginErrors, findMaxAgeMs),
    notices: () => noticesOf({ self, receivers, outbox, memory, patience }),
    canWork: () => isConnected,
    isShared,
    token,
    hasClientCertificates: tls.ca !== undefined,
  })
  await using http = await listen(app, setup.settings.listen, tls)
  const healths = () =>
    new Map(live.all().map((cluster) => [cluster.name, cluster.report && summarize(cluster).healthy]))
  await using health = grpc === null ? null : await serveGrpcHealth({ listen: grpc, tls, token, healths })

  const ledger = await alertLedger({
    watch: history.watch,
    outlines,
    sendFromMemory: memory.add,
    log,
  })
  const context = (): TaskContext => ({
    ...ledger,
    live,
    history,
    isShared,
    clock,
    outlines,
    earlierAlerts,
    receivers,
    url: setup.settings.url ?? http.url.replace(/\/\/(0\.0\.0\.0|\[::\]):/u, `//${hostname()}:`),
    self,
    log,
  })

  let outage: Alert | null = null
  const onDatabase: SchedulerHost['onDatabase'] = (problem) => {
    isConnected = problem === null
    self.set(
      'queue',
      problem && `The database is not available, so this process checks no cluster: ${problem}`,
    )
    if ((problem === null) === (outage === null)) return
    const alert = databaseAlert(problem, outage, context().url, instantOf(clock.now()))
    outage = problem === null ? null : alert
    activeSince = performance.now()
    log(`${alert.answer}${problem === null ? '' : `: ${problem}`}`)
    for (const { id } of receivers) memory.add(id, alert)
  }
  const showRecorded: SchedulerHost['showRecorded'] = (cluster, schedule, report, ageMs) => {
    const watched = setup.clusters.find(({ key }) => key === cluster)
    if (watched?.schedules.some(({ profile }) => profile === schedule) === true)
      show({ live, log }, watched, schedule, watched.complete(report), ageMs)
  }
  const closeRemoved = removalCloser(context)
  const onMembers: SchedulerHost['onMembers'] = (current) => {
    members = current
    const workers = listServeWorkers(members)
    const [difference, clocks] = [differenceAmong(workers), wrongClocksAmong(workers)]
    if (self.set('workers', difference)) log(difference ?? 'all workers have the same configuration')
    if (self.set('clock', clocks)) log(clocks ?? 'the clocks of all workers agree with the database')
    return closeRemoved()
  }

  let lastRuns: ReadonlyMap<string, number> = new Map()
  await using local = localScheduler({ signal, log, lastRunOf: (key) => lastRuns.get(key) })
  await using shared = input.sharedScheduler?.({
    history,
    clock,
    signal,
    log,
    name: `${hostname()}:${http.url.split(':').at(-1)}`,
    outline: () => outline,
    showRecorded,
    onMembers,
    onDatabase,
  })
  scheduler = shared ?? local
  const start = async () => {
    for (const line of describeSchedules(setup.clusters)) log(line)
    if (!isShared) lastRuns = await showLastCronRuns(context(), setup.clusters)
    const now = context()
    for (const { host } of receivers) self.count('alert_failures', host, 0)
    const tasks = watchTasks(now, setup, () => performance.now() - activeSince)
    if (shared === undefined) return local.set([...tasks, ...deliveryTasks(now, outbox, { repeats: true })])
    shared.set([...tasks, ...deliveryTasks(now, stored, { repeats: true })])
    // What is in memory has to be sent while the database is down.
    local.set(deliveryTasks(now, memory, { repeats: false }))
  }
  const apply = async (next: Setup) => {
    setup = next
    receivers = createReceivers(next.settings.alerts)
    outline = outlineOf(next.clusters, receivers)
    activeSince = performance.now()
    live.keep(
      next.clusters.map(({ name, schedules }) => ({
        name,
        others: schedules.slice(1).map(({ profile }) => profile),
      })),
    )
    await start()
    await closeRemoved()
  }
  await using _reloads = reloading({ source: input.source, apply, self, log })
  log(`serving ${http.url}${health === null ? '' : ` and gRPC health checks at ${health.url}`}`)
  await start()
  if (!signal.aborted) await once(signal, 'abort')
  log('stopping')
}
