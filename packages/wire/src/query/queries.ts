import { settingNames } from '@restate-preflight/core/model'

/**
 * The queries for `ClusterCtrlSvc.Query`, and their columns. They are constant texts. Each one reads one table: `nodes` contains what
 * the queried admin node knows, `config` and `allConfig` ask every node for its settings, and `loglets` and `tails` ask the log servers for the loglets that they
 * have used since they started. The result can only be decoded if all columns are text.
 */
export const queries = {
  nodes: 'select plain_node_id, state from nodes',
  loglets:
    "select loglet_id, arrow_cast(max(trim_point), 'Utf8') as trim_point from loglet_workers group by loglet_id",
  tails:
    "select loglet_id, plain_node_id, arrow_cast(staging_local_tail, 'Utf8') as tail, arrow_cast(known_global_tail, 'Utf8') as global_tail, arrow_cast(is_sealed, 'Utf8') as sealed, arrow_cast(to_unixtime(now()) - to_unixtime(last_request_at), 'Utf8') as silent_seconds from loglet_workers where is_active",
  config: `select plain_node_id, key, value from config where key in (${settingNames.map((name) => `'${name}'`).join(', ')})`,
  allConfig: 'select plain_node_id, key, value from config',
} as const

/** The name of a predefined query. */
export type QueryName = keyof typeof queries

/** The columns of each query, in the order of the row values. */
export const queryColumns: { readonly [Name in QueryName]: readonly string[] } = {
  nodes: ['plain_node_id', 'state'],
  loglets: ['loglet_id', 'trim_point'],
  tails: ['loglet_id', 'plain_node_id', 'tail', 'global_tail', 'sealed', 'silent_seconds'],
  config: ['plain_node_id', 'key', 'value'],
  allConfig: ['plain_node_id', 'key', 'value'],
}

/** How large the result of a query may be. */
export interface QueryLimits {
  readonly bytes: number
  readonly rows: number
}

/** The settings of a node take 18 rows and up to 2 kB, so this is enough for a thousand nodes. */
const aboutNodes: QueryLimits = { bytes: 4 << 20, rows: 20_000 }
/** Restate allows 65,535 partitions. This is enough for seven copies of each log. */
const aboutLoglets: QueryLimits = { bytes: 32 << 20, rows: 500_000 }

/** The limits of each query. */
export const queryLimits: { readonly [Name in QueryName]: QueryLimits } = {
  nodes: aboutNodes,
  loglets: aboutLoglets,
  tails: aboutLoglets,
  config: aboutNodes,
  // A node has about 260 settings.
  allConfig: aboutLoglets,
}

/**
 * The name of the query with this text, for simulated nodes.
 * @throws Error if there is none.
 */
export const queryNameOf = (text: string): QueryName => {
  const found = (Object.keys(queries) as QueryName[]).find((name) => queries[name] === text)
  if (found === undefined) throw new Error('not one of the fixed queries')
  return found
}
