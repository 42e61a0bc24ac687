import type { LoadedConfig, Settings } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { type AllClustersReport, allClustersReport } from '@restate-preflight/engine'
import { checkCluster, type CheckClusterInput } from './check-cluster.ts'
import type { Recorder } from '../history/recorder.ts'
import { openOrExplain } from '../connect/open-or-explain.ts'
import type { Progress } from '../output/progress.ts'

/**
 * The names of all clusters in the configuration.
 * @throws PreflightError RP1007 if there are none.
 */
export const configuredClusters = ({ config }: LoadedConfig): readonly string[] => {
  const names = Object.keys(config.clusters ?? {})
  if (names.length > 0) return names
  throw new PreflightError('RP1007', '--all needs clusters in the configuration, and there are none.', {
    fix: 'Add them under `clusters` in the configuration, or use --address.',
  })
}

interface AllClusters extends Pick<CheckClusterInput, 'waivers' | 'tool' | 'signal'> {
  readonly clusters: readonly Pick<CheckClusterInput, 'settings' | 'prepared'>[]
  readonly progress: Progress
  /** Opens the history for a cluster; undefined if the runs are not recorded. */
  readonly openRecorder?: ((settings: Settings) => Recorder) | undefined
}

/** Checks several clusters in parallel. */
export const checkAll = async (all: AllClusters): Promise<AllClustersReport> => {
  const { clusters, progress, openRecorder, waivers, tool, signal } = all
  const reports = await inParallel(clusters, progress, async ({ settings, prepared }) => {
    const { report } = await checkCluster({
      settings,
      prepared,
      waivers,
      tool,
      signal,
      open: () => openOrExplain(settings, prepared.collectors),
      openRecorder: openRecorder && (() => openRecorder(settings)),
    })
    return report
  })
  return allClustersReport(reports)
}

/** Limits the connections and the memory that many clusters need. */
const maxClusters = 8

/** Runs a task for each cluster, and returns the results in the same order. */
export const inParallel = async <Cluster, Result>(
  clusters: readonly Cluster[],
  progress: Progress,
  task: (cluster: Cluster) => Promise<Result>,
): Promise<readonly Result[]> => {
  const results: Result[] = []
  let done = 0
  progress.clusters(done, clusters.length)
  // All loops take their next cluster from the same iterator.
  const waiting = clusters.entries()
  const work = async () => {
    for (const [index, cluster] of waiting) {
      results[index] = await task(cluster)
      progress.clusters(++done, clusters.length)
    }
  }
  await Promise.all(Array.from({ length: maxClusters }, work))
  return results
}
