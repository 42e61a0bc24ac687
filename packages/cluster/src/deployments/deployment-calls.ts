import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { hasAbility } from '@restate-preflight/core/helpers'
import {
  type DeploymentCalls,
  type DeploymentCallsRequest,
  instantOf,
  sqlText,
} from '@restate-preflight/core/host'
import type { AdminApi } from '@restate-preflight/core/model'
import type { AdminClient } from '../admin/admin-client.ts'
import { errorText } from '../admin/error-text.ts'
import { cancellations } from '../admin/outcome-queries.ts'
import { maxRows } from '../admin/queries.ts'
import { rowsOf, serviceReads } from '../admin/read-services.ts'
import { readStalled } from '../admin/slots.ts'
import { readInheritance, withoutInherited } from './inherited-calls.ts'

/** `deploymentCalls`, and the values that replace those of the snapshot, by the IDs of their facts. */
export interface CallsRead {
  readonly value: DeploymentCalls
  readonly replaced: readonly (readonly [id: string, value: unknown])[]
}

/**
 * Reads `deploymentCalls`. If the counts of the snapshot contain inherited calls, they are read again without them.
 * @throws PreflightError RP4022, and the errors of the client.
 */
export const readDeploymentCalls = async (
  client: AdminClient,
  { snapshot, api }: { readonly snapshot: Snapshot; readonly api: AdminApi },
  request: DeploymentCallsRequest,
  signal: AbortSignal,
): Promise<CallsRead> => {
  const countedAt = valueOf(snapshot, facts.invocations)?.now
  const { inherited, isMixedIn } = await readInheritance(client, request, countedAt, signal)
  const own = isMixedIn ? withoutInherited(client, request) : client
  const reads = serviceReads(own, api, signal)
  const again = isMixedIn ? (['invocations', 'outcomes', 'failingCalls'] as const) : []
  const [calls, ...replaced] = await Promise.all([
    readCalls(own, request, api.version, signal),
    ...again.map(async (name) => [facts[name].id, await reads[name]()] as const),
  ])
  return { value: { ...calls, inherited }, replaced }
}

const readCalls = async (
  client: AdminClient,
  request: DeploymentCallsRequest,
  version: string,
  signal: AbortSignal,
): Promise<Omit<DeploymentCalls, 'inherited'>> => {
  const revisionsOf = async (deployment: string) => {
    const { services } = (await client.get(`/deployments/${encodeURIComponent(deployment)}`, signal)) as {
      readonly services: readonly { readonly name: string; readonly revision: number }[]
    }
    return services.map(({ name: service, revision }) => ({ deployment, service, revision }))
  }
  const [rows, stalled, revisions] = await Promise.all([
    request.services.length === 0 ? [] : rowsOf<Row>(client, endedQuery(request), signal),
    request.withStalled
      ? readStalled((sql) => rowsOf(client, sql, signal), hasAbility(version, 'scheduler'))
      : [],
    Promise.all(request.deployments.map(revisionsOf)),
  ])
  return {
    revisions: revisions.flat(),
    stalled,
    ended: rows.map(
      ({ service, handler, deployment = null, last_ms: lastMs, succeeded, failed, errors }) => ({
        service,
        handler,
        deployment,
        lastAt: instantOf(lastMs),
        succeeded,
        failed,
        errors: errors.flatMap((error) => (error === null ? [] : errorText(error))),
      }),
    ),
  }
}

interface Row {
  readonly service: string
  readonly handler: string
  readonly deployment?: string
  readonly last_ms: number
  readonly succeeded: number
  readonly failed: number
  /** Null stands for the successes. */
  readonly errors: readonly (string | null)[]
}

/** Errors that begin with the same letters are counted as one, because they often differ in an ID. */
const endedQuery = ({ services, times }: DeploymentCallsRequest): string => `-- restate-preflight: ended
    WITH calls AS (
      SELECT target_service_name AS service, target_handler_name AS handler, pinned_deployment_id AS deployment,
        CAST(completed_at AS BIGINT) AS ended, completion_failure AS failure
      FROM sys_invocation_status
      WHERE status = 'completed' AND target_service_name IN (${services.map(sqlText).join(', ')})
        AND coalesce(completion_failure, '') NOT IN (${cancellations})
    ), kinds AS (
      SELECT service, handler, deployment,
        ${['0', ...times.map((time) => `CAST(ended >= ${Date.parse(time)} AS INT)`)].join(' + ')} AS period,
        regexp_replace(left(failure, 40), '[^A-Za-z]', '', 'g') AS kind,
        count(*) AS count, count(failure) AS failed, max(ended) AS last_ms, min(left(failure, 1000)) AS error
      FROM calls GROUP BY 1, 2, 3, 4, 5
    )
    SELECT service, handler, deployment, period, max(last_ms) AS last_ms, sum(count - failed) AS succeeded,
      sum(failed) AS failed, array_slice(array_agg(error ORDER BY failed DESC), 1, 5) AS errors
    FROM kinds GROUP BY 1, 2, 3, 4 LIMIT ${maxRows + 1}`
