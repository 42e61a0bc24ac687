import { allClustersReport } from '@restate-preflight/engine'
import { allClustersFormats } from '@restate-preflight/reporters/formats'
import type { LiveClusters } from '../live.ts'
import type { SelfReport } from '../self-report.ts'

/** The metrics of `check -o prometheus` for all clusters, and those of this process. */
export const metricsOf = async (live: LiveClusters, self: SelfReport): Promise<() => Promise<string>> => {
  const prometheus = await allClustersFormats.prometheus()
  return async () => {
    const reports = live.all().flatMap(({ report }) => report ?? [])
    return prometheus(allClustersReport(reports), {}) + (await self.metrics())
  }
}
