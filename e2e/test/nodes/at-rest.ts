import type { LocalCluster } from '@restate-preflight/local-cluster'
import { vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'

/**
 * For tests that limit what a command downloads. After a start or a fault, a log server that has missed a record looks like one that is cut
 * off, and a command needs further reads to tell them apart.
 */
export const whileAtRest = <T>(cluster: LocalCluster, see: () => Promise<T>): Promise<T> =>
  cluster.whileNothingMoves(
    async () => {
      await untilLogsAreAtRest(cluster)
      return see()
    },
    { settled: false },
  )

/** Waits until all log servers know that the last records are committed, which takes about 15 s. */
const untilLogsAreAtRest = (cluster: LocalCluster): Promise<void> =>
  vi.waitFor(async () => {
    const busyLogs = await cluster.sql(
      `select w.log_id from loglet_workers w
       join logs_tail_segments t on w.log_id = t.log_id and w.segment_index = t.segment_index
       group by w.log_id having min(w.known_global_tail) < max(w.staging_local_tail)`,
    )
    if (busyLogs.length > 0) throw new Error(`logs are not at rest: ${JSON.stringify(busyLogs)}`)
  }, eventually)
