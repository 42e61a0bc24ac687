/**
 * The calls that a deployment inherits: they had failed before its registration, and had not ended by then. They can reach the new code with
 * all attempts used up, or with a journal that does not fit, so their failures say little about it.
 * @packageDocumentation
 */

import { type DeploymentCallsRequest, type InheritedCalls, sqlText } from '@restate-preflight/core/host'
import type { AdminClient } from '../admin/admin-client.ts'
import { cancellations } from '../admin/outcome-queries.ts'
import { maxRows } from '../admin/queries.ts'
import { rowsOf } from '../admin/read-services.ts'

/** The inherited calls that are still broken, and whether the other counts contain any that are not successes. */
export interface Inheritance {
  readonly inherited: readonly InheritedCalls[]
  readonly isMixedIn: boolean
}

/**
 * Reads the inherited calls. `countedAt` is the time of the counts that may contain them.
 * @throws PreflightError RP4022, and the errors of the client.
 */
export const readInheritance = async (
  client: AdminClient,
  request: DeploymentCallsRequest,
  countedAt: string | undefined,
  signal: AbortSignal,
): Promise<Inheritance> => {
  const rows =
    request.services.length === 0 ? [] : await rowsOf<Row>(client, inheritedQuery(request, countedAt), signal)
  return {
    inherited: rows.flatMap(({ service, handler, state, count }) =>
      state === 'fine' ? [] : { service, handler, count, hasFailedAgain: state === 'again' },
    ),
    isMixedIn: rows.some((row) => row.is_own),
  }
}

/** A client whose queries only see those inherited calls that have succeeded, or are pinned to another deployment. */
export const withoutInherited = (client: AdminClient, { release }: DeploymentCallsRequest): AdminClient => {
  const others = `LEFT JOIN (SELECT id AS inherited FROM (${errorsOf(release)})) ON id = inherited
    WHERE inherited IS NULL OR NOT (${isOwn(release)})
      OR coalesce(completion_result = 'success' OR completed_at < ${sqlText(release.createdAt)}, false)`
  return {
    ...client,
    query: (sql, signal) =>
      client.query(
        sql.replaceAll(
          /(?<=(?:FROM|JOIN) )sys_invocation(?:_status)?\b/g,
          (table) => `(SELECT own.* FROM ${table} own ${others})`,
        ),
        signal,
      ),
  }
}

interface Row {
  readonly service: string
  readonly handler: string
  readonly is_own: boolean
  readonly state: 'fine' | 'waits' | 'again'
  readonly count: number
}

type Release = DeploymentCallsRequest['release']

const isOwn = ({ id }: Release): string => `coalesce(pinned_deployment_id = ${sqlText(id)}, true)`

const errorsOf = ({ createdAt }: Release): string => `
    SELECT id, max(appended_at) AS last_error FROM sys_journal_events WHERE event_json LIKE '%"error_message"%'
    GROUP BY id HAVING min(appended_at) < ${sqlText(createdAt)}`

/** Before Restate 1.8, an attempt that repeats the last error writes no event. */
const inheritedQuery = (
  { services, release }: DeploymentCallsRequest,
  countedAt = release.createdAt,
): string => `-- restate-preflight: inherited
    SELECT target_service_name AS service, target_handler_name AS handler, ${isOwn(release)} AS is_own,
      CASE WHEN status = 'completed' THEN
          CASE WHEN ${isOwn(release)} AND completion_failure NOT IN (${cancellations}) THEN 'again' ELSE 'fine' END
        WHEN last_error < modified_at - INTERVAL '1 millisecond' THEN 'fine'
        WHEN ${isOwn(release)} AND greatest(last_error, CASE WHEN status = 'backing-off' THEN last_start_at END)
          >= ${sqlText(release.createdAt)} THEN 'again'
        ELSE 'waits' END AS state, count(*) AS count
    FROM sys_invocation JOIN (${errorsOf(release)}) USING (id)
    WHERE target_service_name IN (${services.map(sqlText).join(', ')}) AND (completed_at IS NULL
      OR completed_at >= ${sqlText(countedAt)} OR (completed_at >= ${sqlText(release.createdAt)} AND completion_result <> 'success'))
    GROUP BY 1, 2, 3, 4 LIMIT ${maxRows + 1}`
