import { type ReplaySelection, sqlText } from '@restate-preflight/core/host'

/** The most calls whose journals are compared. */
const maxListed = 10_000

/** The SQL of a replay. Unlike the queries of checks, it selects keys and payloads. They are only sent to the copy of the service. */
export const replayQueries = {
  /** Restate 1.6 lacks some columns, and its journals cannot be read. */
  calls: (
    { deployment, services }: ReplaySelection,
    hasJournals: boolean,
  ): string => `-- restate-preflight: replay-calls
    SELECT id, target_service_name AS service, target_handler_name AS handler, pinned_deployment_id AS deployment,
      pinned_service_protocol_version AS protocol, status = 'invoked' AS is_invoked, created_at, count(*) OVER () AS count,
      ${hasJournals ? 'target_service_key AS key, scope, limit_key, idempotency_key, created_using_restate_version, restarted_from,' : ''}
      row_number() OVER (
        PARTITION BY target_service_name, target_handler_name, pinned_deployment_id, journal_size ORDER BY id
      ) AS turn
    FROM sys_invocation_status
    WHERE status != 'completed' AND pinned_deployment_id IS NOT NULL
      ${deployment === undefined ? '' : `AND pinned_deployment_id = ${sqlText(deployment)}`}
      ${services === undefined ? '' : `AND target_service_name IN (${listOf(['', ...services])})`}
    ORDER BY turn, id LIMIT ${maxListed}`,

  sequences: (ids: readonly string[]): string => `-- restate-preflight: replay-sequences
    SELECT id, count(*) AS entries, sum(raw_length) AS bytes,
      md5(array_to_string(array_agg(concat(entry_type, ' ', name) ORDER BY index), ',')) AS sequence
    FROM sys_journal WHERE id IN (${listOf(ids)}) GROUP BY id`,

  journals: (ids: readonly string[]): string => `-- restate-preflight: replay-journals
    SELECT id, index, entry_type, raw FROM sys_journal WHERE id IN (${listOf(ids)})`,

  origins: (ids: readonly string[]): string => `-- restate-preflight: replay-origins
    SELECT id, created_at, restarted_from FROM sys_invocation_status WHERE id IN (${listOf(ids)})`,
}

const listOf = (texts: readonly string[]): string => texts.map(sqlText).join(', ')
