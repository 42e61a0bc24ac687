import { errorRecord } from '@restate-preflight/core'
import { maskText } from '@restate-preflight/core/host'
import { decodeRows, queryColumns, queryLimits, rpcs, type QueryName } from '@restate-preflight/wire'
import { callStreaming, type RpcLimits, type CallOutcome } from './call.ts'
import type { Connection } from './connection.ts'

/** The rows of a query, with the columns in its text, and warnings about nodes that could not be queried. */
export interface QueryAnswer {
  readonly rows: readonly (readonly (string | null)[])[]
  readonly warnings: readonly QueryWarning[]
}

/** Why the rows of a node are missing. */
export interface QueryWarning {
  /** `N2`, as reported by the queried node. */
  readonly node: string
  readonly message: string
}

/** The rows of a node take one or two messages, or one for each batch of thousands of loglets. */
const maxMessages = 4_096

/** Runs a predefined query. Never rejects. An answer that cannot be read is RP5002. */
export const askQuery = async (
  connection: Connection,
  name: QueryName,
  limits: RpcLimits,
): Promise<CallOutcome<QueryAnswer>> => {
  const messageSizeLimit = Math.min(limits.messageSizeLimit, queryLimits[name].bytes)
  const outcome = await callStreaming(connection, rpcs.query, name, {
    ...limits,
    messageSizeLimit,
    maxMessages,
  })
  if (!outcome.ok) return outcome
  const decoded = await decodeRows(
    outcome.value.map(({ encoded }) => encoded),
    queryColumns[name],
    queryLimits[name],
  )
  if (!decoded.ok) {
    const { url } = limits
    const message = `the reply of ${url} to the query of its table ${name} cannot be read: ${decoded.reason}`
    const layers = [url, 'ClusterCtrlSvc/Query', decoded.reason]
    return { ok: false, error: errorRecord('RP5002', { target: url, message, layers }) }
  }
  const warnings = outcome.value.flatMap((response) =>
    response.warnings.map(({ nodeId, message }): QueryWarning => ({
      node: nodeId,
      message: maskText(message),
    })),
  )
  return { ok: true, value: { rows: decoded.rows, warnings } }
}
