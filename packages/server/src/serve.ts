import { once } from 'node:events'
import { hostname } from 'node:os'
import type { Report } from '@restate-preflight/engine'
import type { History } from '@restate-preflight/history'
import type { Alert } from './alerts/alert.ts'
import { readEarlierAlerts } from './alerts/earlier-file.ts'
import { alertLedger } from './alerts/ledger.ts'
import { joinedOutbox, memoryOutbox, type Outbox, storedOutbox } from './alerts/outbox.ts'
import { databaseAlert } from './alerts/own-alerts.ts'
import { type Receiver, receiversOf } from './alerts/receivers.ts'
import { serveGrpcHealth } from './grpc-health.ts'
import { createApp } from './http/app.ts'
import { listen, type TlsFiles } from './http/listen.ts'
import { metricsOf } from './http/metrics.ts'
import { recordsIn } from './http/records.ts'
import { type LiveCluster, liveClusters } from './live.ts'
import { reloading, type SetupSource } from './reload.ts'
import { localScheduler } from './schedule.ts'
import { selfReport } from './self-report.ts'
import { maxAgeOf, type Setup } from './setup.ts'
import { summaryOf } from './summary.ts'
import type { Scheduler } from './task.ts'
import { deliveryTasks, watchTasks } from './tasks.ts'
import { closeRemoved, show, type Watching } from './watcher.ts'

export interface ServeInput {
  readonly setup: Setup
  readonly source: SetupSource
  readonly tls: TlsFiles
  readonly history: History
  /** Given if several processes share the history: runs each task on one of them. */
  readonly sharedScheduler?: ((host: SchedulerHost) => Scheduler) | undefined
  /** The folder with the script and the style of the dashboard. */
  readonly assets: string
  /** The file in which earlier releases kept the state of alerts. */
  readonly earlierAlertsFile: string
  /** Ends the server. */
  readonly signal: AbortSignal
  /** Prints a line for the operator. */
  readonly log: (line: string) => void
}

/** What a process offers to a scheduler that it shares with others. */
export interface SchedulerHost extends Pick<ServeInput, 'history' | 'signal' | 'log'> {
  /** Shows the latest run of a schedule, which any process may have recorded. Unknown schedules are ignored. */
  readonly showRecorded: (cluster: string, schedule: string, report: Report) => void
  /** Reports why the database is not available, or with null, that it is. Only changes have an effect. */
  readonly onDatabase: (problem: string | null) => void
}

/**
 * Checks clusters regularly and serves the results, until the signal fires. Then it waits for running checks to end.
 * @throws PreflightError RP1025 if an address is not available, RP1225 if the file with earlier alerts has a newer format.
 */
export const serve = async (input: ServeInput): Promise<void> => {
  const { tls, history, assets, signal, log } = input
  const { token, grpc } = input.setup.settings
  const earlierAlerts = readEarlierAlerts(input.earlierAlertsFile)
  let { setup } = input
  let receivers = receiversOf(setup.settings.alerts)
  let watchedSince = Date.now()
  const isShared = input.sharedScheduler !== undefined
  let isConnected = !isShared
  const self = selfReport()
  const live = liveClusters(setup.probes.map(({ name }) => name))
  const [stored, memory] = [storedOutbox(history.watch), memoryOutbox()]
  const outbox = joinedOutbox([stored, memory])
  const probeOf = (name: string) => setup.probes.find((probe) => probe.name === name)
  const summarize = (cluster: LiveCluster) => {
    const probe = probeOf(cluster.name)
    return summaryOf(cluster, probe === undefined ? 0 : maxAgeOf(probe), Date.now())
  }

  const app = createApp({
    live,
    summarize,
    records: recordsIn(history, probeOf),
    assets,
    metrics: await metricsOf(live, self),
    // Waiting for a database that is down would make open pages take the server for gone.
    notices: async () => [
      ...self.problems(),
      ...(await deliveryProblems(receivers, self.has('queue') ? memory : outbox)),
    ],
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
    receivers: () => receivers,
    sendFromMemory: memory.add,
    log,
  })
  const watching = (): Watching => ({
    ...ledger,
    live,
    history,
    isShared,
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
    const alert = databaseAlert(problem, outage, watching().url)
    outage = problem === null ? null : alert
    watchedSince = Date.now()
    log(`${alert.answer}${problem === null ? '' : `: ${problem}`}`)
    for (const { id } of receivers) memory.add(id, alert)
  }
  const showRecorded: SchedulerHost['showRecorded'] = (cluster, schedule, report) => {
    const probe = setup.probes.find(({ key }) => key === cluster)
    if (probe?.schedules.some(({ profile }) => profile === schedule) === true)
      show({ live, log }, probe, schedule, probe.complete(report))
  }

  await using local = localScheduler({ signal, log })
  await using shared = input.sharedScheduler?.({ history, signal, log, showRecorded, onDatabase })
  const start = () => {
    const now = watching()
    for (const { host } of receivers) self.count('alert_failures', host, 0)
    const tasks = watchTasks(now, setup, () => watchedSince)
    if (shared === undefined) return local.set([...tasks, ...deliveryTasks(now, outbox, setup.probes)])
    shared.set([...tasks, ...deliveryTasks(now, stored, setup.probes)])
    // What is in memory has to be sent while the database is down.
    local.set(deliveryTasks(now, memory))
  }
  const apply = async (next: Setup) => {
    const before = setup.probes
    setup = next
    receivers = receiversOf(next.settings.alerts)
    live.keep(
      next.probes.map(({ name, schedules }) => ({
        name,
        others: schedules.slice(1).map(({ profile }) => profile),
      })),
    )
    start()
    await closeRemoved(watching(), before, next.probes).catch(() =>
      log('the incidents of removed clusters could not be closed'),
    )
  }
  start()
  await using _reloads = reloading({ source: input.source, apply, self, log })
  log(`serving ${http.url}${health === null ? '' : ` and gRPC health checks at ${health.url}`}`)
  if (!signal.aborted) await once(signal, 'abort')
  log('stopping')
}

/** The failures are in the outbox, so all processes show them. */
const deliveryProblems = async (
  receivers: readonly Receiver[],
  outbox: Outbox,
): Promise<readonly string[]> => {
  const problems = receivers.map(async ({ id, host }) => {
    const failure = (await outbox.waiting(id))[0]?.failure ?? null
    return failure === null ? [] : [`Alerts cannot be sent to ${host}: ${failure.error}`]
  })
  return (await Promise.all(problems)).flat()
}
