import { once } from 'node:events'
import type { ServeSettings } from '@restate-preflight/config'
import type { Report, StatusReport } from '@restate-preflight/engine'
import type { History } from '@restate-preflight/history'
import { shortAnswerOf } from '@restate-preflight/reporters'
import { sendAlerts } from './alerts/alerts.ts'
import { type AlertsFile, reportedIn } from './alerts/reported.ts'
import { serveGrpcHealth } from './grpc-health.ts'
import { createApp } from './http/app.ts'
import { listen, type TlsFiles } from './http/listen.ts'
import { metricsOf } from './http/metrics.ts'
import { type LiveCluster, type LiveClusters, liveClusters } from './live.ts'
import { schedule } from './schedule.ts'
import { summaryOf } from './summary.ts'

/** A cluster that is checked regularly. */
export interface Probe {
  /** Its name in the configuration. */
  readonly name: string
  /** The longest time that a check can take. */
  readonly timeoutMs: number
  /** Checks it once. `onStatus` receives the state of the nodes if the check pauses, for example to re-check findings. */
  check(signal: AbortSignal, onStatus: (status: StatusReport) => void): Promise<Report>
}

export interface ServeInput {
  readonly probes: readonly Probe[]
  readonly settings: ServeSettings
  readonly tls: TlsFiles
  /** Null if it could not be opened. */
  readonly history: History | null
  /** The folder with the script and the style of the dashboard. */
  readonly assets: string
  readonly alertsFile: AlertsFile
  /** Ends the server. */
  readonly signal: AbortSignal
  /** Prints a line for the operator. */
  readonly log: (line: string) => void
}

/**
 * Checks clusters regularly and serves the results, until the signal fires. Then it waits for running checks to end.
 * @throws PreflightError RP1025 if an address is not available.
 */
export const serve = async (input: ServeInput): Promise<void> => {
  const { probes, settings, tls, history, assets, signal, log } = input
  const { intervalMs, token, grpc } = settings
  const live = liveClusters(probes.map(({ name }) => name))
  const maxAgeMs = 2 * intervalMs + Math.max(...probes.map(({ timeoutMs }) => timeoutMs))
  const summarize = (cluster: LiveCluster) => summaryOf(cluster, maxAgeMs, Date.now())

  const metrics = await metricsOf(live)
  const app = createApp({
    live,
    summarize,
    history,
    assets,
    metrics,
    token,
    hasClientCertificates: tls.ca !== undefined,
  })
  const reported = reportedIn(input.alertsFile, log)
  await using http = await listen(app, settings.listen, tls)
  const healths = () =>
    new Map(live.all().map((cluster) => [cluster.name, cluster.report && summarize(cluster).healthy]))
  await using health = grpc === null ? null : await serveGrpcHealth({ listen: grpc, tls, token, healths })
  log(`serving ${http.url}${health === null ? '' : ` and gRPC health checks at ${health.url}`}`)

  await using alerts = new AsyncDisposableStack()
  for (const webhook of settings.alerts)
    alerts.use(
      sendAlerts({ live, summarize, webhook, reported: reported.of(webhook), onSent: reported.save, log }),
    )

  await using _jobs = schedule(
    probes.map((probe) => () => checkOnce(probe, { live, signal, log })),
    intervalMs,
  )
  if (!signal.aborted) await once(signal, 'abort')
  log('stopping')
}

const checkOnce = async (
  { name, check }: Probe,
  { live, signal, log }: Pick<ServeInput, 'signal' | 'log'> & { readonly live: LiveClusters },
): Promise<void> => {
  try {
    const report = await check(signal, (status) => live.update(name, { status }))
    // An interrupted check says nothing about the cluster.
    if (signal.aborted) return
    if (report.verdict !== live.get(name)?.report?.verdict)
      log(`${name}: ${report.verdict}, ${shortAnswerOf(report)}`)
    live.update(name, { status: report, report })
  } catch (error) {
    log(`${name}: the check failed: ${error instanceof Error ? error.message : String(error)}`)
    // The last result may be outdated now.
    live.update(name, {})
  }
}
