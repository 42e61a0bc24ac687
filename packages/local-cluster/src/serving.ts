import { setTimeout as delay } from 'node:timers/promises'
import type { LocalCluster, ServingOptions, StillOptions } from './types.ts'

/** Each poll takes 0.12 s of CPU time. */
const POLL_MS = 1_500
const QUERY_TIMEOUT_MS = 10_000
/** New leaders take over their logs within about 10 s, if at all. */
const lingeringMs = 12_000

/** The state of the cluster, or what is missing until it is ready. */
type Picture =
  | { readonly serving: true; readonly fingerprint: string; readonly writtenByLeaders: boolean }
  | { readonly serving: false; readonly missing: string }

/** Polls the tables of the cluster. Throws an error with the missing part after the timeout. */
export async function waitUntilServing(cluster: LocalCluster, options: ServingOptions): Promise<void> {
  await untilServing(cluster, options)
}

/** Resolves to a fingerprint of the last state. */
async function untilServing(cluster: LocalCluster, options: ServingOptions): Promise<string> {
  const timeoutMs = options.timeoutMs ?? 120_000
  const settled = options.settled ?? true
  const stableForMs = settled ? (options.stableForMs ?? 3_000) : 0
  const deadline = Date.now() + timeoutMs
  let since = Date.now()
  let fingerprint: string | undefined
  for (;;) {
    const picture = await readPicture(cluster, options.nodes)
    const now = Date.now()
    const next = picture.serving ? picture.fingerprint : undefined
    if (next === undefined || next !== fingerprint) since = now
    fingerprint = next
    // A log can keep its previous writer until the next write. In this case, only a longer time without changes shows that the
    // cluster is stable.
    const restMs = !picture.serving || picture.writtenByLeaders || !settled ? stableForMs : lingeringMs
    if (fingerprint !== undefined && now - since >= restMs) return fingerprint
    if (now >= deadline) {
      const missing = picture.serving
        ? `leaders or logs changed within the last ${stableForMs} ms`
        : picture.missing
      throw new Error(`the cluster is not ready after ${timeoutMs} ms: ${missing}`)
    }
    await delay(POLL_MS)
  }
}

/**
 * Repeats `see` until nothing has changed during a run: the tables of the cluster are the same before and after it, and (by default)
 * leaders have taken over their logs, if they do. Throws after the timeout.
 */
export async function whileNothingMoves<T>(
  cluster: LocalCluster,
  see: () => Promise<T>,
  { timeoutMs = 120_000, settled = true }: StillOptions = {},
): Promise<T> {
  const deadline = Date.now() + timeoutMs
  for (;;) {
    const before = await untilServing(cluster, {
      timeoutMs: deadline - Date.now(),
      stableForMs: 0,
      settled,
    })
    const seen = await see()
    const after = await readPicture(cluster, undefined)
    if (after.serving && after.fingerprint === before) return seen
    if (Date.now() >= deadline) throw new Error(`leaders or logs kept changing for ${timeoutMs} ms`)
  }
}

async function readPicture(cluster: LocalCluster, wanted: readonly string[] | undefined): Promise<Picture> {
  const names =
    wanted ?? cluster.nodes.filter((node) => node.running && !node.paused).map((node) => node.name)
  try {
    const seen = await tables(cluster)
    const missing = missingFrom(names, seen)
    if (missing !== undefined) return { serving: false, missing }
    return {
      serving: true,
      fingerprint: JSON.stringify(seen),
      writtenByLeaders: seen.partitions.every(
        ({ id, node }) => seen.logs.find((log) => log.id === id)?.node === node,
      ),
    }
  } catch (error) {
    return { serving: false, missing: error instanceof Error ? error.message : String(error) }
  }
}

interface Row {
  readonly table: string
  /** The name of a node, or the ID of a partition or log. */
  readonly id: string
  /** The node, leader, replica or sequencer, with its generation. */
  readonly node: string | undefined
  readonly state: string | undefined
}

interface Tables {
  readonly nodes: readonly Row[]
  readonly partitions: readonly Row[]
  readonly replicas: readonly Row[]
  readonly logs: readonly Row[]
}

/** A single query, because each one starts a process and asks all nodes, every half second, while the servers need the CPU. */
const QUERY = [
  "select 'node' as of, name as id, gen_node_id as node, state from nodes",
  "select 'partition', cast(partition_id as text), leader_gen_node_id, null from partitions",
  "select 'replica', cast(partition_id as text), gen_node_id, effective_mode from partition_state",
  "select 'log', cast(log_id as text), sequencer, cast(segment_index as text) from logs_tail_segments",
].join(' union all ')

async function tables(cluster: LocalCluster): Promise<Tables> {
  const found = await cluster.sql(`${QUERY} order by 1, 2, 3`, { timeoutMs: QUERY_TIMEOUT_MS })
  const rows = found.map((row): Row => ({
    table: String(row['of']),
    id: String(row['id']),
    node: textOf(row['node']),
    state: textOf(row['state']),
  }))
  const of = (table: string) => rows.filter((row) => row.table === table)
  return { nodes: of('node'), partitions: of('partition'), replicas: of('replica'), logs: of('log') }
}

const textOf = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined)

function missingFrom(
  names: readonly string[],
  { nodes, partitions, replicas, logs }: Tables,
): string | undefined {
  const alive = nodes.filter(({ state }) => state === 'alive')
  const absent = names.filter((name) => !alive.some(({ id }) => id === name))
  if (absent.length > 0) return `not alive: ${absent.join(', ')}`
  if (partitions.length === 0) return 'the cluster has no partitions yet'
  for (const { id, node: leader } of partitions) {
    if (leader === undefined || !alive.some(({ node }) => node === leader))
      return `partition ${id} has no live leader`
    // 1.6 writes the mode in lowercase.
    const leaders = replicas.filter(
      (replica) => replica.id === id && replica.state?.toLowerCase() === 'leader',
    )
    if (leaders.length !== 1 || leaders[0]?.node !== leader) {
      return `partition ${id}: expected the leader ${leader}, found ${leaders.map(({ node }) => node).join(' and ') || 'none'}`
    }
    // A sealed log has no sequencer, and stays sealed until the next write.
    if (!logs.some((log) => log.id === id)) return `partition ${id} has no log`
  }
  return undefined
}
