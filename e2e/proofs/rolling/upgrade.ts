/**
 * Upgrades three nodes with open calls from 1.7.2 to 1.8.1, and only does what `plan upgrade` answers. No call may be lost, no replica may be
 * blocked at any time, and all replicas must work at the end.
 *
 * A second cluster gets 1.8.1 on two nodes without a question. Replicas must then be blocked, or the proof shows nothing. The answers must
 * lead out of that state too.
 */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import {
  developerAt,
  type LocalCluster,
  serveRestarts,
  serverVersions,
  startCluster,
} from '@restate-preflight/local-cluster'
import { callAll, cliPath, serveCounter } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { serveOrders } from './open-calls.ts'

/** Whether both clusters reach 1.8.1 without a loss, and only the second one had blocked replicas. */
export const proveUpgrade = async (): Promise<boolean> => {
  const advised = await observe('following the answers', (cluster) => follow(cluster, target))
  const careless = await observe('two nodes without a question', async (cluster) => {
    for (const node of cluster.nodes.slice(0, 2)) {
      await node.stopGracefully()
      await node.start({ version: target })
      await delay(20_000)
    }
    await follow(cluster, target)
  })
  return (
    advised.losses.length === 0 &&
    advised.blocked.length === 0 &&
    careless.losses.length === 0 &&
    careless.blocked.length > 0
  )
}

const target = '1.8.1'
const partitions = 4
const replication = 2

interface Outcome {
  readonly losses: readonly string[]
  /** The nodes that could not run a replica at some time. */
  readonly blocked: readonly string[]
}

const observe = async (what: string, upgrade: (cluster: LocalCluster) => Promise<void>): Promise<Outcome> => {
  await using counter = await serveCounter()
  await using orders = await serveOrders()
  await using cluster = await startCluster({ driver: 'processes', nodes: 3, version: '1.7.2' })
  await cluster.provision({ partitions, partitionReplication: replication })
  await cluster.waitUntilServing()
  const developer = developerAt(cluster.node('n1'))
  for (const endpoint of [counter, orders]) await developer.register(endpoint)
  const open = await orders.open(developer, cluster.node('n1'))
  await using callers = callAll(cluster.nodes, partitions)
  await upgrade(cluster)
  const calls = [...callers.calls]
  await cluster.waitUntilServing()
  const losses = [
    ...(await open.finish()),
    ...calls.flatMap(({ key, answeredMs }) =>
      answeredMs === null ? `the call for ${key} has no answer` : [],
    ),
    ...(await missingReplicas(cluster)),
    ...cluster.nodes.flatMap(({ name, version }) => (version === target ? [] : `${name} runs ${version}`)),
  ]
  const logs = await Promise.all(cluster.nodes.map((node) => node.logs()))
  const blocked = cluster.nodes.flatMap(({ name }, index) =>
    logs[index]?.includes('partition is blocked') ? name : [],
  )
  const longestMs = Math.max(...calls.map(({ beganMs, answeredMs }) => (answeredMs ?? Infinity) - beganMs))
  console.log(
    `${what}: ${open.count} open calls and ${calls.length} new ones, ${losses.length} losses, the longest new call took ${(longestMs / 1_000).toFixed(1)} s; nodes with blocked replicas: ${blocked.join(', ') || 'none'}`,
  )
  for (const loss of losses.slice(0, 10)) console.log(`  ${loss}`)
  return { losses, blocked }
}

/** Runs the plan. If it is refused, first runs the plan that the refusal names. The delayed sends are all from before, so they can be accepted. */
const follow = async (cluster: LocalCluster, to: string, accept: readonly string[] = []): Promise<void> => {
  const plan = [cliPath, 'plan', 'upgrade', '--to', to, '-s', cluster.addresses.join(','), ...accept]
  const { stdout } = await execa(process.execPath, [...plan, '-o', 'json'], {
    reject: false,
    timeout: 120_000,
  })
  const { stoppedBy, nextSteps } = JSON.parse(stdout) as {
    readonly stoppedBy: string | null
    readonly nextSteps: readonly { readonly text: string; readonly command?: string }[]
  }
  if (stoppedBy !== null) {
    console.log(`plan upgrade --to ${to}: ${stoppedBy}`)
    if (nextSteps.at(-1)?.text.endsWith('--accept delayed-sends') === true && accept.length === 0)
      return follow(cluster, to, ['--accept', 'delayed-sends'])
    const first = /plan upgrade --to (\S+)/.exec(nextSteps[0]?.command ?? '')?.[1]
    if (first === undefined) throw new Error('the refusal names no other plan')
    await follow(cluster, first)
    return follow(cluster, to, accept)
  }
  const version = serverVersions.find((one) => one === to)
  if (version === undefined) throw new Error(`Restate ${to} is not installed`)
  await using upgrades = await serveRestarts(cluster, { version })
  const folder = await mkdtemp(join(tmpdir(), 'preflight-plan-'))
  await execa(process.execPath, [...plan, '--run', upgrades.command, '--state', join(folder, 'plan.json')], {
    stdio: 'inherit',
    timeout: 15 * 60_000,
  }).finally(() => rm(folder, { recursive: true }))
}

/** Replicas count if they have migrated and follow their log. */
const missingReplicas = async (cluster: LocalCluster): Promise<readonly string[]> => {
  const rows = await cluster.sql(
    `SELECT partition_id FROM partition_state WHERE replay_status = 'active' AND array_has(enabled_features, 'vqueues')`,
  )
  return Array.from({ length: partitions }, (_, id) => {
    const count = rows.filter((row) => row['partition_id'] === id).length
    return count >= replication ? [] : [`partition ${id} has ${count} of ${replication} replicas`]
  }).flat()
}
