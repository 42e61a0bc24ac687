import { allClustersReport } from '@restate-preflight/engine'
import { allClustersFormats } from '@restate-preflight/reporters/formats'
import { Gauge, Registry } from 'prom-client'
import type { LiveCluster, LiveClusters } from '../live.ts'
import type { SelfReport } from '../self-report.ts'

/** Creates the function that renders the metrics of `check -o prometheus` for all clusters, and those of this process. */
export const createMetricsRenderer = async (
  live: LiveClusters,
  self: SelfReport,
  takePluginErrors = () => 0,
  findMaxAgeMs: (cluster: string) => number = () => 0,
): Promise<() => Promise<string>> => {
  const prometheus = await allClustersFormats.prometheus()
  return async () => {
    const reports = live.all().flatMap(({ report }) => report ?? [])
    self.count('plugin_errors', undefined, takePluginErrors())
    return [
      prometheus(allClustersReport(reports), {}),
      await renderAuditResults(live.all()),
      await renderMaxAges(live.all(), findMaxAgeMs),
      await self.metrics(),
    ].join('')
  }
}

/** Less frequent schedules, such as audits, get only one gauge. Metrics for their medium findings would trigger the alerting rules for outages. */
const renderAuditResults = (clusters: readonly LiveCluster[]): Promise<string> => {
  const registry = new Registry()
  const passed = new Gauge({
    name: 'restate_preflight_audit_passed',
    help: 'Whether the last run of a less frequent schedule has passed.',
    labelNames: ['cluster', 'profile'],
    registers: [registry],
  })
  for (const { name: cluster, others: auditReports, failedAt } of clusters) {
    for (const profile of failedAt?.keys() ?? []) passed.set({ cluster, profile }, 0)
    for (const { run, gate } of auditReports) {
      // A later run may have ended without a report.
      const isLastRun = Date.parse(run.endedAt) >= (failedAt?.get(run.profile) ?? 0)
      passed.set({ cluster, profile: run.profile }, gate.passed && isLastRun ? 1 : 0)
    }
  }
  return registry.metrics()
}

const renderMaxAges = (
  clusters: readonly LiveCluster[],
  findMaxAgeMs: (cluster: string) => number,
): Promise<string> => {
  const registry = new Registry()
  const maxAge = new Gauge({
    name: 'restate_preflight_run_max_age_seconds',
    help: 'Age from which the last run is outdated, by the schedule of the cluster.',
    labelNames: ['cluster'],
    registers: [registry],
  })
  for (const { name, report } of clusters) {
    if (report === null) continue
    // Rules join it with the metrics of the report, so it has their label.
    maxAge.set({ cluster: report.run.cluster ?? report.cluster.name ?? '' }, findMaxAgeMs(name) / 1_000)
  }
  return registry.metrics()
}
