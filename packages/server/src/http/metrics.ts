import { allClustersReport } from '@restate-preflight/engine'
import { allClustersFormats } from '@restate-preflight/reporters/formats'
import { Gauge, Registry } from 'prom-client'
import type { LiveCluster, LiveClusters } from '../live.ts'
import type { SelfReport } from '../self-report.ts'

/** The metrics of `check -o prometheus` for all clusters, and those of this process. */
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

/** One gauge for the less frequent schedules. With their whole reports, the rules for outages would page for medium findings. */
const renderAuditResults = (clusters: readonly LiveCluster[]): Promise<string> => {
  const registry = new Registry()
  const passed = new Gauge({
    name: 'restate_preflight_audit_passed',
    help: 'Whether the last run of a less frequent schedule has passed.',
    labelNames: ['cluster', 'profile'],
    registers: [registry],
  })
  for (const { name: cluster, others, failedAt } of clusters) {
    for (const profile of failedAt?.keys() ?? []) passed.set({ cluster, profile }, 0)
    for (const {
      run: { profile, endedAt },
      gate,
    } of others)
      passed.set(
        { cluster, profile },
        Number(gate.passed && Date.parse(endedAt) >= (failedAt?.get(profile) ?? 0)),
      )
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
