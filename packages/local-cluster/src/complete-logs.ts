import { untilNoComplaint } from './until.ts'
import type { LocalCluster } from './types.ts'

/**
 * Waits until each log has all of its log servers. A log that was created before the last server joined can keep its first segment for as
 * long as it is idle, so such a log gets a new segment.
 */
export const completeLogs = (cluster: LocalCluster, timeoutMs = 120_000): Promise<void> =>
  untilNoComplaint(() => renewShortLogs(cluster).catch(String), { timeoutMs, everyMs: 1_000 })

/** Returns what was missing. */
const renewShortLogs = async (cluster: LocalCluster): Promise<string | undefined> => {
  const states = (
    await cluster.sql("select storage_state from nodes where has_log_server_role and state = 'alive'")
  ).map((row) => row['storage_state'])
  if (states.includes('provisioning')) return 'a log server is still provisioning its storage'
  const writable = states.filter((state) => state === 'read-write').length
  const short = (await cluster.sql('select log_id, replication, nodeset from logs_tail_segments'))
    .filter(({ replication, nodeset }) => {
      const size = String(nodeset).match(/N\d+/g)?.length ?? 0
      return size < Math.min(writable, nodesetSizeFor(String(replication)))
    })
    .map((row) => String(row['log_id']))
  for (const id of short) await cluster.restatectl(['logs', 'reconfigure', '--yes', '--log-id', id])
  return short.length === 0 ? undefined : `these logs lack a log server: ${short.join(', ')}`
}

/** Restate's default for a replication such as `{node: 2}` or `{zone: 2}`, whose last number counts all copies. */
const nodesetSizeFor = (replication: string): number => 2 * Number(/(\d+)\}/.exec(replication)?.[1] ?? 0) - 1
