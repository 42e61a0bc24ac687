import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import type { DelayedSends, StoredCalls } from '@restate-preflight/core/host'
import type { AdminClient } from './admin-client.ts'
import { measureServerSeconds } from './queries.ts'
import { rowsOf } from './read-services.ts'

/**
 * Counts the calls that an upgrade would end or migrate. Needs Restate 1.7.
 * @throws PreflightError RP4022, and the errors of the client.
 */
export const readStoredCalls = async (
  client: AdminClient,
  snapshot: Snapshot,
  signal: AbortSignal,
): Promise<StoredCalls> => {
  const partitions = valueOf(snapshot, facts.partitionTable)?.partitions.length ?? 1
  const [started, [sums]] = await Promise.all([
    rowsOf<StoredCalls['started'][number]>(client, startedQuery, signal),
    rowsOf<Partial<StoredCalls['unmigrated']>>(client, unmigratedQuery(partitions), signal),
  ])
  return { started, unmigrated: { total: sums?.total ?? 0, largest: sums?.largest ?? 0 } }
}

/**
 * Reads who has made delayed sends lately.
 * @throws PreflightError RP4022, and the errors of the client.
 */
export const readDelayedSends = async (
  client: AdminClient,
  signal: AbortSignal,
): Promise<readonly DelayedSends[]> => {
  const rows = await rowsOf<SendsRow>(client, delayedQuery, signal)
  return rows.map(({ sender = null, service, handler, count, newest, now }) => ({
    sender,
    service,
    handler,
    count,
    newestSeconds: Math.max(measureServerSeconds(newest, now), 0),
  }))
}

interface SendsRow extends Pick<DelayedSends, 'service' | 'handler' | 'count'> {
  readonly sender?: string | null
  readonly newest: string
  readonly now: string
}

/** A day includes daily jobs, and is as long as Restate retains calls by default. */
const delayedQuery = `-- restate-preflight: delayed
  SELECT invoked_by_service_name AS sender, target_service_name AS service, target_handler_name AS handler, count(*) AS count,
    max(created_at) AS newest, now() AS now
  FROM sys_invocation_status WHERE scheduled_at IS NOT NULL AND created_at > now() - INTERVAL '24 hours'
  GROUP BY 1, 2, 3 ORDER BY newest DESC LIMIT 100`

const startedQuery = `-- restate-preflight: protocols
  SELECT pinned_service_protocol_version AS protocol, pinned_deployment_id AS deployment, count(*) AS count, min(id) AS example
  FROM sys_invocation_status WHERE status <> 'completed' AND pinned_service_protocol_version IS NOT NULL
  GROUP BY 1, 2 ORDER BY 1, 2`

/** The table has no column for the partition. Partitions divide the 64-bit keys evenly. */
const unmigratedQuery = (partitions: number): string => `-- restate-preflight: unmigrated
  SELECT sum(calls) AS total, max(calls) AS largest FROM (
    SELECT count(*) AS calls FROM sys_invocation_status WHERE vqueue_id IS NULL
    GROUP BY floor(CAST(partition_key AS DOUBLE) / power(2.0, 64) * ${partitions})
  )`
