import { untilNoComplaint } from './until.ts'
import { failed } from './restatectl.ts'
import type { LocalCluster } from './types.ts'

const POLL_MS = 500

/** See `LocalCluster.removeNode`. */
export async function removeNode(cluster: LocalCluster, name: string, timeoutMs = 120_000): Promise<void> {
  const id = (await cluster.nodeIds()).get(name)
  if (id === undefined) throw new Error(`node ${name} is not registered`)
  const deadline = Date.now() + timeoutMs
  const until = (step: () => Promise<string | undefined>) =>
    untilNoComplaint(step, { timeoutMs: deadline - Date.now(), everyMs: POLL_MS })
  const accepted = (step: readonly string[]) => () => refusalOf(cluster, step)
  await until(accepted(['nodes', 'set-worker-state', '--worker-state', 'draining', '--node', id]))
  await until(accepted(['nodes', 'set-storage-state', '--storage-state', 'read-only', '--node', id]))
  // `nodes remove` ignores replica sets and would remove a node that leads partitions.
  await until(() => undrained(cluster, id))
  await until(accepted(['metadata-server', 'remove-node', id]))
  // It does check the logs, and removes the node only after no segment uses it.
  await until(async () => {
    await trimToLastSegments(cluster)
    return refusalOf(cluster, ['nodes', 'remove', '--node', id])
  })
}

/** Why a step was rejected; undefined if it succeeded, or if the node does not have the role for it. */
async function refusalOf(cluster: LocalCluster, step: readonly string[]): Promise<string | undefined> {
  const result = await cluster.restatectl([...step, '--yes'])
  if (!failed(result) || /doesn't have `[a-z-]+` role/.test(result.stderr)) return undefined
  return `restatectl ${step.join(' ')} was refused\n${result.stderr}\n${result.stdout}`
}

async function undrained(cluster: LocalCluster, id: string): Promise<string | undefined> {
  const rows = await cluster.sql(
    `select partition_id, plain_node_id, effective_mode, replay_status, leader from partition_state where partition_id in (select partition_id from partition_state where plain_node_id = '${id}')`,
  )
  return rows.length === 0 ? undefined : `node ${id} still has partition replicas: ${JSON.stringify(rows)}`
}

/** New segments do not use a read-only log server. The old segments are removed after all their records have been trimmed. */
async function trimToLastSegments(cluster: LocalCluster): Promise<void> {
  const tails = await cluster.sql('select log_id, base_lsn from logs_tail_segments')
  for (const { log_id: log, base_lsn: base } of tails) {
    if (Number(base) > 1) {
      await cluster.restatectl([
        'logs',
        'trim',
        String(log),
        '--trim-point',
        String(Number(base) - 1),
        '--yes',
      ])
    }
  }
}
